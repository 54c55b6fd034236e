# usage: ./dev build [target...] [--release | --preset NAME]
# build all or the given targets; --release: build the executable build/release/varpulis and its plugins
targets=()
while [ $# -gt 0 ]; do
  case $1 in
    --release) preset=release ;;
    --preset) preset=${2:?--preset needs a name}; shift ;;
    -*) fail "unknown option '$1'. Hint: build accepts --release and --preset NAME" ;;
    *) targets+=("$1") ;;
  esac
  shift
done
require build
case $preset in
  asan | tsan | clang) require clang ;;
  bench) require bench ;;
esac
[ "$preset" = release ] || require test
# A developer who names targets wants these alone.
[ "$preset" = release ] && [ ${#targets[@]} -gt 0 ] || require clients
[ "$preset" != release ] || [ ${#targets[@]} -gt 0 ] || targets=(product)
build "$preset" "${targets[@]}"

if [ "$preset" = release ] && [ -f "$(program release)" ]; then
  # As in the packages. For a debugger or a profiler there is the program that this is made of.
  strip -o build/release/varpulis "$(program release)"
  ln -sf varpulis build/release/varpulis-lsp  # as `cmake --install` does it
  libraries=$(ldd build/release/varpulis | grep -vE 'linux-vdso|/ld-linux|lib(c|m)\.so' || true)
  [ -z "$libraries" ] || fail "build/release/varpulis must link dynamically only to libc and libm, but also needs:
$libraries"
  for part in build/release/apps/varpulis/varpulis_*.so; do
    [ ! -e "$part" ] || strip --strip-debug -o "build/release/${part##*/}" "$part"
  done
  say "build/release/varpulis: $(($(stat -c %s build/release/varpulis) / 1024)) KB"
fi
