"""The pages of `--report` and `--html` as colleagues get them: their time zone, a title, results first, no fields of the engine.

usage: readers_test.py PROGRAM
"""
import json
import pathlib
import re
import unittest
import xml.etree.ElementTree as xml

import browser
from chromium import Tab
from program import Program, Row, main

HTML = "{http://www.w3.org/1999/xhtml}"
RULES = """stream Guessed = Login where not ok as failed
    -> Login where ok as done
    .partition_by(user)
    .within(2h)
    .alert(message: "{user} has tried since {failed.timestamp}.")
    .emit(user: user, since: failed.timestamp, until: event_time() + 1h, line: done.line)
stream Tries = Login .emit(n: n)
"""
LINE = "2026-10-25T00:00:00Z sshd: accepted"
# Europe puts its clocks back at 01:00 UTC of this day.
NIGHT: list[Row] = [{"event_type": "Login", "timestamp": at, "user": user, "ok": ok, "n": n, "line": LINE} for n, (at, user, ok) in enumerate([
    ("2026-10-24T21:00:00Z", "bob", False), ("2026-10-25T00:30:00Z", "ann", False), ("2026-10-25T01:30:00.250Z", "ann", True), ("2026-10-25T05:00:00Z", "cyd", True)])]
TICKS = "Array.from(document.querySelector('#%s [data-scale]').querySelectorAll('text'), each => [each.textContent, Number(each.getAttribute('x'))])"


class Pages(Program):
    def write(self, rules: str, events: list[Row], *options: str, env: dict[str, str] | None = None) -> tuple[str, str]:
        """The texts of run.html and alerts.html."""
        self.path("rules.vpl", rules)
        self.path("events.jsonl", "".join(json.dumps(event) + "\n" for event in events))
        self.run_program("simulate", "-p", "rules.vpl", "-e", "events.jsonl", "-q", "--report", "run.html", "--html", "alerts.html", *options, env=env)
        return self.read("run.html"), self.read("alerts.html")

    def read(self, name: str) -> str:
        return pathlib.Path(self.path(name)).read_text(encoding="utf-8")

    def words(self, page: str, *sections: str) -> str:
        found = [each for each in xml.fromstring(page).iter(HTML + "section") if each.get("id") in sections]
        return re.sub(r"\s+", " ", " ".join(text for each in found for text in each.itertext()))


