"""Sigma rules in the commands, and the live part of docs/guide/sigma.md.   usage: sigma_commands_test.py PROGRAM"""
import json
import os
import pathlib
import re
import shutil
import socket
import subprocess

from api import Api
from program import SLOWDOWN, Program, Row, assert_names, main, read_until
from waiting import wait_until
from windows_logs import evtx, failed_logon, process

from server import free_port

ROOT = pathlib.Path(__file__).resolve().parents[3]
LOGS = str(ROOT / "examples/sigma/logs")
TIMELINE = ["Password Guessing", "Privileges Listed", "Shadow Copies Deleted"]
METADATA = {"id": "7c1d52a0-3b1e-4f6a-9d10-000000000002", "title": TIMELINE[2], "severity": "critical", "tags": ["attack.t1490"], "author": "Varpulis"}
WEB_RULE = "title: Admin Page\nlogsource: {category: webserver}\ndetection:\n  page: {uri|startswith: /admin}\n  condition: page\n"
PIPELINE = "name: web\ntransformations:\n  - type: field_name_mapping\n    mapping: {uri: path}\n"


def rows(text: str) -> list[Row]:
    return [json.loads(line) for line in text.splitlines()]


class Commands(Program):
    def setUp(self) -> None:
        super().setUp()
        shutil.copytree(ROOT / "examples/sigma/rules", self.path("rules"))

    def titles(self, *arguments: str, rules: str = "rules") -> list[str]:
        done = self.run_program("detect", "-r", rules, "-f", "json", *arguments)
        self.said = done.stderr
        return [row["rule"] for row in rows(done.stdout)]

    def test_timeline_and_summary(self) -> None:
        self.assertEqual(self.titles(LOGS, "-r", "rules/privileges.yml"), TIMELINE)
        assert_names(self.said, "1 rule ", "never occurred", "dns_query")
        self.assertNotIn("warning", self.said)

    def test_logs_that_wrapped_around_are_sorted(self) -> None:
        wrapped = self.path("a.evtx", evtx([process(200, "vssadmin delete shadows")], [process(70, "whoami -priv")]))
        self.assertEqual(self.titles(wrapped), TIMELINE[1:])
        self.assertEqual(self.titles(wrapped, f"{LOGS}/Security.evtx.gz"), TIMELINE)

    def test_every_output_has_the_metadata(self) -> None:
        alert = rows(self.run_program("detect", "-r", "rules", "-f", "json", LOGS).stdout)[-1]
        self.assertEqual(alert, alert | METADATA | {"file": "rules/shadow_copies.yml", "Computer": "pc1"})
        alert = rows(self.run_program("run", "rules/", LOGS).stdout)[-1]
        self.assertEqual(alert, alert | METADATA)
        for style, severity in (("table", "critical"), ("markdown", "critical"), ("cef", "|10|")):
            assert_names(self.run_program("detect", "-r", "rules", "-f", style, LOGS).stdout,
                         str(METADATA["id"]), TIMELINE[2], severity, "attack.t1490", "author")

    def test_untranslated_rules_are_reported(self) -> None:
        self.path("rules/odd.yml", WEB_RULE.replace("startswith", "rhymes"))
        self.path("rules/settings.yaml", "port: 1\n")
        self.assertEqual(self.titles(LOGS), TIMELINE)
        assert_names(self.said, "odd.yml", "rhymes")
        assert_names(self.said, "4 rules translated", "1 not translated", "1 other YAML file")
        for command in (("detect", "-r"), ("run",)):
            self.run_program(*command, "rules/odd.yml", LOGS, code=1)

    def test_check_fails_on_an_untranslated_rule(self) -> None:
        self.path("rules/odd.yml", WEB_RULE.replace("startswith", "rhymes"))
        done = self.run_program("check", "rules", code=1)
        assert_names(done.stderr, "odd.yml", "rhymes")
        self.assertNotIn("OK", done.stdout)

    def test_run_names_a_yaml_file_that_is_not_a_rule(self) -> None:
        for text, cause in (("", "empty"), ("port: 1\n", "not a Sigma rule")):
            for name in ("a.yml", "b.YML", "c.Yaml"):
                assert_names(self.run_program("run", self.path(name, text), LOGS, code=1).stderr, name, cause)

    def test_a_correlation_runs_without_a_warning(self) -> None:
        self.assertNotIn("warning", self.run_program("run", "rules", LOGS).stderr)

    def test_deploy_rules_reports_that_it_skips_sigma(self) -> None:
        assert_names(self.run_program("deploy-rules", "-d", "rules", code=1).stderr, "Sigma", "varpulis deploy rules")

    def test_deploy_names_the_size_of_a_rule_set_that_is_too_large(self) -> None:
        self.path("rules/long.vpl", "const a = 1\n" + ("# " + '"' * 1000 + "\n") * 9000)  # twice as long in JSON
        api = Api(self, key="a-key-for-the-sigma-tests")
        done = self.run_program("deploy", "rules", "--server", api.url, "--api-key", api.key, code=1)
        assert_names(done.stderr, "rules has 9,", "16 MiB", "several pipelines")

    def test_extensions_ignore_case(self) -> None:
        os.rename(self.path("rules/privileges.yml"), self.path("rules/other.YML"))
        self.assertEqual(self.titles(LOGS), TIMELINE)

    def test_faults_of_pasted_yaml_are_named(self) -> None:
        for text, cause in ((WEB_RULE.replace("  ", "\t"), "tabs"), (f"```yaml\n{WEB_RULE}```\n", "code fence"),
                            (WEB_RULE.replace("title: ", "title:\xa0"), "no-break"), (WEB_RULE.replace("page: ", "page:\xa0"), "no-break"),
                            (WEB_RULE.replace("{uri|startswith: /admin}", "\n    uri:\n      -\xa0/admin"), "no-break")):
            with self.subTest(text):
                self.assertIn(cause, self.run_program("check", self.path("a.yml", text), code=1).stderr)
        self.run_program("check", self.path("a.yml", WEB_RULE.replace("/admin", "'\xa0'").replace("Admin Page", "Admin\xa0Page")))

    def test_other_logs_do_not_count_as_a_windows_channel(self) -> None:
        self.titles(self.path("a.jsonl", '{"uri": "/"}\n'))
        assert_names(self.said, "4 rules whose", "windows/security")
        self.titles(self.path("a.jsonl", '{"EventID": 4624}\n'))
        self.assertNotIn("windows/security", self.said)

    def test_import(self) -> None:
        self.path("rules/web.yml", "---\n".join([WEB_RULE, WEB_RULE.replace("startswith", "rhymes"), WEB_RULE]))
        self.run_program("import", "sigma", "rules", "--output", "out")
        self.assertEqual(sorted(os.listdir(self.path("out"))),
                         ["onion_lookup.vpl", "password_guessing.vpl", "privileges.vpl", "report.md", "shadow_copies.vpl", "web.vpl", "web_2.vpl"])
        assert_names(pathlib.Path(self.path("out/report.md")).read_text(), "web.yml", "rhymes")
        self.assertEqual(self.titles(LOGS, rules="out"), TIMELINE)
        self.run_program("import", "sigma", "rules", "--output", "out", code=1)
        self.run_program("import", "sigma", "rules", "--output", "out", "--force")

    def test_an_imported_correlation_accepts_a_watermark(self) -> None:
        self.run_program("import", "sigma", "rules", "--output", "out")
        rule = pathlib.Path(self.path("out/password_guessing.vpl"))
        rule.write_text(rule.read_text().replace(".correlate(", ".watermark(out_of_order: 5m) .correlate("))
        log = self.path("a.xml", process(200, "calc").xml() + "".join(failed_logon(second, "ann").xml() for second in (1, 2, 3)))
        self.assertIn(TIMELINE[0], self.run_program("run", str(rule), log).stdout)

    def test_pipeline_and_other_logs(self) -> None:
        self.path("rules/web.yml", WEB_RULE)
        self.path("map.yml", PIPELINE)
        for log in (self.path("a.csv", "path,status\n/admin,200\n/,200\n"), self.path("a.jsonl", '{"type": "hit", "path": "/Admin"}\n')):
            self.assertEqual(self.titles(log), [])
            self.assertEqual(self.titles(log, "--pipeline", "map.yml"), ["Admin Page"])
            self.assertEqual(len(rows(self.run_program("run", "rules/web.yml", log, "--pipeline", "map.yml").stdout)), 1)
        self.run_program("run", self.path("a.vpl", "stream S = T .emit()\n"), "--pipeline", "map.yml", code=1)

    def test_vpl_rules_keep_their_event_types(self) -> None:
        self.path("rules/own.vpl", "stream Own = SysmonProcessCreate .emit(image: Image)\n")
        events = "".join(json.dumps(event.nxlog() | {"UtcTime": event.time}) + "\n" for event in (process(1, "whoami /priv"), process(2, "calc")))
        self.assertEqual(self.titles(self.path("a.jsonl", events)), ["Own", TIMELINE[1], "Own"])
        assert_names(self.said, "2 events")
        piped = self.start("detect", "-r", "rules", "-f", "json", "-")
        self.assertEqual(len(rows(piped.process.communicate(events, timeout=60 * SLOWDOWN)[0])), 3)
        assert_names(self.run_program("run", "rules", "a.jsonl").stderr, "warning", "SysmonProcessCreate")

    def test_the_name_of_the_type_alone_changes_nothing(self) -> None:
        rule = self.path("own.vpl", "stream Own = SigmaEvent .emit(n: n)\nstream Other = Login .emit(n: n)\n")
        events = self.path("a.jsonl", '{"type": "SigmaEvent", "n": 1}\n{"type": "Login", "n": 2}\n{"type": "Logout", "n": 3}\n')
        for command, member in ((("run", rule), "event_type"), (("detect", "-f", "json", "-r", rule), "stream")):
            with self.subTest(command[0]):
                done = self.run_program(*command, events)
                self.assertEqual([(row[member], row["n"]) for row in rows(done.stdout)], [("Own", 1), ("Other", 2)])
                self.assertNotIn("warning", done.stderr)

    def test_vpl_rules_share_the_events_of_sigma_rules(self) -> None:
        self.path("rules/own.vpl", "stream Own = SigmaEvent .where(EventID == 1) .emit()\n")
        self.assertEqual(self.titles(LOGS).count("Own"), 3)
        self.assertEqual([row["event_type"] for row in rows(self.run_program("run", "rules", LOGS).stdout)].count("Own"), 3)

    def test_analysis_commands(self) -> None:
        self.run_program("check", "rules")
        stream = rows(self.run_program("run", "rules/privileges.yml", LOGS).stdout)[0]["event_type"]
        log = self.path("a.xml", process(1, "whoami /all").xml())
        self.assertIn("CommandLine", self.run_program("whynot", "rules", "--rule", stream, "--events", log).stdout)
        shutil.copytree(self.path("rules"), self.path("new"))
        self.run_program("compare", "rules", "new", LOGS)
        os.remove(self.path("new/privileges.yml"))
        self.assertIn(stream, self.run_program("compare", "rules", "new", LOGS, code=3).stdout)

    def test_standard_input_and_reloading(self) -> None:
        live = self.start("run", "rules", "--watch")
        self.assertIn(TIMELINE[1], live.ask(json.dumps(process(1, "whoami /priv").winlogbeat())))
        rule = pathlib.Path(self.path("rules/privileges.yml"))
        os.replace(self.path("edited", rule.read_text().replace("/priv", "/all")), rule)
        read_until(live.process.stderr, "reloaded")
        self.assertIn(TIMELINE[1], live.ask(process(2, "whoami /all").xml()))

    def test_a_typo_does_not_unload_a_running_rule(self) -> None:
        live = self.start("run", "rules", "--watch")
        self.assertIn(TIMELINE[0], live.ask("\n".join(failed_logon(second, "ann").xml() for second in (1, 2, 3))))
        rule = pathlib.Path(self.path("rules/password_guessing.yml"))
        os.replace(self.path("edited", rule.read_text() + "]\n"), rule)
        self.assertIn("cannot reload", read_until(live.process.stderr, "reload"))
        self.assertEqual(json.loads(live.ask(failed_logon(4, "ann").xml()))["event_count"], 4)
        os.replace(self.path("edited", rule.read_text().removesuffix("]\n")), rule)
        read_until(live.process.stderr, "reloaded")
        self.assertEqual(json.loads(live.ask(failed_logon(5, "ann").xml()))["event_count"], 5)


