# clang-tidy for the back ends that do not compile with the headers of Linux. Sourced by commands.
. tools/dev/shared/cross.sh

# tidy_back_end <windows | darwin>: needs cross_toolchain for that platform.
tidy_back_end() {
  local unit=build/tidy_$1.cpp options headers
  require tidy
  if [ "$1" = windows ]; then
    headers=$(x86_64-w64-mingw32-g++-posix -print-file-name=include)/c++
    options=(--target=x86_64-w64-mingw32 -nostdinc++ -isystem "$headers" -isystem "$headers/x86_64-w64-mingw32"
      -D_WIN32_WINNT=0x0A00 -DWIN32_LEAN_AND_MEAN -DNOMINMAX -DNOGDI)
  else
    require libcxx
    options=(--target=arm64-apple-macosx13 -nostdlibinc -isystem "/usr/lib/llvm-22/include/c++/v1"
      -idirafter "$cross_cache/zig/ziglang/lib/libc/include/any-macos-any")
  fi
  (cd src && printf '#include "%s"\n' "os/$1"/*.cpp) >"$unit"
  "clang-tidy-$clang" --quiet --config-file=.clang-tidy --warnings-as-errors='*' --header-filter="/os/$1/" --checks=-bugprone-suspicious-include "$unit" -- \
    -std=c++23 -w -Isrc -include cmake/precompiled.h -isystem "$cross_cache/sources/include" -isystem "$cross_cache/windows/include" "${options[@]}" ||
    fail "clang-tidy has findings in src/os/$1"
}
