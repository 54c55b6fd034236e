import pathlib
import subprocess
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]


class Progress(unittest.TestCase):
    def test_estimates_the_remaining_time_and_keeps_the_compilers_messages(self):
        ninja = ["ninja: Entering directory `build'", "@progress 1 100 0.5 a", "@progress 20 100 60.2 b", "b.cpp:1: warning", "@progress 21 100 61.0 c",
                 "@progress 90 100 270.9 d", "@progress 100 100 300.0 e"]
        done = subprocess.run(["bash", "-euc", ". tools/dev/shared/progress.sh; show_progress"], input="\n".join(ninja) + "\n", cwd=ROOT,
                              capture_output=True, text=True, check=True)
        self.assertEqual([line.strip() for line in done.stdout.splitlines()],
                         ["compiling: 20 %, about 4 min left", "b.cpp:1: warning", "compiling: 90 %, about 30 s left"])
