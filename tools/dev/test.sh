# usage: ./dev test [name]
# run the gate required for every change: lint, fuzzers of changed parsers, release build with the console, and first-tier tests; or run tests of either tier matching the name
exec </dev/null
[[ $# -le 1 && ${1:-} != -* ]] || fail "invalid arguments '$*'. Hint: pass one test name or scenario topic"
. tools/dev/shared/test_tools.sh

if [ $# = 1 ]; then
  require build clients test lint tidy
  all_test_tools
  build "$preset" product test_drivers
  [[ $1 != *console* ]] || ./dev console --build
  ! ls python/tests | sed -n 's/\(.*\)_test\.py$/python_\1/p' | grep -E -- "$1" >/dev/null || { . tools/dev/shared/wheel.sh; build ci product; python_package; }
  suite "$preset" "$1"
  exit
fi

phases=
# phase <name> <limit in CI, in minutes> <shell code>
phase() {
  local start=$SECONDS status=0 limit=()
  [ -z "${CI:-}" ] || limit=(timeout --kill-after 30 "$2m")
  say "== $1"
  "${limit[@]}" bash -euo pipefail -c ". tools/dev/shared/shell.sh; . tools/dev/shared/wheel.sh; $3" || status=$?
  [ $status != 124 ] || fail "phase $1 timed out after $2 minutes"
  [ $status = 0 ] || fail "phase $1 failed"
  phases+=" $1=$((SECONDS - start))"
}

phase packages 15 'require build clients gtest lint'
phase lint 5 './dev lint'
phase parsers 45 '. tools/dev/shared/sanitizers.sh; sanitize_changed_parsers'
# Installing also waits for the network and the disk, so the compiler runs meanwhile. Unlike a background job, a pipeline receives Ctrl-C.
phase product 60 '{ require test tidy wheel node java go; gate_tools_except_helm; console_packages; wheel_tools; frame_libraries; } >&2 |
  { configure ci; "$python" tools/group_conflicts.py build/release; build ci product; }'
# The console's build leaves a core idle, on which Helm can compile.
phase console 10 'helm_tool >&2 | { ./dev console --build && ./dev sbom && build ci test_drivers; }'
phase python 10 python_package
phase tidy 45 './dev tidy'
phase tests 45 "suite ci --tier gate --phases '$phases'"
