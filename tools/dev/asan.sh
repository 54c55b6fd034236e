# usage: ./dev asan [name]
# run the first-tier tests, or tests matching the name, with the address and undefined behavior sanitizers
exec </dev/null
. tools/dev/shared/sanitizers.sh
sanitized_suite asan asan "$@"