class Guide(Program):
    def setUp(self) -> None:
        super().setUp()
        self.port = free_port()
        page = (ROOT / "docs/guide/sigma.md").read_text().replace("8514", str(self.port))
        source, *scripts = re.findall(r"```(?:vpl|sh)\n(.*?)```", page, re.DOTALL)
        prepare, self.run_live, self.send, self.deploy = "".join(scripts).splitlines()
        self.path("source.vpl", source)
        os.symlink(ROOT / "examples", self.path("examples"))
        self.shell(prepare)

    def shell(self, command: str) -> None:
        subprocess.run(["sh", "-c", command], cwd=self.folder.name, env=os.environ | {"no_proxy": "127.0.0.1"}, capture_output=True, check=True)

    def send_event(self) -> None:
        def is_listening() -> bool:
            with socket.socket() as probe:
                return probe.connect_ex(("127.0.0.1", self.port)) == 0

        wait_until(is_listening, "the port is open")
        self.shell(self.send)

    def test_run(self) -> None:
        live = self.start(*self.run_live.split()[1:])
        self.send_event()
        alert = json.loads(read_until(live.output, "\n"))
        self.assertEqual(alert, alert | METADATA)

    def test_deploy(self) -> None:
        api = Api(self, "--allow-listen", key="a-key-for-the-sigma-guide")
        remote = ("--server", api.url, "--api-key", api.key)
        assert_names(self.run_program(*self.deploy.split()[1:], *remote).stdout, "Name", "live")
        self.send_event()
        wait_until(lambda: "critical" in self.run_program("alerts", "list", *remote).stdout, "the alert is stored")
        assert_names(self.run_program("deploy", "live/privileges.yml", *remote).stdout, "Name", "privileges")


if __name__ == "__main__":
    main()
