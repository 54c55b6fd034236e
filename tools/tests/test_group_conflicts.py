import group_conflicts

from tools.tests.tree_case import TreeCase

PRIVATE = "namespace app::a {\nnamespace {\nint scale(long n) { return 0; }\n}  // namespace\n}\n"


class Conflicts(TreeCase):
    def found(self, header_namespace, call, order=("first", "second")):
        self.write({"src/a/first.cpp": PRIVATE, "src/b/scale.h": f"namespace {header_namespace} {{\nint scale(int n);\n}}\n",
                    "src/a/second.cpp": f'#include "b/scale.h"\nnamespace app::a {{\nnamespace {{\nint f() {{ return {call}(1); }}\n}}  // namespace\n}}\n',
                    "build/groups/a_0.cpp": "".join(f'#include "a/{name}.cpp"\n' for name in order),
                    "build/compile_commands.json": '[{"file": "build/groups/a_0.cpp"}]'})
        return list(group_conflicts.check(self.root, self.root / "build"))

    def test_a_private_function_that_takes_over_a_call(self):
        self.assertEqual(self.found("app", "scale"),
                         ["src/a/first.cpp: its private 'scale' hides that of src/b/scale.h from src/a/second.cpp. Hint: list first.cpp in APART"])

    def test_a_qualified_call_is_safe(self):
        self.assertEqual(self.found("app::b", "b::scale"), [])

    def test_an_earlier_file_is_safe(self):
        self.assertEqual(self.found("app", "scale", order=("second", "first")), [])
