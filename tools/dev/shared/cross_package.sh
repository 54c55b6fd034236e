# SBOMs, archives and wheels for Windows and macOS, and the wheel for Linux on ARM. Sourced by commands.
. tools/dev/shared/cross.sh
. tools/dev/shared/wheel.sh

# for_cross_targets <function> [preset...]: builds each preset, or all, with its SBOM and licenses, and calls the function for it.
# With VARPULIS_CROSS_BUILT, the existing builds are used.
for_cross_targets() {
  local action=$1 target
  shift
  [ $# -gt 0 ] || set -- windows macos-arm64 macos-x86_64
  for target in "$@"; do
    [[ $target =~ ^(windows|macos-arm64|macos-x86_64)$ ]] || fail "unknown target '$target'. Hint: use windows, macos-arm64 or macos-x86_64"
  done
  for target in "$@"; do
    [ -n "${VARPULIS_CROSS_BUILT:-}" ] || cross_product "$target"
    ! grep -qs '^VARPULIS_OPTIMIZE:.*=.' "build/$target/CMakeCache.txt" || say "warning: build/$target is a quick build (VARPULIS_OPTIMIZE); do not publish it"
    "$python" tools/release/cross_sbom.py "$target" "build/$target" --cache "$cross_cache" --console build/console \
      --commit "${VARPULIS_COMMIT:-}" --time "${SOURCE_DATE_EPOCH:-0}"
    "$action" "$target"
  done
}

cross_archive() { "$python" tools/release/archive.py "$1" "build/$1" build/package ${SOURCE_DATE_EPOCH:+--time "$SOURCE_DATE_EPOCH"}; }

# cross_wheel <preset>: an abi3 wheel in build/wheel/cross, compiled against conda-forge's Python for that platform.
# The stable ABI of 3.14 also serves later versions, and that interpreter is available for all four platforms.
cross_wheel() {
  local tag platform toolchain=cross/$1
  case $1 in
    arm) tag=linux_aarch64 platform=(linux-aarch64 --no-deps) toolchain=aarch64 ;;
    windows) tag=win_amd64 platform=(win-64) ;;
    macos-arm64) tag=macosx_13_0_arm64 platform=(osx-arm64 --no-deps) ;;
    macos-x86_64) tag=macosx_13_0_x86_64 platform=(osx-64 --no-deps) ;;
  esac
  wheel_tools
  from_conda "build/wheel/python-$1" python=3.14 --platform "${platform[@]}"
  rm -f build/wheel/cross/*-"$tag".whl
  with_wheel_tools "$python" -m build --wheel --no-isolation --skip-dependency-check --outdir build/wheel/cross \
    -Cbuild-dir="build/wheel/$1" -Cwheel.tags="cp314-abi3-$tag" -Ccmake.source-dir=python/cross -Ccmake.toolchain-file="$PWD/cmake/$toolchain.cmake"
  ls build/wheel/cross/*-"$tag".whl
}

arm_wheel() {
  if [ -z "${VARPULIS_CROSS_BUILT:-}" ]; then
    cross_console
    ./dev arm --build
  fi
  rm -f build/wheel/cross/*_aarch64.whl
  cross_wheel arm >/dev/null
  manylinux_wheel build/wheel/cross/*-linux_aarch64.whl build/wheel/cross --sysroot build/sysroot
  rm build/wheel/cross/*-linux_aarch64.whl
  ls build/wheel/cross/*_aarch64.whl
}

# Installs the Windows wheel under Wine, and tests it there. A virtual environment would need CopyFile2, which Wine 8 lacks.
try_windows_wheel() (
  . tools/dev/shared/wine.sh
  start_wine
  # pip makes Python query WMI, which aborts in Wine 8. Without WMI, Python uses another method.
  WINEDLLOVERRIDES+=';wbemprox=d'
  rm -rf build/wheel/wine
  # Pipes, because Python under Wine rejects some other kinds of standard streams.
  : | {
    wine build/wheel/python-windows/python.exe -m pip install --quiet --no-index --ignore-requires-python --disable-pip-version-check \
      --no-warn-script-location --prefix build/wheel/wine build/wheel/cross/*-win_amd64.whl &&
      PYTHONPATH=build/wheel/wine/Lib/site-packages wine build/wheel/python-windows/python.exe python/tests/smoke.py -v
  } 2>&1 | cat
)
