"""Reads the table files that Varpulis writes with the reference libraries."""
import io
import pathlib
import sys
import unittest
from typing import Any

sys.path.append(str(pathlib.Path(__file__).resolve().parents[3] / "build/formats"))

try:
    import fastavro
    import pyarrow.ipc
    import pyarrow.parquet
except ImportError:
    fastavro = None


def require_readers() -> None:
    if fastavro is None:
        raise unittest.SkipTest("pyarrow and fastavro are not installed")


def parquet_file(content: bytes) -> Any:
    return pyarrow.parquet.ParquetFile(pyarrow.BufferReader(content))


def arrow_table(content: bytes) -> Any:
    table = parquet_file(content).read() if content.startswith(b"PAR1") else pyarrow.ipc.open_file(content).read_all()
    table.validate(full=True)
    return table


def table_rows(content: bytes) -> list[Any]:
    return list(fastavro.reader(io.BytesIO(content)) if content.startswith(b"Obj") else arrow_table(content).to_pylist())
