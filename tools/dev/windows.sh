# usage: ./dev windows [name | --build]
# cross-compile build/windows/varpulis.exe and run all or the matching tests under Wine; --build: skip the tests
exec </dev/null
[[ $# -le 1 && (${1:-} != -* || $1 = --build) ]] || fail "invalid arguments '$*'. Hint: windows accepts --build or one pattern for test names"
[[ -z ${VARPULIS_NATIVE:-} || -x $VARPULIS_NATIVE ]] ||
  fail "VARPULIS_NATIVE is '$VARPULIS_NATIVE', which is not executable. Hint: name a Linux build of varpulis, or unset the variable"
. tools/dev/shared/cross.sh
cross_product windows
[ "${1:-}" != --build ] || exit 0

build windows varpulis_os_test
require test
kafka_server
format_oracles
amazon_server
# The tests compare the results with those of the Linux build.
[ -n "${VARPULIS_NATIVE:-}" ] || ./dev build --release
VARPULIS_NATIVE=$(realpath "${VARPULIS_NATIVE:-$(program release)}")
export VARPULIS_NATIVE
. tools/dev/shared/wine.sh
start_wine
suite windows --wine --strict --slowdown 5 "$@"
