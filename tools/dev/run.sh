# usage: ./dev run ARGUMENTS...
# build the program and run it with these arguments
require build test
build "$preset" varpulis
exec "$(program "$preset")" "$@"
