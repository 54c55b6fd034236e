# usage: ./dev macos [arm64 | x86_64]
# cross-compile build/macos-*/varpulis for one or both processors, and verify the architecture, the signature and the libraries that it loads
exec </dev/null
[[ $* =~ ^(|arm64|x86_64)$ ]] || fail "invalid arguments '$*'. Hint: macos accepts arm64 or x86_64"
. tools/dev/shared/cross.sh
[ $# = 1 ] || set -- arm64 x86_64
for processor in "$@"; do
  cross_product "macos-$processor"
  "$python" tools/release/binaries.py "macos-$processor" "build/macos-$processor"/{varpulis,varpulis_*.so}
done
