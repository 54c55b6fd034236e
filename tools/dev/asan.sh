# usage: ./dev asan [name]
# run the first-tier tests, or tests matching the name, with the address and undefined behavior sanitizers
exec </dev/null
. tools/dev/shared/test_tools.sh
require build clients test clang
gate_tools
build asan product test_drivers
# The same run measures coverage. %c keeps the counters in the file, so that a server that a test kills counts too.
rm -rf build/asan/profiles
mkdir -p build/asan/profiles
export LLVM_PROFILE_FILE=$PWD/build/asan/profiles/%m%c.profraw
sanitized_suite asan "$@"
[ $# -gt 0 ] || touch build/asan/profiles/complete
