"""The values of Zeek's tab-separated logs.   usage: zeek_test.py PROGRAM"""
import json

from program import Program, main

LAYOUTS = "config input { sigma_events: true, sigma_layouts: true }\n"
STRINGS = {
    r"\\\\host\\share": r"\\host\share",
    r"a\x09b\x0ac": "a\tb\nc",
    r"caf\xc3\xA9 \x23": "café #",
    r"\\x41 \\\x41": r"\x41 \A",
    # As in Zeek's JSON, these stay escaped.
    r"a\x00\x1b\x7f": r"a\x00\x1b\x7f",
    r"\xc3\xa9\xff\x41\\": "\\xc3\\xa9\\xffA\\",
    # Zeek never writes these.
    "\\x4 \\xzz \\x-1 \\n \\": "\\x4 \\xzz \\x-1 \\n \\",
    "-": None,
    r"\x2d": "-",
    "(empty)": "",
    r"\x28empty)": "(empty)",
    # Zeek has no quoting and no padding.
    '"Ann" <ann@example.com>': '"Ann" <ann@example.com>',
    '"open': '"open',
    "between": "between",
    'close"': 'close"',
    '="007"': '="007"',
    " padded ": " padded ",
}


def log(kind, cells, separator=",", empty="(empty)", unset="-", end="\n"):
    header = ["#separator \\x09", f"#set_separator\t{separator}", f"#empty_field\t{empty}", f"#unset_field\t{unset}", "#path\tsmb_files",
              "#fields\tts\tfirst\tlast", f"#types\ttime\t{kind}\t{kind}"]
    return "".join(line + end for line in (*header, *(f"1772442010.000000\t{cell}\t{cell}" for cell in cells), "#close\t2026-03-02-10-00-00"))


class Values(Program):
    def read(self, text, *options, config=""):
        program = f"{config}stream S = {'SigmaEvent' if config else 'T'}.emit(first: first, last: last)"
        done = self.run_program("run", "--strict", *options, "-e", program, self.path("T.log", text.encode()))
        rows = [json.loads(line) for line in done.stdout.splitlines()]
        self.assertEqual([row["first"] for row in rows], [row["last"] for row in rows])
        return [row["last"] for row in rows]

    def test_strings(self):
        for config in ("", LAYOUTS):
            for end in ("\n", "\r\n"):
                self.assertEqual(self.read(log("string", STRINGS, end=end), config=config), list(STRINGS.values()))

    def test_a_large_log_in_parallel_and_sorted(self):
        for options in (("--workers", "3"), ("--order", "time")):
            self.assertEqual(self.read(log("string", [*STRINGS] * 3000), *options), [*STRINGS.values()] * 3000)

    def test_sets_and_vectors(self):
        cells = [r"a\x2cb,c\\d", "(empty)", "-", r"-,(empty),\x2d", "80,443"]
        for kind in ("set[string]", "vector[string]"):
            self.assertEqual(self.read(log(kind, cells)), [r"a\x2cb,c\d", "", None, "-,(empty),-", "80,443"])
            self.assertEqual(self.read(log(kind, cells), config=LAYOUTS), [["a,b", r"c\d"], [], None, [None, "", "-"], ["80", "443"]])

    def test_a_set_of_numbers_has_no_decimal_comma(self):
        self.assertEqual(self.read(log("set[port]", ["80,44", "22"])), ["80,44", "22"])

    def test_other_markers(self):
        text = log("set[string]", ["a,b|c", "EMPTY", "NONE", r"\x45MPTY|-|(empty)"], "|", "EMPTY", "NONE")
        self.assertEqual(self.read(text, config=LAYOUTS), [["a,b", "c"], [], None, ["EMPTY", "-", "(empty)"]])

    def test_a_resumed_log(self):
        command = ("run", "--checkpoint-dir", "state", "-e", "stream S = T.emit(last: last)")
        self.run_program(*command, self.path("T.log", log("string", STRINGS).split("#close")[0]))
        done = self.run_program(*command, self.path("T.log", log("string", [*STRINGS] * 2)))
        self.assertEqual([json.loads(line)["last"] for line in done.stdout.splitlines()], list(STRINGS.values()))

    def test_rules_match_text_as_they_match_json(self):
        record = {"ts": 1772442010.0, "uid": "C1", "id.orig_h": "192.0.2.1", "action": "SMB::FILE_OPEN"}
        for kind, cell, value in (("string", r"Windows\\Temp", r"Windows\Temp"), ("set[string]", r"a,Windows\\Temp", ["a", r"Windows\Temp"])):
            self.path("rule.yml", json.dumps({"title": "Share", "logsource": {"product": "zeek", "service": "smb_files"},
                                              "detection": {"s": {"last": r"Windows\Temp"}, "condition": "s"}}))
            for name, text in (("a.log", log(kind, [cell])), ("a.json", json.dumps(record | {"last": value}))):
                done = self.run_program("detect", "-r", "rule.yml", "-f", "json", self.path(name, text))
                self.assertEqual([json.loads(line)["last"] for line in done.stdout.splitlines()], [value])


if __name__ == "__main__":
    main()
