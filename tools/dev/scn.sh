# usage: ./dev scn [topic] [--rewrite]
# run scenarios; --rewrite: replace the expected output with the actual output for review
topic=() rewrite=false
for argument in "$@"; do
  case $argument in
    --rewrite) rewrite=true ;;
    -*) fail "unknown option '$argument'. Hint: scn accepts --rewrite" ;;
    *) topic=("$argument") ;;
  esac
done
require build test
build "$preset" varpulis
if $rewrite; then
  mapfile -t paths < <("$python" -m tools.suite.discovery "${topic[@]}")
  [ ${#paths[@]} -gt 0 ] || fail "unknown scenario topic '${topic[0]}'. Hint: see tests/scenarios/"
  exec "$(program "$preset")" test --rewrite "${paths[@]}"
fi
suite "$preset" --kinds scenarios "${topic[@]}"
