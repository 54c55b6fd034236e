#!/usr/bin/env bash
# Builds examples/embedding in the three ways that a project can get the library, and compares what it prints: from an installed copy,
# by FetchContent and by ExternalProject from a git address.
# usage: run.sh SOURCE_DIR BUILD_DIR [--whole]
# The last two compile the whole library, which takes minutes. Without --whole they are configured, and then given the archive of
# BUILD_DIR as if they had compiled it.
set -euo pipefail
source=$1 build=$2 whole=${3:-}
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
export LDFLAGS=-static-libstdc++  # the loader does not know the runtime of a compiler that ./dev has installed

# quietly <command>...: what it says is of interest only when it fails.
quietly() { "$@" >"$work/log" 2>&1 || { cat "$work/log"; echo "failed: $*"; exit 1; }; }

# expect <program>
expect() {
  "$1" >"$work/output"
  diff "$source/tests/embedding/example_output.jsonl" "$work/output"
}

# against <prefix> <folder>: builds the example with the copy that is installed there.
against() {
  quietly cmake -G Ninja -S "$source/examples/embedding" -B "$2" -DCMAKE_PREFIX_PATH="$1"
  quietly cmake --build "$2"
  expect "$2/embedding"
}

quietly cmake --install "$build" --component development --prefix "$work/prefix"
against "$work/prefix" "$work/installed"
sections=$(readelf --section-headers --wide "$work/prefix/lib/libvarpulis.a" | grep -c '\.debug_info' || true)
[ "$sections" = 0 ] || { echo "there is debug information in the installed libvarpulis.a"; exit 1; }
quietly cc -std=c99 -pedantic -Wall -Werror "$source/examples/embedding/main.c" -I"$work/prefix/include" -L"$work/prefix/lib" -lvarpulis_c -o "$work/c"
LD_LIBRARY_PATH=$work/prefix/lib "$work/c" | diff - <(echo '{"event_type": "Hot", "timestamp": "2026-03-02T09:00:00Z", "celsius": 95}')
if nm -D --defined-only "$work/prefix/lib/libvarpulis_c.so" | grep -iv ' varpulis_'; then echo "libvarpulis_c.so exports these internal symbols"; exit 1; fi
# A larger project asks for the package in more than one place.
mkdir "$work/twice"
cat >"$work/twice/CMakeLists.txt" <<'CMAKE'
cmake_minimum_required(VERSION 3.16)
project(twice LANGUAGES CXX)
find_package(varpulis REQUIRED)
find_package(varpulis REQUIRED)
CMAKE
quietly cmake -G Ninja -S "$work/twice" -B "$work/twice/build" -DCMAKE_PREFIX_PATH="$work/prefix"
echo "find_package: the installed copy works"

# The state of the work tree, as a repository.
mkdir "$work/repository"
git -C "$source" ls-files -z --cached --others --exclude-standard | (cd "$source" && tar --null --ignore-failed-read -cf - -T - 2>/dev/null) |
  tar -xf - -C "$work/repository"
git -C "$work/repository" init -q -b main
git -C "$work/repository" add .
git -C "$work/repository" -c user.name=test -c user.email=test@localhost commit -q -m state
from=(-G Ninja "-DREPOSITORY=file://$work/repository" "-DEXAMPLE=$source/examples/embedding")

quietly cmake "${from[@]}" -S "$source/tests/embedding/fetch_content" -B "$work/fetched" -DCMAKE_BUILD_TYPE=Release
quietly cmake "${from[@]}" -S "$source/tests/embedding/external_project" -B "$work/external"
if [ "$whole" = --whole ]; then
  quietly cmake --build "$work/fetched" --target embedding
  expect "$work/fetched/embedding"
  quietly cmake --build "$work/external"
  expect "$work/external/embedding/embedding"
else
  archive=apps/library/libvarpulis.a
  cp "$build/$archive" "$work/fetched/_deps/varpulis-build/$archive"
  ninja -C "$work/fetched" -t commands -s embedding >"$work/link"
  object=$(grep -o 'CMakeFiles/embedding.dir/[^ ]*\.o' "$work/link" | head -n 1)
  quietly ninja -C "$work/fetched" "$object"
  (cd "$work/fetched" && quietly bash "$work/link")
  expect "$work/fetched/embedding"

  quietly cmake --build "$work/external" --target varpulis-configure
  cp "$build/$archive" "$work/external/varpulis-prefix/src/varpulis-build/$archive"
  quietly cmake --install "$work/external/varpulis-prefix/src/varpulis-build"
  against "$work/external/prefix" "$work/external/embedding"
fi
echo "FetchContent and ExternalProject work"
