"""Complex event processing on data frames and event streams.

>>> import varpulis
>>> rule = "stream Hot = Reading .where(celsius > 90) .emit(celsius: celsius)"
>>> len(varpulis.run(rule, [{"celsius": 95}, {"celsius": 20}], event_type="Reading")["Hot"])
1
"""
from . import _command, _native
from ._analysis import (
    Backtest,
    Comparison,
    Explanation,
    Records,
    WhyNot,
    backtest,
    compare,
    explain,
    whynot,
)
from ._client import Client, Pipeline, Receipt, ResultStream
from ._engine import Engine, Program, compile, run
from ._errors import (
    ApiError,
    CompileError,
    Diagnostic,
    EngineStateError,
    Error,
    InputError,
    VarpulisWarning,
)
from ._notebook import load_ipython_extension, register_in_current_shell
from ._results import Alert, Match, Outputs, Result, Table

__all__ = [
    "Alert", "ApiError", "Backtest", "Client", "Comparison", "CompileError", "Diagnostic", "Engine", "EngineStateError",
    "Error", "Explanation", "InputError", "Match", "Outputs", "Pipeline", "Program", "Receipt", "Records", "Result",
    "ResultStream", "Table", "VarpulisWarning", "WhyNot", "backtest", "compare", "compile", "explain",
    "load_ipython_extension", "run", "whynot",
]
__version__ = _native.version()

_command.use_bundled_plugins()
register_in_current_shell()
