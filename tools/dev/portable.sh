# usage: ./dev portable [name]
# run the first-tier tests, or tests matching the name, with libc++ and the portable POSIX back end that macOS uses
exec </dev/null
[[ $# -le 1 && ${1:-} != -* ]] || fail "invalid arguments '$*'. Hint: pass one test name or scenario topic"
. tools/dev/shared/cross.sh
require build clients test
gate_tools
cross_toolchain portable
build portable product test_drivers
tier=gate
[ $# = 0 ] || tier=all
suite portable --tier $tier --kinds unit,programs,scenarios,integration --variant portable --slowdown 3 "$@"
