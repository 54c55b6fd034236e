"""Words and constructs that must not stand in the code, each with the reason and the remedy.

Comments and string literals are blanked before the C++ rules run, so only code counts.
"""
import re
from collections.abc import Iterator, Sequence

OUTSIDE = ("apps/", "src/os/", "src/api_client/", "src/net/", "src/connect/")  # the rim: here the world comes in

# (what, pattern, folders where it is allowed, remedy)
MUTEX = ("std::mutex", re.compile(r"\bstd::(?:mutex|lock_guard)\b"), ("src/base/mutex.h", "src/os/baseline/symbols.cpp"),
         "use Mutex and MutexLock of base/mutex.h, and mark the fields VARPULIS_GUARDED_BY")
RULES = [
    ("wall clock", re.compile(r"\b(?:system_clock|steady_clock|high_resolution_clock|utc_clock)::now\b|"
                              r"\b(?:clock_gettime|gettimeofday|localtime|localtime_r|gmtime)\s*\(|"
                              r"\bstd::time\s*\(|(?:[=(,;{]|\breturn)\s*(?:::)?time\s*\(\s*(?:nullptr|NULL|0\s*\)|&)"),
     OUTSIDE, "take a Clock& through the constructor"),
    ("randomness", re.compile(r"(?<![\w.>])(?:std::)?s?rand\s*\(|\brandom_device\b|\bgetrandom\s*\(|\bmt19937(?:_64)?\s*\w*\s*;"),
     OUTSIDE, "take a Rng& through the constructor"),
    ("environment", re.compile(r"\b(?:secure_)?getenv\s*\("), OUTSIDE, "pass the setting in from apps/"),
    ("sleep", re.compile(r"\bsleep_(?:for|until)\b|\bu?sleep\s*\("),
     (*OUTSIDE, "src/journal/system_disk.cpp"),  # polls for the lock of a process that was killed
     "wait for the event itself"),
    ("throw", re.compile(r"(?<![\w.])throw\b"), ("src/net/", "src/connect/", "src/base/out_of_memory.cpp"), "return a Result"),
    ("std::regex", re.compile(r"\bstd::regex\b|#\s*include\s*<regex>"), (), "use RE2"),
    ("std::any", re.compile(r"\bstd::any\b(?!_)|#\s*include\s*<any>"), (), "use a variant"),
    ("braced aggregate in co_await", re.compile(r"\bco_await\b[^;{}]*\{|\bco_await\b[^;]*\[\s*="), (),
     "g++ 12 destroys it twice: name it first"),
    ("chain of dynamic_cast", re.compile(r"\bdynamic_cast\b(?:[^\n]*\n){1,6}?[^\n]*\bdynamic_cast\b"), (),
     "add a virtual function, or use a variant"),
    ("using namespace std", re.compile(r"\busing\s+namespace\s+std\b\s*;"), (), "write std::"),
    ("<xxhash.h>", re.compile(r"#\s*include\s*<xxhash\.h>"), ("src/data/xxh3.h",), "include data/xxh3.h, which also compiles at -Og"),
    ("std::shared_mutex", re.compile(r"\bstd::shared_(?:timed_)?mutex\b"), ("src/base/shared_mutex.h",), "use SharedMutex of base/shared_mutex.h"),
    ("thread_local with a destructor", re.compile(r"\bthread_local\s+(?:const\s+)?std::(?:string|vector|function|\w*map|\w+_ptr)\b[^;*=]*[;=]"), (),
     "mingw-w64 frees it before the destructor runs: keep a pointer to an object that the thread owns"),
    ("library function that GCC 12 lacks", re.compile(
        r"\branges::(?:contains\w*|to|fold_\w+|(?:starts|ends)_with|find_last\w*|iota)\b|\.(?:append|prepend|insert|assign)_range\(|"
        r"\bviews::(?:zip\w*|enumerate|chunk\w*|slide|stride|adjacent\w*|pairwise\w*|join_with|cartesian_product|repeat)\b|"
        r"\bstd::(?:from_range|forward_like|bind_back)\b"), (), "the builds for ARM and Windows use that compiler (docs/adr/0073-toolchain.md)"),
    MUTEX,
]
# The server knows programs by id, so that they may run on another machine. Its tests may set up a local worker.
LOCAL_PROGRAM = re.compile(r'\bhosting::(?:Program|Host|LocalWorker)\b|#\s*include\s*"hosting/(?:program|host|local_worker)\.h"')
HEAVY = re.compile(r'#\s*include\s*[<"](iostream|ranges|filesystem|regex|nlohmann/json\.hpp|boost/[^>"]*|simdjson\.h)[>"]')
TODO = re.compile(r"\b(?:TODO(?!\(adr-\d{4}\))|FIXME|XXX|HACK)\b")
MACHINE_PATH = re.compile(r"(?<![\w.~-])/(?:work|root|Users|home/[a-z]+)/")
TEXTS = {".h", ".cpp", ".py", ".sh", ".md", ".cmake", ".in", ".txt", ".scn", ".json", ".vpl"}