class Contents(Pages):
    def test_bytes_do_not_depend_on_the_zone_of_the_writer(self) -> None:
        self.assertEqual(self.write(RULES, NIGHT, env={"TZ": "Asia/Tokyo"}), self.write(RULES, NIGHT, env={"TZ": "America/Denver"}))

    def test_results_come_before_rates(self) -> None:
        report, alerts = ([each.get("id") for each in xml.fromstring(page).iter(HTML + "section")] for page in self.write(RULES, NIGHT))
        self.assertEqual(report[:4], ["findings", "outputs", "lines", "rates"])
        self.assertEqual(alerts, ["alerts", "nearly", "outputs", "rates"])
        self.assertIn("Guessed 1 output time user since until line 2026-10-25 01:30:00.250 ann", self.words(self.read("run.html"), "outputs"))

    def test_a_title_is_text_in_every_command(self) -> None:
        title = "</title><b>Night</b> & \"day\" {0} 2026-10-25T00:30:00Z ü"
        self.write(RULES, NIGHT)
        self.path("live.vpl", 'connector In = file(path: "events.jsonl")\nstream Tries = Login.from(In) .emit(n: n)\n')
        live = self.start("run", "live.vpl", "--record", "recording")
        for _ in NIGHT:
            live.output.readline()
        live.process.terminate()
        live.end()
        for command in (["run", "rules.vpl", "events.jsonl"], ["simulate", "-p", "rules.vpl", "-e", "events.jsonl"], ["replay", "recording"]):
            for option in ("--report", "--html"):
                name = f"{command[0]}{option}.html"
                self.run_program(*command, option, name, "--title", title)
                page = xml.fromstring(self.read(name))
                self.assertEqual([next(page.iter(HTML + tag)).text for tag in ("title", "h1")], [title, title])
                self.assertRegex("".join(next(page.iter(HTML + "header")).itertext()), r"\.vpl over ")
                self.assertIn("Tries 4 outputs", self.words(self.read(name), "outputs"))
            self.assertIn("requires --html FILE or --report FILE", self.run_program(*command, "--svg", "m.svg", "--title", "Night", code=2).stderr)
            self.assertIn("--title", self.run_program(*command, "--html", "m.html", "--title", " ", code=2).stderr)
        for option in ("--report", "--html"):
            for part in (["--events"], ["--step"], ["--export", "part.tar.gz"]):
                self.assertIn("requires a complete run", self.run_program("replay", "recording", option, "m.html", *part, code=2).stderr)

    def test_pages_of_a_live_run_in_which_the_clock_made_a_result(self) -> None:
        live = self.start("run", "-e", "stream Lost = Order as o -> NOT Payment .within(50ms) .emit(id: o.id)", "--idle-timeout", "50ms",
                          "--report", "run.html", "--html", "alerts.html")
        self.assertEqual(json.loads(live.ask('{"event_type": "Order", "id": 7}'))["id"], 7)
        said = live.end()
        self.assertEqual(live.process.returncode, 0, said)
        self.assertIn("Lost 1 output", self.words(self.read("run.html"), "outputs"))
        self.assertIn("Lost: no Payment", self.words(self.read("alerts.html"), "alerts"))

    def shown(self, rules: str, **fields: object) -> list[str]:
        """What each page says of results."""
        events: list[Row] = [{"event_type": "A", "timestamp": f"2026-03-02T09:0{n}:00Z", "site": "Oslo", "unit": "UV"[n % 2], "n": n} | fields for n in range(6)]
        return [self.words(page, "alerts", "held-back", "nearly", "outputs", "lines") for page in self.write(rules, events)]

    def test_fields_that_operators_add_for_themselves_are_not_shown(self) -> None:
        sums = "stream Sums = A .partition_by(unit) .window(2) .aggregate(total: sum(n))"
        self.path("units.csv", "unit,owner\nU,ann\nV,bob\n")
        for rules, stays in ((sums + " .emit()", "total"),
                             (sums + "\nstream Next = Sums .where(total > 0) .emit()", "total"),
                             (sums + "\nstream Pair = Sums as a -> Sums as b .within(1h) .emit()", "b_total"),
                             (sums + "\nstream Both = join(Sums, A) .on(Sums.unit == A.unit) .window(1h) .emit()", "total"),
                             ("stream S = A .partition_by(site, unit) .window(1h) .aggregate(total: sum(n)) .emit()", "Oslo"),
                             ("stream S = A .partition_by(lower(unit)) .window(2) .aggregate(total: sum(n)) .emit()", "lower(unit)"),
                             (sums + " .emit as Other ()", "Other"),
                             ("stream S = A .partition_by(unit) .window(2) .fork(a: .aggregate(n: count(), m: max(n)), b: .aggregate(k: count())) .emit()", "unit"),
                             ("stream S = A as a -> all A as b .window(1h) .trend_aggregate(rises: count_trends()) .emit()", "rises"),
                             ("stream S = A as a -> A where n > 3 as b .within(1h) .forecast(confidence: 0.0, warmup: 2) .emit()", "forecast_probability"),
                             ("stream S = A .throttle(3m) .emit()", "previously suppressed"),
                             ("stream S = A as a -> B as b .within(1m) .on_timeout() .emit()", "a_unit"),
                             ("stream S = A as a -> B as b .within(1m) .on_timeout(n: a.n) .emit(n: b.n)", "S"),
                             ('stream S = A .enrich(file("units.csv"), key: unit, fields: [owner]) .emit()', "ann")):
            for words in self.shown(rules):
                self.assertIn(stays, words, rules)
                self.assertNotRegex(words, r"_partition|_suppressed|_timeout|match_|enrich_|active_runs|_state|\bstream\b|#", rules)

    def test_an_alert_without_a_message_is_told_by_its_fields(self) -> None:
        words = self.shown("stream S = A .partition_by(unit) .window(3) .aggregate(total: sum(n), at: window_end, say: last(say)) .alert()", say='a "b", c)')[1]
        self.assertIn('S: total 9.0, at 2026-03-02 09:05:00 , say a "b", c), unit V', words)
        self.assertNotIn("_partition", words)
        self.assertIn('S: {"error": {"code": 1}}', self.shown('stream S = A .alert(message: "{say}") .emit(n: n)', say='{"error": {"code": 1}}')[1])

    def test_fields_of_the_user_stay_whatever_their_names(self) -> None:
        own = {"_id": "x1", "_partition": 3, "_suppressed": 4, "stream": "stderr", "match_count": 5}
        for words in self.shown("stream S = A .where(n > 0) .emit()", **own):
            self.assertIn("_id _partition _suppressed stream match_count", words)
        self.assertIn('_partition: 3 _suppressed: 4 stream: "stderr"', self.shown("stream S = A as a -> A as b .within(1h) .emit(n: b.n)", **own)[1])
        for words in self.shown("stream S = A .partition_by(unit) .window(2) .aggregate(total: sum(n)) .emit(_partition: _partition, _mine: total)\n"
                                "stream M = A as a -> A as b .within(1h) .emit(match_count: match_count)"):
            self.assertIn("_partition _mine", words)
            self.assertIn("match_count", words)


