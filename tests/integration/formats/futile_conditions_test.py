"""A comparison, join, aggregate or lambda that cannot work is reported once, in every format and execution mode.

usage: futile_conditions_test.py PROGRAM
"""
import json

from arrow_tables import pa, pq
from program import Program, main

SALES = """timestamp,store,amount,fraud,city
2026-03-02 09:00:00,17,10,true,Oslo
2026-03-02 09:00:20,18,20,false,Rome
2026-03-02 09:00:40,17,30,true,Oslo
"""
MODES = (["--strict"], ["--batch-size", "1"], ["--batch-size", "2", "--workers", "2"])
WINDOWS = (".window(1d, align: true)", ".window(1m)", ".window(3)", ".window(2, sliding: 1)", ".window(1m, sliding: 20s)",
           ".window(session: 1m)", ".partition_by(store) .window(1m)", ".watermark(out_of_order: 1s) .window(1m)")


class FutileConditions(Program):
    def table(self, name: str, **columns: list) -> str:
        times = [1772442000_000 + i for i in range(len(next(iter(columns.values()))))]
        path = self.path(f"{name}.parquet")
        pq.write_table(pa.table({"timestamp": pa.array(times, pa.timestamp("ms")), **columns}), path)
        return path

    def events(self, *events: dict) -> list[str]:
        lines = (json.dumps({"type": "A", "timestamp": 1772442000 + i} | each) for i, each in enumerate(events))
        return [self.path("in.jsonl", "\n".join(lines) + "\n")]

    def sales(self) -> list[str]:
        return [self.path("Sale.csv", SALES)]

    def check(self, stream: str, files: list[str], *parts: str) -> None:
        """Expects one warning with all parts, or no warning if there are none."""
        for mode in MODES:
            with self.subTest(stream=stream, files=files, mode=mode):
                done = self.run_program("run", "--dead-letter", "none", *mode, "-e", f"stream S = {stream}", *files)
                found = [line for line in done.stderr.splitlines() if line.startswith(("warning: S", "warning[W104]"))]
                self.assertEqual(len(found), 1 if parts else 0, found)
                for part in parts:
                    self.assertIn(part, found[0])

    def test_comparisons(self) -> None:
        table = self.table("Sale", store=[17, None], fraud=[True, False], city=["Oslo", "Rome"])
        for files in (self.sales(), [table]):
            for condition in ('store == "17"', '"17" != store', 'store in ["17", "18"]', "store == city"):
                for stream in (f"Sale .where({condition})", f"Sale -> Sale where {condition} .within(1m)"):
                    self.check(f"{stream} .emit(n: 1)", files, "`store` of `Sale` is a number", "a string. Hint")
            self.check('Sale .where(fraud == "true") .emit()', files, "`fraud`", "a bool")
            self.check("Sale .where(city == 1) .emit()", files, "`city`", "a number")

    def test_other_names_of_a_field(self) -> None:
        self.check('Sale as s .where(s.store == "17") .emit()', self.sales(), "`store`")
        self.check('T .where(shop == "17") .emit()\nstream T = Sale .select(shop: store)', self.sales(), "to_string(shop)")
        self.check('Sale .select(store: to_string(store)) .where(store == "17") .emit()', self.sales())

    def test_conditions_that_expect_several_types(self) -> None:
        for values in ([1, None], ["1", None]):
            files = [self.table("A", x=values)]
            for condition in ('x == 1 or x == "1"', 'x in [1, "1"]', "x != null", 'is_string(x) and x == "1"', 'type_of(x) == "int" and x == 1'):
                self.check(f"A .where({condition}) .emit()", files)
        self.check('A .where(x == "a") .emit()', self.events({"x": 1}, {"x": "b"}))
        self.check('A .where(x == "a") .emit()', self.events({"x": None}))
        self.check("A .where(x == 1) .emit()", self.events({"x": 1.5}))
        self.check("A .where(x == 5) .emit()", [self.table("A", x=pa.array([2**64 - 1], pa.uint64()))])

    def test_a_number_in_a_string_is_reported_once(self) -> None:
        self.check("A .where(x == 1) .emit()", [self.table("A", x=["1"])], "float(x)")

    def test_keys(self) -> None:
        for ids, parts in ((["1", "2"], ("`order_id` of `Order`", "`order_id` of `Payment`")), ([1.0, None], ())):
            files = [self.table("Order", order_id=[1, 2]), self.table("Payment", order_id=ids)]
            for stream in ("join(Order, Payment) .on(Order.order_id == Payment.order_id) .window(10m)",
                           "left_join(Order, Payment) .on(Order.order_id == Payment.order_id) .window(10m)",
                           "Order as o -> Payment where order_id == o.order_id .within(10m)",
                           "Order as o -> Payment where order_id != o.order_id .within(10m)",
                           "Order -> Payment .partition_by(order_id) .within(10m)"):
                self.check(f"{stream} .emit(n: 1)", files, *parts)

    def test_aggregates(self) -> None:
        for window in WINDOWS:
            for item, part in (("sum(revenue)", "`revenue`"), ("sum(fraud)", "count_if"), ("sum(amuont)", "`amount`")):
                self.check(f"Sale {window} .aggregate(n: {item}) .emit()", self.sales(), part)
        self.check("all Sale as s .within(1m) .emit(n: coalesce(sum(s.fraud), 0))", self.sales(), "count_if")
        self.check("A .window(1) .aggregate(n: sum(xs)) .emit()", self.events({"xs": [1]}), "`xs`", "array")

    def test_aggregates_of_optional_fields(self) -> None:
        files = self.events({"empty": None}, {}, {"late": 1, "window_start": 5})
        for item in ("sum(late)", "sum(empty)", "sum(coalesce(tip, 0))", "count(tip)", "count_if(tip is not null and tip > 1)",
                     "max(window_start)", "max(event_time())"):
            self.check(f"A .window(1) .aggregate(n: {item}) .emit()", files)
        self.check("Sale .window(1m) .where(amount > 0) .aggregate(n: last(window_start)) .emit()", self.sales())

    def test_the_sample_has_10000_events(self) -> None:
        for without, parts in ((9_999, ()), (10_000, ("`tip`",))):
            self.check("A .window(1d) .aggregate(n: sum(tip)) .emit()", self.events(*[{}] * without, {"tip": 1}), *parts)

    def test_a_member_that_some_elements_lack(self) -> None:
        files = self.events(*[{"parts": [{"weight": 7}, {"size": 1}]}] * 2)
        for call in ("filter(p => p.weight > 5)", "map(p => p.weight)"):
            self.check(f"A .emit(n: len(parts.{call}))", files, "`weight`", "some elements")
        for body in ("p.weight is not null and p.weight > 5", "coalesce(p.weight, 0) > 5"):
            self.check(f"A .emit(n: len(parts.filter(p => {body})))", files)


if __name__ == "__main__":
    main()
