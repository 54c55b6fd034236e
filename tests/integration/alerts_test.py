"""The page of `--html`: alerts in words with their events, matches that were held back, near misses, other outputs.

usage: alerts_test.py PROGRAM
"""
import json
import pathlib
import re
import unittest
import xml.etree.ElementTree as xml

import browser
from program import Program, main

HTML = "{http://www.w3.org/1999/xhtml}"
ROOT = pathlib.Path(__file__).resolve().parents[2]
SSH = str(ROOT / "examples/rules/security/ssh_brute_force.vpl")
ATTACK, SLOW = str(ROOT / "examples/rules/attack.jsonl"), str(ROOT / "examples/rules/slow_attack.jsonl")
TOUR = ROOT / "examples/tour"
BAD = "</script><img src=x onerror=alert(1)>\"'&amp;]]><!--"


class Alerts(Program):
    def page(self, *arguments: str, command: str = "run") -> tuple[str, xml.Element]:
        path = self.path("alerts.html")
        self.run_program(command, *arguments, "--html", path)
        text = pathlib.Path(path).read_text(encoding="utf-8")
        return text, xml.fromstring(text)  # a strict parser

    def words(self, element: xml.Element) -> str:
        return re.sub(r"\s+", " ", " ".join(element.itertext()))

    def section(self, page: xml.Element, name: str) -> xml.Element | None:
        return next((each for each in page.iter(HTML + "section") if each.get("id") == name), None)

    def titles(self, page: xml.Element, name: str) -> list[str]:
        section = self.section(page, name)
        return [] if section is None else ["".join(each.itertext()) for each in section.iter(HTML + "h3")]

    def text_of(self, page: xml.Element, name: str) -> str:
        section = self.section(page, name)
        assert section is not None
        return self.words(section)

    def test_an_alert_is_told_in_words_with_its_events(self) -> None:
        for arguments, command in (([SSH, ATTACK], "run"), (["-p", SSH, "-e", ATTACK], "simulate")):
            _, page = self.page(*arguments, command=command)
            self.assertEqual(self.titles(page, "alerts"), ["SSH brute force: password guessed from 203.0.113.7"])
            alerts = self.text_of(page, "alerts")
            for part in ("2026-03-02 03:00:31", "high", "failures 3", "30s of 2m, 4 events", 'user: "admin" ip: "203.0.113.7"', "e52e1fe45fddc29f00aace01b330645c"):
                self.assertIn(part, alerts)

    def test_a_match_that_a_condition_stopped_is_no_alert(self) -> None:
        _, page = self.page(SSH, ATTACK)
        self.assertEqual(self.titles(page, "held-back"), ["SshBruteForce: user bob, ip 203.0.113.7"])
        held_back = self.text_of(page, "held-back")
        self.assertIn("suppressed by `where(count(again) >= 2)` in SshBruteForce", held_back)
        self.assertIn("count(again) >= 2: 1 is 1 below 2", held_back)

    def test_what_nearly_matched_and_what_would_have_helped(self) -> None:
        _, page = self.page(SSH, SLOW)
        self.assertIn("No alerts", self.text_of(page, "alerts"))
        near = self.text_of(page, "nearly")
        for part in ("SshBruteForce would have matched with `within` of 15m 30s instead of 2m", "Timed out at 2026-03-02 03:02:01", "2m after its first event",
                     "Expected one or more FailedPassword as again where ip == first.ip"):
            self.assertIn(part, near)

    def test_silence_and_messages_of_alert(self) -> None:
        _, page = self.page(str(TOUR / "silent.vpl"), str(TOUR / "machines.jsonl"))
        self.assertEqual(self.titles(page, "alerts"), ["Silent: no Reading for 3m after 09:02:30, machine pump, celsius 56"])
        rules = self.path("r.vpl", 'stream Hot = Reading .where(celsius > 95) .alert(message: "{machine} is at {celsius}") .emit(machine: machine)\n'
                                   "stream All = Reading .emit(celsius: celsius)\n")
        _, page = self.page(rules, str(TOUR / "machines.jsonl"))
        self.assertEqual(self.titles(page, "alerts"), ["Hot: press is at 98.5", "Hot: press is at 96"])
        self.assertIn("machine press", self.text_of(page, "alerts"))
        self.assertIn("All", self.text_of(page, "outputs"))

    def test_outputs_of_a_program_without_patterns(self) -> None:
        _, page = self.page(str(TOUR / "hot.vpl"), str(TOUR / "machines.jsonl"))
        self.assertIsNone(self.section(page, "alerts"))
        self.assertIn("Hot 3 outputs time machine celsius 2026-03-02 09:05:00 press 98.5", self.text_of(page, "outputs"))

    def many(self, count: int) -> list[str]:
        rules = self.path("m.vpl", 'stream M = A as a -> B where k == a.k as b .within(1s) .emit(k: b.k, severity: if b.k == 5 then "critical" else "low")\n')
        events = "".join(json.dumps({"event_type": "AB"[i % 2], "timestamp": 1_700_000_000_000 + 2000 * (i // 2) + i % 2, "k": i // 2}) + "\n" for i in range(2 * count))
        return [rules, self.path("m.jsonl", events)]

    def test_of_thousands_the_urgent_ones_are_shown_and_all_are_counted(self) -> None:
        _, page = self.page(*self.many(3000))
        titles = self.titles(page, "alerts")
        self.assertEqual(len(titles), 200)
        self.assertEqual(titles[:3], ["M: k 5", "M: k 2999", "M: k 2998"])
        self.assertIn("Sorted by severity, then newest first. Showing 200 of 3,000", self.text_of(page, "alerts"))
        done = self.run_program("run", *self.many(3000), "--html", self.path("m.html"), "-q")
        self.assertIn("2800 of 3000 alerts were omitted from the page: the limit is 200", done.stderr)

    def test_does_not_depend_on_batches(self) -> None:
        many = self.many(700)
        self.assertEqual(self.page(*many, "--batch-size", "1")[0], self.page(*many, "--batch-size", "999")[0])

    def hostile(self) -> list[str]:
        events = "".join(json.dumps({"event_type": "AB"[i], "timestamp": f"2026-03-02T00:00:0{i}Z", "u": BAD, BAD: 1, "summary": BAD, "long": "x" * 400}) + "\n" for i in range(2))
        rules = 'stream M = A as a -> B as b .within(1m) .emit(u: a.u, summary: b.summary, long: b.long)\nstream T = A .emit(u: u, long: long)\n'
        return [self.path("<b>rules.vpl", rules), self.path("bad.jsonl", events)]

    def test_texts_of_events_are_no_markup_and_nothing_is_loaded(self) -> None:
        text, page = self.page(*self.hostile())
        self.assertEqual([each.get("type") for each in page.iter(HTML + "script")], ["application/json", None])
        self.assertNotIn("<img", text)
        self.assertEqual(self.titles(page, "alerts"), ["M: " + BAD])
        for each in page.iter():
            self.assertFalse({"src", "href", "srcset", "data"} & set(each.keys()), each.tag)
        for outside in ("@import", "url("):
            self.assertNotIn(outside, text)

    @unittest.skipIf(browser.BROWSER is None, "there is no Chromium")
    def test_fits_a_phone_and_a_desk_in_a_browser(self) -> None:
        for arguments in ([SSH, ATTACK], self.hostile(), self.many(300), [str(TOUR / "hot.vpl"), str(TOUR / "machines.jsonl")]):
            text, page = self.page(*arguments)
            for width in (390, 1440):
                seen = browser.look_at(text, width, self.folder.name)
                self.assertEqual(seen["width"], width)
                self.assertLessEqual(seen["needed"], width, arguments)
                self.assertEqual(seen["problems"], [])
                shown = re.sub(r"\s+", " ", seen["text"])
                for title in self.titles(page, "alerts"):
                    self.assertIn(re.sub(r"\s+", " ", title), shown)


if __name__ == "__main__":
    main()
