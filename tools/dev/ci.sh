# usage: ./dev ci [--full [STAGE...]]
# run the gate as CI does, failing on unexpected skips; --full: also run all second-tier stages (hours), or only the given stages
exec </dev/null
export CI=true
[ $# -gt 0 ] || exec ./dev test
[ "$1" = --full ] || fail "unknown option '$1'. Hint: ci accepts --full"
shift

. tools/dev/shared/stages.sh
chosen=("$@")
for stage in "${chosen[@]}"; do
  [[ " ${stages[*]} " == *" $stage "* ]] || fail "unknown stage '$stage'. Hint: the stages are ${stages[*]}"
done
[ $# -gt 0 ] || chosen=("${stages[@]}")

# A failed stage does not stop the others: a full run takes hours, and should report all that it can.
results=() failed=0
for stage in "${chosen[@]}"; do
  say "== stage $stage"
  start=$SECONDS status=0
  timeout --kill-after 30 90m bash -euo pipefail -c ". tools/dev/shared/shell.sh; . tools/dev/shared/stages.sh; stage_$stage" &
  trap 'kill $!; exit 130' INT TERM  # timeout leaves the terminal's process group
  wait $! || status=$?
  case $status in
    0) outcome=passed ;;
    124) outcome="timed out" failed=1 ;;
    *) outcome=failed failed=1 ;;
  esac
  results+=("stage $stage: $outcome, $(((SECONDS - start + 30) / 60)) min")
done
printf '%s\n' "${results[@]}"
exit $failed
