"""Exceptions and warnings."""
import dataclasses
import inspect
import warnings
from collections.abc import Sequence
from typing import NoReturn


@dataclasses.dataclass(frozen=True)
class Diagnostic:
    """An error or a warning in a program. Lines and columns count from 1."""
    code: str
    severity: str
    message: str
    file: str
    line: int
    column: int
    end_line: int
    end_column: int
    help: str | None

    def __str__(self) -> str:
        hint = f". Hint: {self.help}" if self.help else ""
        return f"{self.file}:{self.line}:{self.column}: [{self.code}] {self.message}{hint}"


class Error(Exception):
    """The base class of this package's exceptions."""


class CompileError(Error):
    """The program is invalid. The message is what the command line prints."""

    def __init__(self, text: str, diagnostics: Sequence[Diagnostic] = ()) -> None:
        super().__init__(text)
        self.diagnostics = list(diagnostics)


class InputError(Error, ValueError):
    """Events, an option or a saved state are invalid."""


class EngineStateError(Error, RuntimeError):
    """The engine is finished, has failed, or is in another call."""


class ApiError(Error):
    """A request to a server failed. `status` is None if there was no response."""

    def __init__(self, message: str, status: int | None = None, code: str | None = None) -> None:
        super().__init__(message)
        self.status = status
        self.code = code


class VarpulisWarning(UserWarning):
    """Data was dropped or changed, or a program is probably wrong."""


# By varpulis_status.
_EXCEPTIONS: dict[int, type[Exception]] = {
    1: InputError, 3: InputError, 4: FileNotFoundError, 5: OSError, 6: EngineStateError, 8: MemoryError,
}


def raise_status(status: int, message: bytes) -> NoReturn:
    """Called by the native module."""
    raise _EXCEPTIONS.get(status, Error)(message.decode(errors="replace"))


def warn(message: str) -> None:
    """Attributes the warning to the first caller outside this package."""
    frame, level = inspect.currentframe(), 1
    while frame is not None and frame.f_globals.get("__package__") == __package__:
        frame, level = frame.f_back, level + 1
    warnings.warn(message, VarpulisWarning, stacklevel=level)
