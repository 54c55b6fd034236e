"""Adapts pandas, Polars and pyarrow, which are all optional."""
import contextlib
import importlib
import importlib.util
import pathlib
import sys
from collections.abc import Callable, Iterator
from typing import Any

from ._errors import InputError, warn
from ._values import Encoder, Event


def library(name: str) -> Any:
    if not is_installed(name):
        raise ImportError(f"this operation requires {name}. Hint: pip install {name}", name=name)
    return importlib.import_module(name)


def is_installed(name: str) -> bool:
    return importlib.util.find_spec(name) is not None


def is_frame(data: object) -> bool:
    return hasattr(data, "__arrow_c_stream__")


def is_instance(data: object, module: str, name: str) -> bool:
    return isinstance(data, getattr(sys.modules.get(module), name, ()))


def is_in_memory(data: object) -> bool:
    frames = (("pandas", "DataFrame"), ("polars", "DataFrame"), ("pyarrow", "Table"), ("pyarrow", "RecordBatch"))
    return any(is_instance(data, *frame) for frame in frames)


def column_names(frame: Any) -> list[object]:
    """Empty if the frame is of an unknown library."""
    if is_instance(frame, "pandas", "DataFrame") or is_instance(frame, "polars", "DataFrame") or is_instance(frame, "duckdb", "DuckDBPyRelation"):
        return list(frame.columns)
    return list(frame.schema.names) if is_instance(getattr(frame, "schema", None), "pyarrow", "Schema") else []


def normalize(data: Any) -> Any:
    """Makes the frames of pandas and the lazy frames of Polars readable. Returns other data as it is."""
    return convert(flatten(data), lambda _: True)


def flatten(data: Any) -> Any:
    """Collects a lazy frame, and turns the index of a pandas frame into columns."""
    if is_instance(data, "polars", "LazyFrame"):
        return data.collect()
    return _flatten_pandas(data) if is_instance(data, "pandas", "DataFrame") else data


def _flatten_pandas(frame: Any) -> Any:
    if is_instance(frame.index, "pandas", "PeriodIndex"):
        frame = frame.to_timestamp()
    if frame.index.name is None and is_instance(frame.index, "pandas", "DatetimeIndex"):
        frame = frame.rename_axis("timestamp")
    if levels := [name for name in frame.index.names if name is not None and name not in frame.columns]:
        frame = frame.reset_index(levels)
    # Arrow stores a period as an ordinal, which would be read as a time in 1970.
    if periods := [i for i, kind in enumerate(frame.dtypes) if is_instance(kind, "pandas", "PeriodDtype")]:
        frame = frame.copy(deep=False)
        for i in periods:
            frame.isetitem(i, frame.iloc[:, i].dt.start_time)
    return frame


def convert(frame: Any, is_needed: Callable[[str], bool]) -> Any:
    """Makes a flattened frame readable. Omits the columns that are neither convertible nor needed."""
    if is_instance(frame, "polars", "DataFrame"):
        objects = [name for name, kind in frame.schema.items() if is_instance(kind, "polars", "Object") and not is_needed(name)]
        return frame.drop(objects) if 0 < len(objects) < frame.width else frame
    if not is_instance(frame, "pandas", "DataFrame"):
        return frame
    if not is_installed("pyarrow"):
        if len(frame) > 10_000:
            warn("without pyarrow, a pandas frame is converted row by row. Hint: pip install pyarrow")
        return _to_dicts(_drop_failing(frame, is_needed, lambda column: Encoder(typed=True).encode({"rows": _to_dicts(column)})))
    with contextlib.suppress(InputError):
        return _to_arrow(frame)
    return _to_arrow(_drop_failing(frame, is_needed, _to_arrow))


def _drop_failing(frame: Any, is_needed: Callable[[str], bool], conversion: Callable[[Any], object]) -> Any:
    """Other unused columns stay, because the event time may be detected in them."""
    failing = []
    for name in frame.columns.unique():
        if not is_needed(str(name)):
            try:
                conversion(frame[[name]])
            except InputError:
                failing.append(name)
    # A table without columns would lose its rows.
    return frame.drop(columns=failing) if len(failing) < frame.columns.nunique() else frame


def _to_dicts(frame: Any) -> Any:
    return frame.astype(object).where(frame.notna(), None).to_dict("records")


def _to_arrow(frame: Any) -> Any:
    try:
        return library("pyarrow").Table.from_pandas(frame, preserve_index=False)
    except (ValueError, TypeError, OverflowError, NotImplementedError) as error:
        raise InputError(f"cannot convert the data frame: {'; '.join(map(str, error.args))}. "
                         "Hint: give each column a unique name and one type, for example with astype(str)") from error


def _prefers_polars(frame: object) -> bool:
    return is_instance(frame, "polars", "DataFrame") or (not is_installed("pyarrow") and is_installed("polars"))


def rows(frame: object) -> Iterator[Event]:
    if _prefers_polars(frame):
        yield from library("polars").DataFrame(frame).iter_rows(named=True)
        return
    step = 10_000
    for batch in library("pyarrow").RecordBatchReader.from_stream(frame):
        for begin in range(0, len(batch), step):
            yield from batch.slice(begin, step).to_pylist()


def write_arrow(frame: object, path: pathlib.Path) -> None:
    """Writes small batches, because the reader of files limits their size."""
    if _prefers_polars(frame):
        library("polars").DataFrame(frame).write_ipc(path)
        return
    pyarrow = library("pyarrow")
    reader = pyarrow.RecordBatchReader.from_stream(frame)
    with pyarrow.ipc.new_stream(str(path), reader.schema) as writer:
        for batch in reader:
            writer.write_table(pyarrow.Table.from_batches([batch]), max_chunksize=65_536)
