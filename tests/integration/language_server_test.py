"""`varpulis lsp`, as editors speak to it."""
import json
import os
import pathlib
import shutil
import subprocess
import unittest

from editor import Editor, File
from program import Program, main

LEAK = """\
# 🔥 a room that gets warmer
event Reading:
    room: str
    celsius: float
event Off:
    room: str

let limit = 30
fn fahrenheit(celsius: float) -> float:
    let scaled = celsius * 1.8
    return scaled + 32

stream Hot = Reading
    .where(celsius > limit)
    .emit(room: room, f: fahrenheit(celsius))

stream Leak = Off as off
    -> all Reading as warmer where room == off.room
    .within(10m)
    .emit(room: off.room, readings: count(warmer))
"""
EVERYTHING = {"start": {"line": 0, "character": 0}, "end": {"line": 99, "character": 0}}


class LanguageServer(Program):
    def setUp(self) -> None:
        super().setUp()
        self.editor = Editor(self)

    def open(self, text: str = LEAK, name: str = "rules.vpl") -> File:
        return File(self.editor, name, text)

    def labels(self, file: File, around: str) -> list[str]:
        return [item["label"] for item in file.ask("completion", around)]

    def test_findings_come_with_their_remedies(self) -> None:
        file = self.open()
        self.assertEqual(file.findings(), [])
        file.type(".where(|celsius", "celsus", instead_of="celsius")
        [found] = file.findings()
        self.assertEqual((found["code"], found["severity"], found["source"]), ("W035", 2, "varpulis"))
        self.assertEqual(file.text_at(found["range"]), "celsus")
        self.assertIn("\n\nHint: ", found["message"])
        [action, *_] = file.ask_all("codeAction", range=found["range"], context={"diagnostics": [found]})
        self.assertEqual(file.applied(action["edit"]["changes"][file.uri]), LEAK)

    def test_findings_are_those_of_check(self) -> None:
        text = LEAK + "stream Wrong = Reading .where(.emit(\nconnector Bus = mqt()\n"
        file = self.open(text)
        told = {(found["code"], found["range"]["start"]["line"] + 1) for found in file.findings()}
        checked = json.loads(self.run_program("check", "--format", "json", "rules.vpl", code=1).stdout)
        self.assertEqual(told, {(found["code"], found["line"]) for found in checked})
        self.assertTrue(told)

    def test_what_a_name_is(self) -> None:
        file = self.open()
        for around, words in (("Reading\n    .wh|ere", "`condition`"), (".where(cel|sius", "celsius: float"), ("> li|mit", "let limit = 30"), ("f: fahren|heit", "fn fahrenheit"),
                              ("count(war|mer", "Alias of `Reading`"), ("cou|nt(warmer", "count("), ("str|eam Leak", "Declares a stream"), ("stream H|ot", "* `f`")):
            with self.subTest(around):
                self.assertIn(words, file.ask("hover", around)["contents"]["value"])
        self.assertIsNone(file.ask("hover", "# 🔥 a ro|om"))

    def test_what_can_stand_there(self) -> None:
        file = self.open()
        for around, there, absent in (("Reading\n    .|where", ["where", "window", "emit"], ["celsius", "stream"]),
                                      (".where(|celsius", ["celsius", "room", "limit", "abs"], ["where", "warmer"]),
                                      ("== off.|room", ["room"], ["celsius", "limit"]),
                                      ("stream Hot = |Reading", ["Reading", "Off", "merge"], ["celsius"]),
                                      ("celsius: |float\nevent", ["float", "int"], ["celsius"]),
                                      ("|stream Hot", ["stream", "event", "connector"], ["celsius", "where"])):
            with self.subTest(around):
                labels = self.labels(file, around)
                self.assertEqual([each for each in there if each not in labels], [])
                self.assertEqual([each for each in absent if each in labels], [])
        file.type("|stream Leak", "connector Bus = mqtt(url: \"mqtt://localhost\")\nstream In = Reading.from(Bus, )\n")
        self.assertIn("topic", self.labels(file, "from(Bus, |)"))
        self.assertEqual(self.labels(file, "from(|Bus"), ["Bus"])

    def test_completion_while_a_word_is_typed(self) -> None:
        file = self.open()
        file.type("warmer))|", "\n    .having(off.r)")
        self.assertIn("room", self.labels(file, "off.r|)"))

    def test_arguments_are_shown(self) -> None:
        help_ = self.open().ask("signatureHelp", ".within(|10m")
        [signature] = help_["signatures"]
        self.assertTrue(signature["label"].startswith(".within("), signature)

    def test_names_are_found_and_changed(self) -> None:
        file = self.open()
        [declared] = file.ask("definition", "count(war|mer")
        self.assertEqual(file.text_at(declared["range"]), "warmer")
        self.assertEqual(declared["range"]["start"]["line"], 17)
        used = file.ask("references", "event Read|ing", context={"includeDeclaration": False})
        self.assertEqual([file.text_at(each["range"]) for each in used], ["Reading", "Reading"])
        for around, name, before, after in (("event Read|ing", "Measurement", "Reading", "Measurement"), ("> lim|it", "bound", "limit", "bound"),
                                            ("as o|ff", "stopped", "off", "stopped"), ("let sca|led", "times", "scaled", "times")):
            with self.subTest(around):
                changes = file.ask("rename", around, newName=name)["changes"][file.uri]
                self.assertEqual({file.text_at(each["range"]) for each in changes}, {before})
                changed = file.applied(changes)
                self.assertNotIn(before, changed.replace("Reading -", ""))
                self.path("changed.vpl", changed)
                self.run_program("check", "changed.vpl")
                self.assertIn(after, changed)
        refused = self.editor.request("textDocument/rename", textDocument=file.identity, position=file.place("celsius > |limit"), newName="Hot")
        self.assertNotIn("error", refused)
        refused = self.editor.request("textDocument/rename", textDocument=file.identity, position=file.place(".where(cel|sius"), newName="kelvin")
        self.assertIn("field names must match", refused["error"]["message"])
        refused = self.editor.request("textDocument/rename", textDocument=file.identity, position=file.place("stream H|ot"), newName="Leak")
        self.assertIn("already declared", refused["error"]["message"])

    def test_the_shape_of_a_file(self) -> None:
        file = self.open()
        symbols = file.ask_all("documentSymbol")
        self.assertEqual([each["name"] for each in symbols], ["Reading", "Off", "limit", "fahrenheit", "Hot", "Leak"])
        self.assertEqual([each["name"] for each in symbols[0]["children"]], ["room", "celsius"])
        self.assertIn({"startLine": 12, "endLine": 14}, file.ask_all("foldingRange"))
        hints = file.ask_all("inlayHint", range=EVERYTHING)
        self.assertIn(": int", [each["label"] for each in hints])
        legend = self.editor.capabilities["semanticTokensProvider"]["legend"]["tokenTypes"]
        line = column = 0
        kinds = {}
        data = file.ask_all("semanticTokens/full")["data"]
        for i in range(0, len(data), 5):
            column = data[i + 1] + (0 if data[i] else column)
            line += data[i]
            kinds[file.text_at({"start": {"line": line, "character": column}, "end": {"line": line, "character": column + data[i + 2]}})] = legend[data[i + 3]]
        for text, kind in {"stream": "keyword", "Reading": "class", "celsius": "property", "limit": "variable", "10m": "number", "where": "keyword", "# 🔥 a room that gets warmer": "comment"}.items():
            self.assertEqual(kinds.get(text), kind, text)

    def test_layout(self) -> None:
        file = self.open("stream S=A   .where( x>1 )\r\n  .emit( x:x )\r\n")
        text = file.applied(file.ask_all("formatting", options={"tabSize": 4, "insertSpaces": True}))
        self.path("plain.vpl", "stream S=A   .where( x>1 )\n  .emit( x:x )\n")
        self.run_program("fmt", "plain.vpl")
        with open(self.path("plain.vpl"), encoding="utf-8") as formatted:
            self.assertEqual(text.replace("\r\n", "\n"), formatted.read())
        self.assertNotIn("\n", text.replace("\r\n", ""))

    def test_imports_are_read_as_they_are_edited(self) -> None:
        shared = self.open("event Reading:\n    celsius: float\n", "shared.vpl")
        file = self.open("import \"shared.vpl\"\nstream S = Reading .where(celsius > 1) .emit(celsius: celsius)\n")
        self.assertEqual(file.findings(), [])
        [declared] = file.ask("definition", "= Read|ing")
        self.assertEqual((declared["uri"], declared["range"]["start"]), (shared.uri, {"line": 0, "character": 6}))
        shared.type("|celsius", "kelvin", instead_of="celsius")
        while not any(found["code"] == "W035" for found in file.findings()):
            self.editor.hear()  # the text of this file is the same as before

    def test_a_stream_is_run_and_explained(self) -> None:
        file = self.open()
        day = self.path("rules.evt", "Reading { room: \"lab\", celsius: 31.0 }\n")
        lenses = file.ask_all("codeLens")
        self.assertIn(("varpulis.run", [file.uri, "Hot", day]), [(each["command"]["command"], each["command"]["arguments"]) for each in lenses])
        self.assertIn("Hot", self.editor.ask("workspace/executeCommand", command="varpulis.run", arguments=[file.uri, "Hot", day]))
        [shown] = [hint for hint in file.ask_all("inlayHint", range=EVERYTHING) if "result" in hint["label"]]
        self.assertTrue(shown["label"].startswith('1 result: room: "lab", f: 87.8'), shown)
        file.type("> limit|", " + 1")
        self.assertEqual([hint for hint in file.ask_all("inlayHint", range=EVERYTHING) if "result" in hint["label"]], [])
        self.assertIn("Leak", self.editor.ask("workspace/executeCommand", command="varpulis.explain", arguments=[file.uri, "Leak"]))
        self.assertIn("Leak", self.editor.ask("workspace/executeCommand", command="varpulis.whynot", arguments=[file.uri, "Leak", day]))

    def test_what_is_no_request(self) -> None:
        file = self.open()
        self.assertEqual(self.editor.request("textDocument/unheard")["error"]["code"], -32601)
        self.assertEqual(self.editor.request("textDocument/hover", textDocument=file.identity)["error"]["code"], -32602)
        self.assertIsNone(self.editor.ask("textDocument/hover", textDocument={"uri": "file:///nowhere.vpl"}, position={"line": 0, "character": 0}))
        self.assertIsNone(self.editor.ask("shutdown"))
        self.editor.tell("exit")
        self.assertEqual(self.editor.process.wait(timeout=60), 0)

    @unittest.skipUnless(shutil.which("nvim"), "neovim is not installed")
    def test_neovim(self) -> None:
        self.path("rules.vpl", "event Reading:\n    celsius: float\n\nstream Hot = Reading\n    .where(celsus > 30)\n    .emit(celsius: celsius)\n\nstream Again = Hot .emit()\n")
        script = pathlib.Path(__file__).with_name("neovim.lua")
        done = subprocess.run(["nvim", "--headless", "--clean", "-c", f"luafile {script}"], cwd=self.folder.name, env=os.environ | {"VARPULIS": self.program}, capture_output=True,
                              text=True, timeout=120, check=False)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertIn("finding W035", done.stderr)
        self.assertIn("completion true", done.stderr)
        self.assertEqual(pathlib.Path(self.path("rules.vpl")).read_text(),
                         "event Reading:\n    celsius: float\n\nstream Warm = Reading\n    .where(celsius > 30)\n    .emit(celsius: celsius)\n\nstream Again = Warm .emit()\n")


if __name__ == "__main__":
    main()
