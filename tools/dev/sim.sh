# usage: ./dev sim [N | --seed S | --fleet]
# run the cluster fault simulation with N seeds (default: 10,000); --seed: trace one seed; --fleet: measure 1,000 workers with a million pipelines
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
exec "$(directory "$preset")/src/sim/varpulis_sim_test" --gtest_filter='Chaos.violates_nothing:Partitions.*' "${options[@]}"
