# usage: ./dev sim [N | --seed S | --fleet]
# simulate a cluster with faults for 10,000 seeds, or N; --seed: that one, with its trace; --fleet: figures of 1,000 workers and a million programs
filter=Chaos.violates_nothing
case ${1:-} in
  --seed) options=("--seed=${2:?./dev sim --seed needs a number}" --seeds=1 --trace) ;;
  --fleet) filter=Fleet.DISABLED_has_a_million_programs options=(--gtest_also_run_disabled_tests) ;;
  *) options=("--seeds=${1:-10000}") ;;
esac
require build test
build dev varpulis_sim_test
exec build/dev/src/sim/varpulis_sim_test "--gtest_filter=$filter" "${options[@]}"
