"""Random tables for the SQL constructs: as files, as live input, and in DuckDB. They have nulls, equal times and skewed keys."""
import csv
import dataclasses
import datetime
import io
import json
import random

START = datetime.datetime(2026, 5, 4, 8, tzinfo=datetime.UTC)
STREAMS = ("a", "b", "c")
VERSIONED = "rates"  # has a primary key
LOOKUP = "labels.csv"
COLUMNS = {"ts": "TIMESTAMP(3)", "id": "BIGINT", "k": "VARCHAR", "g": "BIGINT", "v": "BIGINT", "x": "DOUBLE", "s": "VARCHAR"}
ARRAY = "xs"  # only in JSON Lines
DISORDER = 5  # seconds


def as_csv(records, columns):
    out = io.StringIO()
    writer = csv.DictWriter(out, columns, extrasaction="ignore", lineterminator="\n")
    writer.writeheader()
    writer.writerows(records)
    return out.getvalue()


@dataclasses.dataclass(frozen=True)
class Streams:
    file_format: str
    rows: list[dict]  # COLUMNS, ARRAY and `event_type`, in the order of arrival. `id` rises with the time
    labels: list[dict]

    def only(self, tables):
        return dataclasses.replace(self, rows=[row for row in self.rows if row["event_type"] in tables])

    def shuffled(self):
        """By less than DISORDER. Rows of one table with equal times keep their order."""
        def arrival(row):
            return datetime.datetime.fromisoformat(row["ts"]).timestamp() + random.Random(row["event_type"] + row["ts"]).random() * DISORDER
        return dataclasses.replace(self, rows=sorted(self.rows, key=arrival))

    def text(self, *more_columns):
        columns = [*more_columns, *COLUMNS]
        if self.file_format == "csv":
            return as_csv(self.rows, columns)
        return "".join(json.dumps({name: row[name] for name in [*columns, ARRAY] if name in row}) + "\n" for row in self.rows)

    def lookup_text(self):
        return as_csv(self.labels, ["k", "label", "weight"])

    def declaration(self, table):
        columns = COLUMNS | ({ARRAY: "ARRAY<BIGINT>"} if self.file_format == "jsonl" else {})
        parts = [*(f"{name} {kind}" for name, kind in columns.items()), f"WATERMARK FOR ts AS ts - INTERVAL '{DISORDER}' SECOND"]
        return f"CREATE TABLE {table} ({', '.join(parts)}{', PRIMARY KEY (k) NOT ENFORCED' * (table == VERSIONED)});\n"

    def for_duckdb(self, table):
        """A query that returns the table."""
        if table == "labels":
            rows, types = self.labels, {"k": "VARCHAR", "label": "VARCHAR", "weight": "BIGINT"}
        else:
            rows, types = self.only([table]).rows, COLUMNS | {"ts": "TIMESTAMP", ARRAY: "BIGINT[]"}
        return f"SELECT unnest(from_json('{json.dumps(rows)}', '{json.dumps([types])}'), max_depth := 2)"


def make_cells(chance, keys):
    def numbers():
        return [chance.choice([None, *range(9)]) for _ in range(chance.randint(0, 3))]
    return {"k": f"k{min(int(chance.paretovariate(1.1)), keys)}", "g": chance.randint(1, 3), "v": chance.randint(-9, 20),
            "x": chance.randint(-400, 400) / 8 + 0.0625, "s": ";".join(chance.choices("pqr", k=chance.randint(1, 3))), ARRAY: numbers()}


def make_streams(chance: random.Random) -> Streams:
    file_format = chance.choice(["csv", "jsonl"])
    null_share, keys = chance.choice([0, 0.1, 0.3]), chance.choice([2, 4, 9])
    # A gap of 45 s is longer than the idle timeout.
    gaps = chance.choice([[0, 0, 1], [0, 0.5, 1, 1, 2], [0, 0, 1, 1, 2, 3] * 3 + [45]])
    spelling = chance.choice([lambda text: text.replace("+00:00", "Z"), lambda text: text.replace("T", " ").removesuffix("+00:00")])
    tables = [*STREAMS, VERSIONED]
    types = chance.sample(tables, len(tables)) + chance.choices(tables, [3, 2, 1, 1], k=chance.randint(20, 120))
    rows, time = [], START + datetime.timedelta(seconds=chance.randrange(60))
    for number, table in enumerate(types, 1):
        time += datetime.timedelta(seconds=chance.choice(gaps))
        row = {"event_type": table, "ts": spelling(time.isoformat(timespec="milliseconds")), "id": number}
        for name, value in make_cells(chance, keys).items():
            if number <= len(tables) or chance.random() >= null_share:
                row[name] = value
            elif chance.random() < 0.7:  # otherwise the field is missing
                row[name] = None
        rows.append(row)
    labels = [{"k": f"k{key}", "label": chance.choice(["low", "high"]), "weight": chance.choice([None, 1, 5, 12]) if key > 1 else 3}
              for key in range(1, 12) if key == 1 or chance.random() < 0.6]
    return Streams(file_format, rows, labels)