# The operating system is reached through src/os (docs/adr/0032-operating-system-layer.md).
PORTABLE = ("src/", "apps/", "clients/", "include/")
# The back ends, and code that only tests and benchmarks run: the simulator's fibers and its fleet benchmark too.
NATIVE = re.compile(r"^src/os/\w+/|_(?:test|bench|fuzzer)\.cpp$|/testing/|^src/sim/timeline\.cpp$|^apps/fleet/")
STANDARD_HEADERS = """
    algorithm any array atomic barrier bit bitset cassert cctype cerrno cfenv cfloat charconv chrono cinttypes climits cmath compare
    complex concepts condition_variable coroutine cstdarg cstddef cstdint cstdio cstdlib cstring ctime deque exception filesystem
    forward_list fstream functional future initializer_list iomanip ios iosfwd iostream istream iterator latch limits list locale map
    memory memory_resource mutex new numbers numeric optional ostream queue random ranges ratio regex semaphore set shared_mutex
    source_location span sstream stack stdexcept stop_token streambuf string string_view system_error thread tuple type_traits
    typeindex typeinfo unordered_map unordered_set utility variant vector version stddef.h stdint.h"""
PROCESSOR_HEADERS = "arm_acle.h arm_neon.h emmintrin.h immintrin.h"
LIBRARY_HEADERS = """
    boost/ curl/ expat.h fmt/ google/ hiredis/ libpq-fe.h librdkafka/ mysql.h nats/ nlohmann/ onnxruntime_c_api.h openssl/ re2/ sqlite3.h toml++/
    varpulis/ xxhash.h yaml.h yaml-cpp/ zlib.h zstd.h zstd_errors.h
    brotli/ flatbuffers/ isa-l/ lz4.h lz4frame.h minizip/ snappy-c.h"""
PORTABLE_HEADERS = frozenset(f"{STANDARD_HEADERS} {PROCESSOR_HEADERS} {LIBRARY_HEADERS}".split())
ANGLE_INCLUDE = re.compile(r"#\s*include\s*<([^/>]+/?)[^>]*>")
# Portable headers leak system functions. Calls into C are written ::name(), so those are checked against the prefixes
# of our libraries; the names that leak most are also rejected without the ::.
SYSTEM_NAME = re.compile(
    r"(?<![\w>)])::(?!sqlite3_|i2d_|d2i_|new\b|delete\b)(?:[a-z_]|[A-Z][a-z]|WSA)\w*(?=\s*\()|"
    r"(?<![\w.>:])(?:sigaction|sigaltstack|(?:set|unset|put)env|mk[sd]temp|mkostemp|fileno|fdopen|popen|realpath|getp?pid|isatty|"
    r"(?:gm|local)time_r|timegm|strptime|clock_gettime|strn?casecmp|strn?dup|strnlen|strsignal|memrchr|memmem|fsync|[gs]etsockopt|"
    r"(?:pthread|posix)_\w+)(?=\s*\()|"
    r"\b(?:(?:pid|mode|off|ssize|socklen)_t|STD\w+_FILENO|SIG[A-Z]{3,4}\d?|__linux__|__GLIBC__|__APPLE__|__MACH__|_WIN(?:32|64)|__MINGW\w+|_MSC_VER)\b|"
    r'\basio::(?:posix|local|signal_set)\b|#\s*include\s*"(?:os/\w+/[^"]*|win(?:dows|sock2)\.h)"')
SYSTEM_PATH = re.compile(r'"/(?:proc|sys)[/"]')

