"""The file source with several files: backlogs, globs, rotation and limits.   usage: file_glob_test.py PROGRAM"""
import gzip
import json
import pathlib
import shutil

import backlog
from api import Api
from binary_messages import Pipeline
from program import main
from waiting import wait_until
from written_tables import require_readers


class Files(Pipeline):
    def file(self, name: str) -> pathlib.Path:
        path = pathlib.Path(self.folder.name, name)
        path.parent.mkdir(parents=True, exist_ok=True)
        return path

    def append(self, name: str, *ids: int) -> None:
        with self.file(name).open("a") as file:
            file.writelines(f'{{"id": {each}}}\n' for each in ids)

    def follow(self, path: str, begin: str = "start") -> None:
        self.begin(f'connector In = file(path: "{path}", begin: "{begin}")\nstream S = T.from(In) .emit(id: id, file: _topic) .to(Out)')

    def expect(self, count: int) -> None:
        self.assertEqual(sorted(row["id"] for row in self.rows(count)), list(range(count)), self.live.said())

    def hear(self, text: str) -> None:
        self.wait(lambda: text in self.live.said())

    def stop(self) -> None:
        self.assertEqual(self.live.stop(), 0, self.live.said())

    def check_backlog(self, hosts: int, name: str) -> None:
        events, expected = backlog.shop(6000)
        last = events.pop()  # its result tells the output of the second run from that of the first
        for kind in ("Order", "Payment"):
            lines = [json.dumps(each | {"padding": "x" * 2000 * (kind == "Order")}) + "\n" for each in events if each["event_type"] == kind]
            for host in range(hosts):
                self.file(f"{kind}/{host}.log").write_text("".join(lines[host::hosts]))
        rules = (f'connector In = file()\nstream Orders = Order.from(In, path: "Order/{name}")\nstream Absent = Order.from(In, path: "absent")\n'
                 f'stream Payments = Payment.from(In, path: "Payment/{name}")\n' + backlog.rules().partition("\n")[2])
        self.begin(rules)
        self.rows(1)
        self.live.kill()
        with self.file("Payment/0.log").open("a") as file:
            file.write(json.dumps(last) + "\n")
        self.begin(rules)
        self.wait(lambda: any(row["id"] == last["id"] for row in self.read("out.jsonl")))
        self.stop()
        self.assertTrue(backlog.results(self.read("out.jsonl")) == expected, self.live.said())

    def test_backlog_of_named_files(self) -> None:
        self.check_backlog(1, "0.log")

    def test_backlog_of_globs(self) -> None:
        self.check_backlog(5, "*.log")

    def test_begin_applies_only_to_the_first_files(self) -> None:
        self.append("in/a.log", -1)
        self.file("in/z.log").write_bytes(gzip.compress(b'{"id": -2}\n'))
        self.follow("in/**/*.log", "end")
        self.hear("in/z.log is compressed or binary, so it is skipped")
        self.append("in/a.log", 0)
        self.append("in/deep/b.log", 1)
        self.append("in/.hidden.log", -3)
        self.expect(2)
        self.live.kill()
        self.append("in/c.log", 2)
        self.follow("in/**/*.log", "end")
        self.expect(3)
        self.assertEqual({row["file"] for row in self.rows(3)}, {"in/a.log", "in/deep/b.log", "in/c.log"})
        self.assertEqual(self.read("state/dead-letters.jsonl"), [])

    def check_rotation(self, glob: str) -> None:
        self.follow(glob)
        self.hear(f"no file matches {glob} yet")
        self.append("in/a.log", 0)
        self.expect(1)
        self.file("in/a.log").rename(self.file("in/a.log.1"))
        self.append("in/a.log.1", 1)
        self.append("in/a.log", 2)
        self.expect(3)
        self.live.kill()
        self.append("in/a.log", *range(3, 20_000))
        self.file("in/a.log.1").rename(self.file("in/a.log.2"))
        self.file("in/a.log").rename(self.file("in/a.log.1"))
        self.append("in/a.log", 20_000)
        self.follow(glob)
        self.expect(20_001)
        self.assertEqual(self.rows(1)[-1]["id"], 20_000)

    def test_rotation_to_a_matching_name(self) -> None:
        self.check_rotation("in/a.log*")

    def test_rotation_to_another_name(self) -> None:
        self.check_rotation("in/*.log")

    def test_offsets_survive_a_change_to_a_glob_and_a_copied_folder(self) -> None:
        for number, path in enumerate(("in/a.log", "in/*.log", "in/*")):
            self.append("in/a.log", number)
            self.follow(path)
            self.expect(number + 1)
            self.stop()
            shutil.copytree(self.file("in").rename(self.file(f"old{number}")), self.file("in"))

    def test_a_literal_name_with_wildcards(self) -> None:
        self.append("a?.log", 0)
        self.append("ab.log", -1)
        self.follow("a?.log")
        self.expect(1)
        self.stop()
        self.file("a?.log").unlink()
        self.follow("a?.log")
        self.hear("file a?.log does not exist yet")

    def test_each_glob_gives_its_own_type(self) -> None:
        self.append("in/x/a.log", 0)
        self.append("in/b1/c.txt", 1)
        self.begin('connector In = file()\nstream A = T.from(In, path: "./in/**/a.*") .emit(id: id) .to(Out)\n'
                   'stream B = U.from(In, path: "./in//b?/") .emit(id: id) .to(Out)')
        self.assertEqual(sorted((row["event_type"], row["id"]) for row in self.rows(2)), [("A", 0), ("B", 1)])

    def test_a_deleted_file_makes_room_under_the_limit(self) -> None:
        for number in range(1001):
            self.append(f"in/{number}.log", number)
        self.follow("in/*")
        self.hear("in/* exceeds the limit of 1000 files")
        self.assertNotEqual(self.live.process.wait(60), 0)
        self.file("in/1000.log").unlink()
        self.follow("in/*")
        self.expect(1000)
        self.append("in/new.log", 1001)
        self.hear("further files are not read yet")
        with self.file("in/0.log").open("a") as file:
            file.write('{"id": 1000}')
        self.file("in/0.log").unlink()
        self.expect(1002)

    def test_tables_are_read_once(self) -> None:
        require_readers()
        from arrow_tables import pa, pq

        def write(name: str, number: int) -> None:
            pq.write_table(pa.table({"id": [number]}), self.file("new"))
            self.file("new").replace(self.file(name))

        write("in/a", 0)
        self.follow("in/*")
        self.expect(1)
        write("in/a", 0)
        write("in/b", 1)
        self.expect(2)
        self.stop()
        self.file("in/b").rename(self.file("in/c"))
        write("in/d", 2)
        self.follow("in/*")
        self.expect(3)

    def test_a_tenant_stays_in_its_folder_and_keeps_offsets_when_that_moves(self) -> None:
        rules = 'connector In = file(path: "{}")\nconnector Out = file(path: "out.jsonl")\nstream S = T.from(In) .emit(id: id) .to(Out)'
        api = Api(self, "--state-dir", "state")
        api.deploy(rules.format("**/*.log"))
        (folder,) = self.file("state").glob("tenants/*/files")
        self.append("outside/private.log", -1)
        (folder / "link.log").symlink_to(self.file("outside/private.log"))
        (folder / "linked").symlink_to(self.file("outside"))
        self.append(f"{folder}/own.log", 0)
        wait_until(lambda: self.read(f"{folder}/out.jsonl") != [], "a row")
        self.assertEqual([each.name for each in folder.iterdir() if "*" in each.name], [])
        recent = "/api/v1/overview/rules"
        wait_until(lambda: "link.log: the path is a symbolic link" in str(api.call("GET", recent).json), "a note")
        self.assertNotIn("private.log", str(api.call("GET", recent).json))
        api.stop()
        (folder,) = self.file("state").rename(self.file("moved")).glob("tenants/*/files")
        self.append(f"{folder}/own.log", 1)
        Api(self, "--state-dir", "moved")
        wait_until(lambda: len(self.read(f"{folder}/out.jsonl")) > 1, "another row")
        self.assertEqual([row["id"] for row in self.read(f"{folder}/out.jsonl")], [0, 1])

    def test_a_parent_folder_after_a_wildcard(self) -> None:
        self.follow("in/**/../*.log")
        self.hear("has `..` after a wildcard")


if __name__ == "__main__":
    main()
