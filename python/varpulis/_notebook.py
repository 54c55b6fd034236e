"""The cell magic of IPython and Jupyter."""
import re
import sys
from typing import Any

from ._engine import Program, compile, run
from ._results import Result


def load_ipython_extension(shell: Any) -> None:
    """Registers `%%vpl`. Importing the package in a notebook does so too."""

    def vpl(line: str, cell: str) -> Result | Program:
        """Runs the cell as a VPL program: `%%vpl [NAME <<] DATA, event_type="Reading", time="ts"`.

        The line has the arguments of `varpulis.run`. Without them the cell is only compiled.
        The variable NAME receives the result or the program.
        """
        def run_cell(data: Any, *, matches: bool = True, **options: Any) -> Result:
            return run(cell, data, matches=matches, **options)

        target = re.match(r"\s*(\w+)\s*<<", line)
        arguments = line[target.end():] if target else line
        value: Result | Program
        value = eval(f"_run_cell({arguments}\n)", shell.user_ns, {"_run_cell": run_cell}) if arguments.strip() else compile(cell)
        if target:
            shell.user_ns[target[1]] = value
        return value

    # IPython would otherwise substitute the braces of a dict.
    shell.register_magic_function(sys.modules["IPython.core.magic"].no_var_expand(vpl), "cell")


def register_in_current_shell() -> None:
    if (ipython := sys.modules.get("IPython")) and (shell := ipython.get_ipython()):
        load_ipython_extension(shell)
