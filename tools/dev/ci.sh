# usage: ./dev ci [--full | --resume | --stale] [STAGE...]
# run the gate as CI does, failing on unexpected skips; --full: run all second-tier stages (hours), or the given ones; --resume: run only what has not passed since; --stale: list the stages by the lines changed since they passed
exec </dev/null
export CI=true
[ $# -gt 0 ] || exec ./dev test
[[ $1 =~ ^--(full|resume|stale)$ ]] || fail "unknown option '$1'. Hint: ci accepts --full, --resume and --stale"
action=${1#--}
shift

. tools/dev/shared/stages.sh
for stage in "$@"; do
  [[ " ${stages[*]} " == *" $stage "* ]] || fail "unknown stage '$stage'. Hint: the stages are ${stages[*]}"
done
[ $# -gt 0 ] || set -- "${stages[@]}"
require release
exec "$python" -m tools.stages "$action" "$@"
