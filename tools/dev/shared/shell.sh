# What the commands share: settings, messages, packages and builds. Sourced by ./dev from the root of the clone.

clang=${VARPULIS_CLANG:-22}
jobs=${VARPULIS_JOBS:-$(bash tools/dev/shared/jobs.sh)}
# What build, run, scn and others use. `ci` shares its objects with ./dev test; `dev` recompiles faster and has all assertions.
preset=${VARPULIS_PRESET:-ci}
# `require` fills these two directories (toolchain.sh).
tool_cache=${XDG_CACHE_HOME:-$HOME/.cache}/varpulis/toolchain
[[ $PATH == "$PWD/build/venv/bin:"* ]] || PATH=$PWD/build/venv/bin:$tool_cache/bin:$PATH
python=python3
# Many container images set it. Test tools are installed without bytecode, and each test would compile them again.
unset PYTHONDONTWRITEBYTECODE

say() { printf '%s\n' "$*" >&2; }
fail() { printf 'error: %s\n' "$*" >&2; exit 1; }

# Releases are built there, and its builds also run on older systems (cmake/baseline.cmake).
is_debian_12() { grep -qsx VERSION_CODENAME=bookworm /etc/os-release; }

# require <set>...: installs what is missing from these sets of packages (packages.sh), and the compilers and interpreters for them.
require() {
  . tools/dev/shared/packages.sh
  . tools/dev/shared/toolchain.sh
  install_missing "$@"
  install_missing_tools "$@"
}

# The build directory of a preset.
directory() { if [ "$1" = ci ]; then echo build/release; else echo "build/$1"; fi; }

# configure <preset> [cmake argument...]
configure() {
  local preset=$1 log
  shift
  case $preset in asan | coverage | tsan | clang | tidy) set -- "-DCMAKE_CXX_COMPILER=clang++-$clang" "$@" ;; esac
  mkdir -p "$(directory "$preset")"
  log=$(directory "$preset")/configure.log
  cmake --preset "$preset" "$@" >"$log" 2>&1 || { cat "$log" >&2; fail "cmake --preset $preset failed"; }
}

. tools/dev/shared/progress.sh

# build <preset> [target...]: configures and builds, and shows the progress and the compiler's messages.
build() {
  local preset=$1
  shift
  configure "$preset"
  NINJA_STATUS=$progress_format nice ninja -C "$(directory "$preset")" -j "$jobs" "$@" | show_progress >&2 || fail "the build of preset $preset failed"
}

# The program as a preset builds it.
program() { echo "$(directory "$1")/apps/varpulis/varpulis"; }

# suite <preset> [argument...]: runs tests that `build <preset> product test_drivers` has prepared (tools/suite).
suite() { "$python" -m tools.suite --build "$(directory "$1")" --jobs "$jobs" "${@:2}"; }
