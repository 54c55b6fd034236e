"""Compares the Python package with pandas, Polars and DuckDB on one thread, and checks that the results agree."""
import argparse
import importlib
import math
import os
import time
from collections.abc import Callable
from typing import Any

import spread

os.environ.update(POLARS_MAX_THREADS="1", OMP_NUM_THREADS="1", OPENBLAS_NUM_THREADS="1")
duckdb, np, pd, pl, varpulis = map(importlib.import_module, ("duckdb", "numpy", "pandas", "polars", "varpulis"))

Variants = dict[str, Callable[[], Any]]  # each returns a frame with the column `celsius`


class Workloads:
    """Each library starts from its own representation in memory."""

    def __init__(self, rows: int) -> None:
        chance = np.random.default_rng(1)
        self.polars = pl.DataFrame({"ts": np.datetime64("2026-03-02", "ns") + np.arange(rows) * np.timedelta64(1, "ms"),
                                    "sensor": chance.integers(0, 1000, rows), "celsius": chance.uniform(0, 100, rows)})
        self.pandas = self.polars.to_pandas()
        self.database = duckdb.connect(config={"threads": 1})
        self.database.from_arrow(self.polars.to_arrow()).create("readings")

    def vpl(self, stream: str, frame: Any = None) -> Callable[[], Any]:
        data = self.polars if frame is None else frame
        return lambda: varpulis.run(f"stream S = {stream}", data, event_type="R", time="ts", workers=1)["S"].to_polars()

    def sql(self, query: str) -> Callable[[], Any]:
        return lambda: self.database.sql(query).to_arrow_table()

    def filter(self, frame: Any = None) -> Variants:
        data = self.polars if frame is None else frame
        return {"Varpulis": self.vpl("R .where(celsius > 90) .emit(sensor: sensor, celsius: celsius)", data),
                "Polars": lambda: data.filter(pl.col("celsius") > 90)}

    def filter_with_strings(self) -> Variants:
        return self.filter(self.polars.with_columns(pl.format("sensor-{}", "sensor").alias("sensor"), pl.col("ts").dt.cast_time_unit("us")))

    def rolling_mean(self) -> Variants:
        mean = pl.col("celsius").rolling_mean(10)

        def cumulative() -> Any:
            sums = self.pandas.groupby("sensor", sort=False)["celsius"].cumsum()
            groups = sums.groupby(self.pandas["sensor"], sort=False)
            return self.pandas.assign(celsius=(sums - groups.shift(10, fill_value=0)) / 10)[groups.shift(9).notna()]

        return {
            "Varpulis": self.vpl("R .partition_by(sensor) .window(10, sliding: 1) .aggregate(mean: avg(celsius)) .emit(sensor: sensor, celsius: mean)"),
            "Polars, over": lambda: self.polars.with_columns(mean.over("sensor")),
            "Polars, group_by (unordered)": lambda: self.polars.group_by("sensor").agg("ts", mean).explode("ts", "celsius"),
            "pandas, rolling": lambda: self.pandas.groupby("sensor", sort=False)["celsius"].rolling(10).mean().to_frame(),
            "pandas, cumulative sums": cumulative,
            "DuckDB": self.sql("select ts, sensor, avg(celsius) over w celsius from readings "
                               "window w as (partition by sensor order by ts rows 9 preceding) qualify row_number() over w >= 10")}

    def sequence(self) -> Variants:
        """A reading above 90, the sensor's next below 10, and then its next above 95, within a minute."""
        celsius, minute = pl.col("celsius"), pd.Timedelta(minutes=1)

        def polars_asof() -> Any:
            frame = self.polars.lazy()
            how = {"by": "sensor", "strategy": "forward", "check_sortedness": False}
            tails = frame.filter(celsius < 10).select("sensor", "ts").join_asof(frame.filter(celsius > 95).with_columns(end="ts"), on="ts", **how)
            matches = frame.filter(celsius > 90).select("sensor", "ts").join_asof(tails, on="ts", **how)
            return matches.filter(pl.col("end") - pl.col("ts") <= minute).select("end", "sensor", "celsius").collect()

        def pandas_asof() -> Any:
            frame, how = self.pandas, {"on": "ts", "by": "sensor", "direction": "forward"}
            hot = frame[frame["celsius"] > 90]
            last = hot[hot["celsius"] > 95]
            tails = pd.merge_asof(frame.loc[frame["celsius"] < 10, ["sensor", "ts"]], last.assign(end=last["ts"]), **how)
            matches = pd.merge_asof(hot[["sensor", "ts"]], tails, **how)
            return matches[matches["end"] - matches["ts"] <= minute]

        return {
            "Varpulis": self.vpl("R where celsius > 90 as a -> R where celsius < 10 as b -> R where celsius > 95 as c "
                                 ".partition_by(sensor) .within(1m) .emit(sensor: a.sensor, celsius: c.celsius)"),
            "Polars, as-of joins": polars_asof,
            "pandas, as-of joins": pandas_asof,
            "DuckDB, as-of joins": self.sql("""select c.ts, a.sensor, c.celsius from (from readings where celsius > 90) a
                asof join (from readings where celsius < 10) b on a.sensor = b.sensor and a.ts < b.ts
                asof join (from readings where celsius > 95) c on b.sensor = c.sensor and b.ts < c.ts
                where c.ts - a.ts <= interval 1 minute""")}


def measure(workload: str, variants: Variants, rounds: int) -> None:
    """The variants take turns, so that other load affects them alike."""
    milliseconds: dict[str, list[float]] = {name: [] for name in variants}
    expected = None
    for _ in range(rounds):
        for name, run in variants.items():
            start = time.process_time()
            result = run()
            milliseconds[name].append((time.process_time() - start) * 1000)
            values = np.asarray(result["celsius"])
            found = (int((~np.isnan(values)).sum()), float(np.nansum(values)))
            expected = expected or found
            if found[0] != expected[0] or not math.isclose(found[1], expected[1], rel_tol=1e-10):
                raise SystemExit(f"{workload}: {name} has the count and sum {found}, but Varpulis has {expected}")
            del result, values
    for name, runs in milliseconds.items():
        speedup = "" if name == "Varpulis" else spread.with_range(spread.ratios(runs, milliseconds["Varpulis"]))
        print(f"| {workload} | {name} | {spread.with_range(runs, ',.0f')} | {speedup} |", flush=True)


def main() -> None:
    rounds = {"filter": 15, "filter_with_strings": 15, "rolling_mean": spread.RUNS, "sequence": spread.RUNS}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rows", type=int, default=10_000_000)
    parser.add_argument("--only", nargs="+", choices=rounds, default=rounds)
    arguments = parser.parse_args()
    workloads = Workloads(arguments.rows)
    print("| Workload | Implementation | CPU time, ms | Relative to Varpulis |\n|---|---|---:|---:|")
    for name in arguments.only:
        measure(name.replace("_", " "), getattr(workloads, name)(), rounds[name])


if __name__ == "__main__":
    main()
