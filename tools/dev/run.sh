# usage: ./dev run ARGUMENTS...
# build varpulis and run it with the given arguments
require build test
build "$preset" varpulis
exec "$(program "$preset")" "$@"
