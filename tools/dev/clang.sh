# usage: ./dev clang [name]
# build with the second compiler, every file and header alone, and run the unit tests and scenarios
exec </dev/null
require build clients test clang
build clang
suite clang --kinds unit,programs,scenarios --slowdown 3 "$@"
