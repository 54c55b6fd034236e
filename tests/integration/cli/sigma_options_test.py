"""Selecting Sigma rules, choosing mappings, and CSV timelines.   usage: sigma_options_test.py PROGRAM"""
import csv
import io
import json

from program import assert_names, main
from sigma_site import EXAMPLES, SigmaSite, rule

LOGS = str(EXAMPLES / "logs")


class Options(SigmaSite):
    def streams(self, *arguments: str, code: int = 0) -> list[str]:
        done = self.run_program("detect", "-r", "rules", "-f", "json", *arguments, code=code)
        self.said = done.stderr
        return [json.loads(line)["stream"] for line in done.stdout.splitlines()]

    def test_a_selected_correlation_keeps_its_inputs(self) -> None:
        self.assertEqual(self.streams(LOGS, "--min-level", "high"), ["SigmaPasswordGuessing", "SigmaShadowCopiesDeleted"])
        self.assertEqual(self.streams(LOGS, "--min-level", "high", "--tag", "attack.T1110,attack.t1033"), ["SigmaPasswordGuessing"])
        assert_names(self.said, "1 rule translated", "3 not selected")

    def test_names_do_not_depend_on_the_selection(self) -> None:
        self.path("rules/a.yml", "---\n".join(rule("A", more) for more in ("status: test\ntags: [x.t10]", "status: stable\ntags: [x.t1.001]", "status: stabel")))
        events = self.path("a.jsonl", '{"word": "A"}\n')
        self.assertEqual(self.streams(events, "--tag", "x.t1"), ["SigmaA_v2"])
        self.assertEqual(self.streams(events, "--status", "stable"), ["SigmaA_v2"])
        assert_names(self.said, "warning", "stabel")

    def test_mistakes(self) -> None:
        for options, code, word in (("--min-level hihg", 2, "hihg"), ("--status tset", 1, "tset"), ("--tag attack.t1110,attack.t11", 1, "`attack.t11`"),
                                    ("--status deprecated", 1, "excludes every"), ("--pipeline auto --pipeline none", 1, "together")):
            self.streams(LOGS, *options.split(), code=code)
            self.assertIn(word, self.said)
        assert_names(self.run_program("check", self.path("a.vpl", "stream S = T\n"), "--tag", "a", code=1).stderr, "--tag", "Sigma")

    def test_a_pipeline_replaces_the_mappings_unless_auto_is_added(self) -> None:
        self.path("map.yml", "name: a\ntransformations:\n  - {type: field_name_mapping, mapping: {a: b}}\n")
        for values, has_mappings in (("", True), ("auto", True), ("none", False), ("map.yml", False), ("map.yml auto", True)):
            self.run_program("import", "sigma", "rules", "-o", "out", "--force", *(f"--pipeline={each}" for each in values.split()))
            self.assertEqual("sigma_layouts" in (self.rules.parent / "out/privileges.vpl").read_text(), has_mappings, values)

    def timeline(self, events: str) -> list[dict[str, str]]:
        self.said = self.run_program("detect", "-r", "rules", "-f", "csv", events).stdout
        self.assertTrue(self.said.startswith("\ufefftimestamp,"))
        return list(csv.DictReader(io.StringIO(self.said[1:])))

    def test_timeline(self) -> None:
        _, row, _ = self.timeline(LOGS)
        self.assertEqual(row, row | {"timestamp": "2026-03-02T09:01:10Z", "severity": "low", "rule": "Privileges Listed", "Computer": "pc1", "EventID": "1", "author": "Varpulis"})
        self.assertEqual(self.timeline(self.path("a.jsonl", '{"word": "A"}\n')), [])

    def test_text_is_never_a_formula(self) -> None:
        command = '=1;+2,"ü"\n@3 /priv'
        event = {"EventID": 1, "Image": "C:\\whoami.exe", "CommandLine": command, "Computer": ' =1,"a";-2\n@3'}
        (row,) = self.timeline(self.path("a.jsonl", json.dumps(event) + "\n"))
        self.assertEqual((row["Computer"], json.loads(row["details"])["CommandLine"]), ("' =1,\"a\";'-2\n'@3", command))
        self.assertNotIn(";+", self.said)


if __name__ == "__main__":
    main()
