"""Writes rows of ints and strings in the format that the extension of a path names."""
import json
import pathlib

from arrow_tables import pa, pq
from fastavro import writer


def write_rows(name, rows):
    path = pathlib.Path(name)
    path.parent.mkdir(parents=True, exist_ok=True)
    if path.suffix == ".parquet":
        pq.write_table(pa.Table.from_pylist(rows), path)
    elif path.suffix == ".avro":
        fields = [{"name": key, "type": "long" if isinstance(value, int) else "string"} for key, value in rows[0].items()]
        with path.open("wb") as file:
            writer(file, {"type": "record", "name": "Row", "fields": fields}, rows)
    elif path.suffix == ".csv":
        path.write_text("".join(",".join(map(str, line)) + "\n" for line in [rows[0], *(row.values() for row in rows)]))
    else:
        path.write_text("".join(json.dumps({"event_type": "T", **row}) + "\n" for row in rows))
