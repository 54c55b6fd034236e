import pathlib
import tempfile
import unittest

import forbidden

NATIVE = ["#include <unistd.h>", "#include <sys/stat.h>", "#include <windows.h>", "#include <csignal>", "#include <unheard_of>",
          '#include "os/posix/native.h"', "return ::kill(process, 0);", "::unheard_of();", "setenv(name, value, 1);",
          "gmtime_r(&seconds, &parts);", "pid_t child;", "send(SIGHUP);", "#ifdef __linux__", 'read_file("/proc/self/stat");',
          'root + "/sys/fs/cgroup";', "boost::asio::signal_set signals(context);",
          "#include <winsock2.h>", "#include <io.h>", '#include "windows.h"', '#include "os/windows/native.h"', "#ifdef _WIN32", "#if defined(__MINGW32__)",
          "::CreateFileW(name);", "#include <mach/mach.h>", "#include <mach-o/dyld.h>", "#include <CoreFoundation/CoreFoundation.h>",
          '#include "os/darwin/native.h"', "#ifdef __APPLE__"]


def problems(code: str, path: str = "src/data/batch.cpp") -> list[str]:
    return list(forbidden.check_text(path, code))


class Portability(unittest.TestCase):
    def test_rejects_native_code_in_portable_files(self) -> None:
        for path in ["src/data/batch.cpp", "src/os/text_file.cpp", "apps/varpulis/main.cpp"]:
            for code in NATIVE:
                with self.subTest(path=path, code=code):
                    self.assertEqual(len(problems(code, path)), 1)

    def test_accepts_native_code_in_back_ends_and_tests(self) -> None:
        for path in ["src/os/posix/file.cpp", "src/os/windows/file.cpp", "src/data/batch_test.cpp", "bench/load.cpp"]:
            self.assertEqual(problems("\n".join(NATIVE), path), [])

    def test_rejects_what_mingw_implements_incorrectly(self) -> None:
        for code in ["std::shared_mutex guard;", "thread_local std::string text;", "static thread_local std::vector<int> all = {};"]:
            self.assertEqual(len(problems(code)), 1, code)
        self.assertEqual(problems("thread_local std::vector<int>* all = nullptr;"), [])

    def test_accepts_portable_code(self) -> None:
        for code in ["#include <vector>", "#include <openssl/ssl.h>", '#include "os/file.h"', "os::File::open(path);",
                     "::sqlite3_step(statement);", "::SSL_free(ssl);", "::new (place) Value();", "Limits<int>::max();",
                     "// as on SIGTERM", 'route("/system");']:
            with self.subTest(code):
                self.assertEqual(problems(code), [])

    def test_checks_plugins_and_the_public_header(self) -> None:
        for path in ["clients/egress.h", "include/varpulis.h"]:
            with tempfile.TemporaryDirectory() as directory:
                file = pathlib.Path(directory, path)
                file.parent.mkdir()
                file.write_text("#pragma once\n#include <netdb.h>\n")
                [problem] = forbidden.check(pathlib.Path(directory))
                self.assertTrue(problem.startswith(f"{path}:2:"), problem)
