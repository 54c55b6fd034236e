# usage: ./dev tsan [name]
# run the first-tier tests, or tests matching the name, with the thread sanitizer
exec </dev/null
. tools/dev/shared/test_tools.sh
require build clients test clang
gate_tools
build tsan product test_drivers
sanitized_suite tsan "$@"