@unittest.skipIf(browser.BROWSER is None, "there is no Chromium")
class Zones(Pages):
    def setUp(self) -> None:
        super().setUp()
        self.tab = Tab(self)
        self.tab.show(1280)

    def tearDown(self) -> None:
        self.assertEqual(self.tab.messages, [])

    def open(self, name: str, zone: str) -> str:
        """The text that a reader in that zone sees."""
        self.tab.call("Emulation.setTimezoneOverride", timezoneId=zone)
        self.tab.call("Page.navigate", url=pathlib.Path(self.path(name)).as_uri() + "?" + zone)
        self.tab.wait_for(f"document.readyState === 'complete' && location.href.endsWith('{name}?{zone}')")
        self.tab.value("document.querySelectorAll('details').forEach(each => each.open = true)")
        return re.sub(r"\s+", " ", self.tab.value("document.body.innerText"))

    def labels(self, section: str) -> str:
        return "|".join(text for text, _ in self.tab.value(TICKS % section))

    def test_texts_tables_and_drawings_of_matches(self) -> None:
        self.write(RULES, NIGHT)
        shown = self.open("alerts.html", "America/New_York")
        for part in ("2026-10-24 17:00:00 to 2026-10-25 01:00:00", "Times are in your time zone, America/New_York (UTC-4).",
                     "2026-10-24 21:30:00.250 Guessed: ann has tried since 2026-10-24 20:30:00.", "until2026-10-24 22:30:00.250",
                     "20:30:00 1h 21:30:00.250", "21:30:00.250 +1h Login as done", "Timed out at 2026-10-24 19:00:00, 2h after", "2026-10-25 01:00:00 3"):
            self.assertIn(part, shown)
        self.assertIn(f"line{LINE}", shown)
        self.assertNotRegex(shown.replace(LINE, ""), r"\dT\d|\dZ")
        self.assertRegex(self.tab.value("document.querySelector('.mark').title"), r'^20:30:00 user: "ann"')
        shown = self.open("run.html", "Australia/Adelaide")
        for part in ("2026-10-25 07:30:00 to 15:30:00", "Australia/Adelaide (UTC+10:30).", "2026-10-25 12:00:00.250 ann 2026-10-25 11:00:00"):
            self.assertIn(part, shown)
        self.assertNotRegex(shown.replace(LINE, ""), r"\dT\d|\dZ")
        self.assertEqual(self.labels("lines"), "08:00|09:00|10:00|11:00|12:00|13:00|14:00|15:00")

    def test_the_hour_that_comes_twice(self) -> None:
        self.write(RULES, NIGHT)
        shown = self.open("alerts.html", "Europe/Copenhagen")
        for part in ("Europe/Copenhagen (UTC+2 and UTC+1: the clocks change).", "2026-10-24 23:00:00 to 2026-10-25 06:00:00", "02:30:00 (UTC+2) 1h 02:30:00.250 (UTC+1)"):
            self.assertIn(part, shown)
        self.open("run.html", "Europe/Copenhagen")
        self.assertEqual(self.labels("lines"), "23:00|25 Oct|01:00|02:00|02:00|03:00|04:00|05:00|06:00")
        # The fourth tick is 00:00 UTC, three of eight hours into a plot from 62 to 1108.
        self.assertAlmostEqual(self.tab.value(TICKS % "lines")[3][1], 62 + 1046 * 3 / 8, places=1)
        tip = self.tab.value("""{ const chart = document.querySelector('#lines svg.chart'), box = chart.getBoundingClientRect();
            chart.dispatchEvent(new MouseEvent('mousemove', {clientX: box.left + box.width * 0.58, clientY: 100})); document.getElementById('tip').textContent }""")
        self.assertEqual(tip.split("\n")[0], "2026-10-25 02:30:00.250 (UTC+1)")

    def test_axes_of_every_length(self) -> None:
        for zone, begin, end, labels in (
                ("Europe/Copenhagen", "2026-03-28T23:00:00Z", "2026-03-29T04:00:00Z", "29 Mar|01:00|03:00|04:00|05:00|06:00"),
                ("America/Santiago", "2026-09-03T12:00:00Z", "2026-09-09T12:00:00Z", "04 Sep|05 Sep|06 Sep|07 Sep|08 Sep|09 Sep"),  # the 6th has no midnight
                ("Australia/Adelaide", "2026-03-02T09:00:00Z", "2026-03-02T09:00:20Z", "19:30:00|19:30:05|19:30:10|19:30:15|19:30:20"),
                ("Australia/Darwin", "2026-03-02T09:00:00Z", "2026-03-02T09:00:00.000003Z", "30:00.000|30:00.000000500|30:00.000001|30:00.000001500|30:00.000002|30:00.000002500|30:00.000003"),
                ("Asia/Tokyo", "2026-03-02T09:00:00Z", "2026-03-02T09:00:00Z", "59:59.000|59:59.500|00:00.000|00:00.500|00:01.000")):
            self.write("stream S = A .emit(n: 1)", [{"event_type": "A", "timestamp": at} for at in (begin, end)])
            self.open("run.html", zone)
            self.assertEqual(self.labels("lines"), labels, zone)

    def test_without_scripts_it_is_utc_as_for_readers_in_utc(self) -> None:
        self.write(RULES, NIGHT)
        for name in ("run.html", "alerts.html"):
            self.tab.call("Emulation.setScriptExecutionDisabled", value=False)
            in_utc = self.open(name, "UTC")
            self.tab.call("Emulation.setScriptExecutionDisabled", value=True)
            self.assertEqual(self.open(name, "Asia/Tokyo"), in_utc.replace("Times are in your time zone, UTC.", "Times are in UTC."))
            self.assertIn("2026-10-24 21:00:00 to 2026-10-25 05:00:00", in_utc)


if __name__ == "__main__":
    main()
