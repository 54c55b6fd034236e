# usage: ./dev services [name]
# test connectors against real servers, including crashes and documented examples, then run the long cluster and container tests; or run only tests matching the name
exec </dev/null
. tools/dev/shared/test_tools.sh
tests=() trials=() failed=0
for file in tests/integration/{*connector*,connectors/*connector*,postgres_cdc}_test.py; do
  test=$(basename "$file" _test.py)
  [[ $test != *${1:-}* ]] || tests+=("$test")
done
for file in tests/integration/*/*_trial.py; do
  trial=$(basename "$file" .py)
  [[ $trial != *${1:-}* || $trial = arm_trial || $trial = windows_* || $trial = sigma_* || $trial = sql_* ]] || trials+=("$trial")  # those have stages of their own
done
[ $((${#tests[@]} + ${#trials[@]})) -gt 0 ] || fail "no connector, cluster or container test matches '$1'"
if [ ${#tests[@]} -gt 0 ]; then
  require build clients test
  kafka_server
  amazon_server
  build "$preset" product
  suite "$preset" "^($(IFS='|'; echo "${tests[*]}"))\$" || failed=1
fi
if [ ${#trials[@]} -gt 0 ]; then
  require build clients test trials
  cluster_servers
  build "$preset" product
  [[ ! ${trials[*]} =~ (compose|chart|chart_operations|kubernetes)_trial ]] || container_tools
  [[ ${trials[*]} != *cluster_upgrade_trial* ]] || require clang
  if [[ ${trials[*]} =~ (image|compose|chart|from_source)_trial ]] && [ "$(id -u)" = 0 ]; then
    require images
    . tools/dev/shared/fresh_root.sh
    base_of bookworm
    # VARPULIS_PACKAGES_BUILT=1 takes those that are in build/package.
    [[ -n ${VARPULIS_PACKAGES_BUILT:-} || ! ${trials[*]} =~ (image|compose|chart)_trial ]] || ./dev package
  fi
  for trial in "${trials[@]}"; do
    say "$trial"
    suite "$preset" --kinds trials "^$trial\$" || failed=1
  done
fi
exit $failed
