import sleeps

from tools.tests.tree_case import TreeCase


class Sleeps(TreeCase):
    def places(self, path, text):
        self.write({path: text})
        return [int(problem.split(":")[1]) for problem in sleeps.check(self.root)]

    def test_python(self):
        text = "time.sleep(1)\ntime.sleep(1)  # the outage\nwhile a:\n    time.sleep(1)\n    def f():\n        time.sleep(1)\n"
        self.assertEqual(self.places("tests/a/b_test.py", text), [1, 6])

    def test_deadlines(self):
        deadline = "end = time.monotonic() + 5"  # only text
        self.assertEqual(self.places("tests/a/b_test.py", f"{deadline}\n{deadline}  # the outage\nbegun = time.monotonic()\n"), [1])

    def test_cpp(self):
        text = "void f() {\n  while (a) {\n    sleep_for(x);\n  }\n  sleep_for(x);\n  sleep_for(x);  // the outage\n  for (;; sleep_for(x)) {}\n}\n"
        self.assertEqual(self.places("src/a/b_test.cpp", text), [5])
