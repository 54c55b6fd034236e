# usage: ./dev tsan [name]
# run the first-tier tests, or tests matching the name, with the thread sanitizer
exec </dev/null
. tools/dev/shared/sanitizers.sh
sanitized_suite tsan tsan "$@"
