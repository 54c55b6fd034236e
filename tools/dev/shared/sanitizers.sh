# Tests and fuzzers in the builds with sanitizers. Sourced by commands.
. tools/dev/shared/test_tools.sh

# sanitized_suite <preset> <asan or tsan> [name]: the first tier of the product's tests, or those that match the name.
sanitized_suite() {
  local tier=gate
  [ $# = 2 ] || tier=all
  require build clients test clang
  gate_tools
  build "$1" product test_drivers
  export LLVM_SYMBOLIZER_PATH=/usr/bin/llvm-symbolizer-$clang
  suite "$1" --tier $tier --kinds unit,programs,fuzzers,scenarios,integration --variant "$2" --slowdown 5 "${@:3}"
}

# run_fuzzers <seconds> <program>...: builds only the libraries that they link. With 0 seconds, the mutations are fixed.
run_fuzzers() {
  local seconds=$1
  shift
  require build gtest clang
  build asan "$@"
  suite asan --kinds fuzzers --fuzz-seconds "$seconds" "^($(IFS='|'; echo "$*"))\$"
}

all_fuzzers() { find src apps tests -name '*_fuzzer.cpp' -exec basename {} .cpp \; | sort; }

sanitize_changed_parsers() {
  local fuzzers
  fuzzers=$("$python" -m tools.stages changed-fuzzers)
  [ -n "$fuzzers" ] || { say "no parser has changed since its record in tools/last_passed"; return; }
  say "parsers have changed since the record that ./dev ci --full parsers writes; running $fuzzers"
  run_fuzzers 0 $fuzzers
}
