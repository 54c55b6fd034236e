# usage: ./dev sim [N | --seed S | --fleet]
# simulate a cluster with faults for 10,000 seeds, or N; --seed: that one, with its trace; --fleet: figures of 1,000 workers and a million programs
case ${1:-} in
  --seed) options=("--seed=${2:?./dev sim --seed needs a number}" --seeds=1 --trace) ;;
  *) options=("--seeds=${1:-10000}") ;;
esac
require build test
if [ "${1:-}" = --fleet ]; then
  build "$preset" varpulis_fleet
  exec "$(directory "$preset")/src/sim/varpulis_fleet"
fi
build "$preset" varpulis_sim_test
exec "$(directory "$preset")/src/sim/varpulis_sim_test" --gtest_filter=Chaos.violates_nothing "${options[@]}"
