"""Files that overlap in time need neither a descriptor each nor much memory."""
import json
import subprocess

from program import Program, main
from row_files import write_rows

FILES, ROWS = 1200, 3
LIMITED = ["sh", "-c", 'ulimit -n 1024 && ulimit -v 1048576 && exec "$@"', "sh"]


class ManyFiles(Program):
    def test_overlapping_files(self):
        for kind in ("avro", "csv"):
            for n in range(FILES):
                write_rows(self.path(f"{kind}/T/{n}.{kind}"), [{"timestamp": 1772442000 + i, "id": i} for i in range(n, FILES * ROWS, FILES)])
            for options in ([], ["--order", "time"]):
                done = subprocess.run([*LIMITED, self.program, "run", "-e", "stream S = T .emit(id: id)", f"{kind}/T", *options],
                                      cwd=self.folder.name, capture_output=True, text=True, check=False)
                self.assertEqual(done.returncode, 0, done.stderr)
                self.assertEqual([json.loads(line)["id"] for line in done.stdout.splitlines()], list(range(FILES * ROWS)))


if __name__ == "__main__":
    main()
