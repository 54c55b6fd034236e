# usage: ./dev arm [--build | --count]
# build for 64-bit ARM and try that under qemu; --build: without trying; --count: instructions of the vector code and of the plain one
exec </dev/null
[[ ${1:-} =~ ^(|--build|--count)$ ]] || fail "arm knows --build and --count, found $1"
[ "$(uname -m)" = x86_64 ] || fail "./dev arm compiles on x86-64 for ARM; on ARM itself all other commands work as they are"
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
