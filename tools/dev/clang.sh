# usage: ./dev clang [name]
# build with clang, compiling each file and header separately, and run the unit tests and scenarios
exec </dev/null
require build clients test clang
build clang
suite clang --kinds unit,programs,scenarios --slowdown 3 "$@"
