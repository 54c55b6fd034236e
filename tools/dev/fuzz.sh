# usage: ./dev fuzz NAME [SECONDS]
# run NAME_fuzzer on its corpus in tests/fuzz/ (default: 60 seconds)
name=${1:?./dev fuzz needs the name of a fuzzer, such as lexer}
require build test clang
export LLVM_PROFILE_FILE=$PWD/build/fuzz/last.profraw  # the build also counts lines
build asan "${name}_fuzzer"
fuzzer=$(find build/asan -name "${name}_fuzzer" -type f -perm -u+x | head -n 1)
[ -n "$fuzzer" ] || fail "unknown fuzzer '$name'. Hint: see tests/fuzz/"
mkdir -p "build/fuzz/$name"
corpus=("build/fuzz/$name")
[ ! -d "tests/fuzz/$name" ] || corpus+=("tests/fuzz/$name")
exec "$fuzzer" -max_total_time="${2:-60}" -artifact_prefix="build/fuzz/$name-" "${corpus[@]}"
