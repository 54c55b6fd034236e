"""Runs MATCH_RECOGNIZE queries as the views of one program, and compares their rows with those of the reference matcher."""
import collections
import datetime
import json

from program import Program


def time_text(second):
    return datetime.datetime.fromtimestamp(second, datetime.UTC).strftime("%Y-%m-%dT%H:%M:%SZ")


def second_of(output):
    return int(datetime.datetime.fromisoformat(output["timestamp"]).timestamp())


def record(row):
    return row | {"ts": time_text(row["ts"])}


def csv_text(table):
    lines = [table[0].keys(), *(record(row).values() for row in table)]
    return "".join(",".join("" if cell is None else str(cell) for cell in line) + "\n" for line in lines)


def comparable(value):
    """Floats may differ by rounding."""
    return tuple(map(comparable, value)) if isinstance(value, list) else round(value, 9) if isinstance(value, float) else value


def difference(found, wanted):
    """Describes how two multisets of rows differ; empty if they are equal."""
    found, wanted = (collections.Counter(map(comparable, rows)) for rows in (found, wanted))
    return "".join(f"{rows.total()} {kind}: {list(rows)[:4]}\n" for kind, rows in (("extra", found - wanted), ("missing", wanted - found)) if rows)


def answer_rows(query, outputs):
    return [[second_of(output), *(output.get(name, "no such field") for name in query.columns())] for output in outputs]


class Views(Program):
    def check_views(self, table, cases):
        """Writes views.sql and t.csv. Returns the outputs and the statistics of the run."""
        self.path("views.sql", "".join(f"CREATE VIEW {name} AS {case.query.sql()};\n" for name, case in cases.items()))
        self.path("t.csv", csv_text(table))
        done = self.run_program("run", "views.sql", "t.csv", "--strict", "--stats=json")
        outputs, statistics = [json.loads(line) for line in done.stdout.splitlines()], json.loads(done.stderr.splitlines()[-1])
        counters = {stream["name"]: stream["counters"] for stream in statistics["streams"]}
        faults = []
        for name, (query, answer) in cases.items():
            fault = difference(answer_rows(query, [each for each in outputs if each["event_type"] == name]), answer.rows)
            if collections.Counter(counters[name]) != collections.Counter(invalid_skip=answer.invalid_skips):
                fault += f"expected {answer.invalid_skips} invalid skips, found {counters[name]}\n"
            if fault:
                faults.append(f"{name}: {query.sql()}\n{fault}")
        if faults:
            self.fail(f"{len(faults)} views differ from the reference; the shortest is {min(faults, key=len)}{csv_text(table)}")
        return outputs, statistics