STRINGS_AND_COMMENTS = re.compile(
    r'R"(?P<tag>[^()\\\s]{0,16})\(.*?\)(?P=tag)"|"(?:\\.|[^"\\\n])*"|\'(?:\\.|[^\'\\\n])+\'|//[^\n]*|/\*.*?\*/', re.DOTALL)


def blank(text: str) -> str:
    """The text with literals and comments emptied; line numbers stay, and so do the names of included headers."""
    def emptied(match: re.Match[str]) -> str:
        found = match.group(0)
        if found[0] == "'" and match.start() > 0 and text[match.start() - 1].isalnum():
            return found  # a digit separator, as in 1'000
        start = text.rfind("\n", 0, match.start()) + 1
        if found[0] == '"' and text[start:match.start()].lstrip().startswith("#"):
            return found
        return '""' + "\n" * found.count("\n") if found[0] in "\"R'" else " " + "\n" * found.count("\n")
    return STRINGS_AND_COMMENTS.sub(emptied, text)


def check_rules(path: str, code: str, rules: Sequence[tuple[str, re.Pattern[str], Sequence[str], str]]) -> Iterator[str]:
    for what, pattern, allowed, remedy in rules:
        if path.startswith(tuple(allowed)) or (what == "std::regex" and path.endswith("_test.cpp")):
            continue
        for match in pattern.finditer(code):
            yield f"{path}:{code.count(chr(10), 0, match.start()) + 1}: {what}: {remedy}"


def check_portability(path: str, text: str, code: str) -> Iterator[str]:
    if not path.startswith(PORTABLE) or NATIVE.search(path):
        return
    headers = [match for match in ANGLE_INCLUDE.finditer(code) if match[1] not in PORTABLE_HEADERS]
    for match in [*headers, *SYSTEM_NAME.finditer(code), *SYSTEM_PATH.finditer(text)]:
        line = match.string.count("\n", 0, match.start()) + 1
        yield f"{path}:{line}: {match[0]} is not portable: use src/os, or list a new library in tools/forbidden.py"


def check_text(path, text):
    """Yields the problems of one file; `path` is relative to the root, with slashes."""
    code = blank(text)
    yield from check_rules(path, code, RULES)
    yield from check_portability(path, text, code)
    if path.startswith("src/server/") and not path.endswith("_test.cpp"):
        for match in LOCAL_PROGRAM.finditer(code):
            yield f"{path}:{code.count(chr(10), 0, match.start()) + 1}: a program of this process: ask hosting::Worker by its id"
    lines = code.splitlines()
    if path.endswith(".h"):
        if not any(line.strip() == "#pragma once" for line in lines[:40]):
            yield f"{path}:1: a header begins with #pragma once"
        if path.startswith("src/"):
            for number, line in enumerate(lines, 1):
                found = HEAVY.search(line)
                if found and not (path.endswith("_asio.h") and found.group(1).startswith("boost/")):
                    yield f"{path}:{number}: <{found.group(1)}> costs every includer seconds: keep it in one .cpp"
    for number, line in enumerate(text.splitlines(), 1):
        if TODO.search(line):
            yield f"{path}:{number}: write TODO(adr-NNNN) with a decision that exists, or do it now"


def check_machine_paths(path, text):
    for number, line in enumerate(text.splitlines(), 1):
        if MACHINE_PATH.search(line):
            yield f"{path}:{number}: a path of one machine: the project stands alone"


def check(root):
    for file in [*root.glob("*.md"), *root.glob("dev"), *(root / ".ci").glob("*")]:
        yield from check_machine_paths(file.relative_to(root).as_posix(), file.read_text())
    for folder in ("src", "apps", "bench", "cmake", "docs", "include", "tests", "tools", "examples"):
        for file in sorted((root / folder).rglob("*")):
            if file.suffix in TEXTS:
                yield from check_machine_paths(file.relative_to(root).as_posix(), file.read_text(errors="replace"))
    for folder in ("src", "apps", "bench", "include"):
        for file in sorted((root / folder).rglob("*")):
            if file.suffix in (".h", ".cpp"):
                yield from check_text(file.relative_to(root).as_posix(), file.read_text())
    for file in sorted((root / "clients").rglob("*")):
        if file.suffix in (".h", ".cpp"):
            path, text = file.relative_to(root).as_posix(), file.read_text()
            code = blank(text)
            yield from check_rules(path, code, [MUTEX])
            yield from check_portability(path, text, code)
