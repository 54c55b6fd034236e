"""README.md and docs/ show what the program does. The language of a fenced block says how that is tested:

console  the commands are run, in a copy of the repository, and print what stands below them; --rewrite puts in what came out
vpl      the program of the scenario that the text below it links (cookbook.py), or one of UNTESTED
sql      if its first line is `-- NAME.sql`, that file, which a console block of the page must run
text     what a format or a picture looks like
sh       run by the test that OPERATED names, on its pages
others   for the reader's machine: servers, live data, installation
"""
import os
import pathlib
import re
import subprocess
import sys
import tempfile

ROOT = pathlib.Path(__file__).resolve().parents[1]
PROGRAM = pathlib.Path(os.environ.get("VARPULIS", ROOT / "build" / "release" / "apps" / "varpulis" / "varpulis"))

BLOCK = re.compile(r"```console\n(.*?)```", re.DOTALL)
FENCE = re.compile(r"^```(\w*)\n(.*?)^```$", re.DOTALL | re.MULTILINE)
# What differs from run to run: durations, rates and memory.
MEASURED = re.compile(r"\d[\d,.]*\s?(?:ns|us|µs|ms|s|KB|MB|GB|events/s|events/sec)(?!\w)")
# Programs that no test can run are only checked. By page: why.
UNTESTED = {
    "docs/guide/enrich.md": "need a web server, a database or a model",
    "docs/guide/explain-a-match.md": "gives out ids, which the sessions of the page show",
    "docs/guide/schemas.md": "needs Kafka and a schema registry",
    "docs/guide/sparkplug.md": "needs binary messages from a broker",
}
# Their sessions go on in several terminals at once. By page: what runs them.
SERVED = {"docs/guide/high-availability.md": "tests/integration/cluster/guide_three_machines_test.py",
          "docs/guide/cluster-backup.md": "tests/integration/transfer/guide_cluster_backup_test.py",
          "docs/guide/server.md": "tests/integration/server_guide_test.py", "docs/guide/cluster.md": "tests/integration/cluster/guide_cluster_test.py"}
# Their `sh` blocks are for those who operate a server, and are run at one. By page: what runs them.
OPERATED = {f"docs/runbook/{page}.md": "tests/integration/server/runbook_test.py" for page in ("backup", "does-not-start", "full-disk", "lost-keys", "memory", "way-back")}
OPERATED |= {"docs/guide/kubernetes.md": "tests/integration/packaging/chart_trial.py", "docs/guide/containers.md": "tests/integration/packaging/compose_trial.py"}
OPERATED |= {"docs/runbook/dead-node.md": "tests/integration/packaging/chart_operations_trial.py"}
OPERATED |= {"docs/guide/sigma.md": "tests/integration/cli/sigma_commands_test.py"}
# Written by the program itself, and tested with it.
GENERATED = {"docs/guide/cli.md", "docs/reference/operators.md", *(f"docs/reference/connectors/{file.name}" for file in (ROOT / "docs/reference/connectors").glob("*.md"))}


def files():
    return [ROOT / "README.md", *sorted((ROOT / "docs").rglob("*.md"))]


def pages_with_sessions():
    return [file for file in files() if name_of(file) not in SERVED]


def name_of(file):
    return file.relative_to(ROOT).as_posix()


def blocks(text):
    """(language, text) of every fenced block."""
    return FENCE.findall(text)


def sessions(text):
    """(command, expected output) of every fenced block that is marked as a console session."""
    for block in BLOCK.findall(text):
        for part in re.split(r"^\$ ", block, flags=re.MULTILINE)[1:]:
            command, _, expected = part.partition("\n")
            yield command, expected


def queries(text: str) -> dict[str, str]:
    """The sql blocks that name a file, by that name."""
    return {named[1]: block for language, block in FENCE.findall(text) if language == "sql" and (named := re.match(r"-- (\w+\.sql)\n", block))}


class Folder(tempfile.TemporaryDirectory):
    """Where the sessions of a page run: it has the files of the repository and the queries of the page, and what the commands write stays in it."""

    def __init__(self, page: str = "") -> None:
        super().__init__()
        for name, query in queries(page).items():
            pathlib.Path(self.name, name).write_text(query, encoding="utf-8")

    def __enter__(self):
        name = super().__enter__()
        for entry in ROOT.iterdir():
            if not entry.name.startswith("."):
                pathlib.Path(name, entry.name).symlink_to(entry)
        return name


def printed(command, folder=ROOT):
    """What a command prints on both outputs, with the program on the path."""
    path = os.pathsep.join([str(PROGRAM.parent), os.environ["PATH"]])
    result = subprocess.run(["bash", "-c", command], cwd=folder, env=os.environ | {"PATH": path, "NO_COLOR": "1"},
                            stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False,
                            timeout=120)  # what goes on until somebody stops it is no session
    return "".join(line.rstrip() + "\n" for line in result.stdout.strip().splitlines())


def comparable(text):
    return MEASURED.sub("<measured>", text).strip()


def rewritten(text):
    def again(match):
        lines = [f"$ {command}\n{printed(command, folder)}" for command, _ in sessions(match.group(0))]
        return "```console\n" + "".join(lines) + "```" if lines else match.group(0)  # output alone, of what cannot run here
    with Folder(text) as folder:
        return BLOCK.sub(again, text)


if __name__ == "__main__":
    if sys.argv[1:2] != ["--rewrite"]:
        raise SystemExit("usage: python3 tools/readme.py --rewrite [FILE...]")
    for file in [pathlib.Path(name).resolve() for name in sys.argv[2:]] or pages_with_sessions():
        text = file.read_text()
        if BLOCK.search(text):
            file.write_text(rewritten(text))
