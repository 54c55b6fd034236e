# usage: ./dev arm [--build | --count]
# cross-compile for 64-bit ARM and test under qemu; --build: skip the tests; --count: compare instruction counts of SIMD and scalar code
exec </dev/null
[[ ${1:-} =~ ^(|--build|--count)$ ]] || fail "unknown option '$1'. Hint: arm accepts --build and --count"
[ "$(uname -m)" = x86_64 ] || fail "./dev arm requires an x86-64 host. Hint: on ARM, use ./dev build and ./dev test"
. tools/dev/shared/sysroot.sh
require build arm
make_sysroot
case ${1:-} in
  --build) build arm ;;
  --count)
    build arm vector_work plain_work
    python3 tests/arm/count_instructions.py build/arm "$sysroot"
    ;;
  *)
    build arm all vector_test
    qemu-aarch64 -L "$sysroot" build/arm/tests/arm/vector_test --gtest_brief=1
    ./dev build --release
    suite release --kinds trials arm_trial
    ;;
esac
