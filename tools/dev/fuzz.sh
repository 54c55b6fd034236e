# usage: ./dev fuzz NAME [SECONDS]
# run NAME_fuzzer from its seeds in tests/fuzz/ (default: 60 seconds; 0: the fixed mutations of the gate)
name=${1:?./dev fuzz needs the name of a fuzzer, such as parquet}
. tools/dev/shared/sanitizers.sh
all_fuzzers | grep -xF -- "${name}_fuzzer" >/dev/null || fail "unknown fuzzer '$name'. Hint: see tests/fuzz/"
[[ ${2:-60} =~ ^[0-9]+$ ]] || fail "invalid duration '$2'. Hint: pass a number of seconds"
run_fuzzers "${2:-60}" "${name}_fuzzer"
