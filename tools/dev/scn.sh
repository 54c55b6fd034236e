# usage: ./dev scn [topic] [--rewrite]
# run scenarios; --rewrite: put what came out into the files, for you to review
topic=() rewrite=false
for argument in "$@"; do
  case $argument in
    --rewrite) rewrite=true ;;
    -*) fail "scn knows --rewrite, found $argument" ;;
    *) topic=("$argument") ;;
  esac
done
require build test
build "$preset" varpulis
if $rewrite; then
  mapfile -t paths < <("$python" -m tools.suite.discovery "${topic[@]}")
  [ ${#paths[@]} -gt 0 ] || fail "there is no topic of scenarios '${topic[0]}'"
  exec "$(program "$preset")" test --rewrite "${paths[@]}"
fi
suite "$preset" --kinds scenarios "${topic[@]}"
