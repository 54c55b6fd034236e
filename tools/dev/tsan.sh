# usage: ./dev tsan [name]
# the tests of the first tier, or those that match the name, under the thread sanitizer
exec </dev/null
. tools/dev/shared/test_tools.sh
require build clients test clang
gate_tools
build tsan product test_drivers
sanitized_suite tsan "$@"
