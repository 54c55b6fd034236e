# Compilers and third-party libraries for the presets windows, macos-* and portable (docs/adr/0050-cross-compilation.md). Sourced by commands.
. tools/dev/shared/test_tools.sh
. tools/dev/shared/apt_apart.sh

# Shared by the clones of a user, like the compiler cache. Remove it to get newer versions.
cross_cache=${XDG_CACHE_HOME:-$HOME/.cache}/varpulis/cross
source_packages=(brotli expat googletest librdkafka libyaml libzstd lz4 openssl re2 snappy sqlite3 yaml-cpp zlib)
header_libraries=(boost flatbuffers fmt nlohmann toml++ xxhash.h)

# cmake/cross/zig.sh.in has the libc++ configuration of this version.
zig_compiler() { from_pypi "$cross_cache/zig" ziglang==0.15.2; }

# unpack_source <apt settings> <package>: the newest version that the mirror serves, with Debian's patches.
unpack_source() {
  local version suite
  while read -r version suite; do
    if (cd apt && apt-get -c "$1" -qq source --only-source --download-only "$2/$suite" >/dev/null); then
      dpkg-source -q --no-copy -x "apt/$2_${version#*:}.dsc" "$2" 2>apt/log || { cat apt/log; return 1; }
      echo "$2 $version" >>versions
      return
    fi
    say "warning: could not download $2 $version from $suite; an older version may lack security fixes"
  done < <(apt-cache -c "$1" madison "$2" | awk '{ sub("/.*", "", $6); print $3, $6 }' | sort -rV | awk '!seen[$2]++')
  return 1
}

# Debian's sources omit generated files.
generate_sources() {
  (cd sqlite3 && make -s -f Makefile.linux-gcc TOP=. BCC=cc sqlite3.c >/dev/null) &&
    perl re2/re2/make_perl_groups.pl >re2/re2/perl_groups.cc &&
    "$python" re2/re2/make_unicode_casefold.py >re2/re2/unicode_casefold.cc &&
    "$python" re2/re2/make_unicode_groups.py >re2/re2/unicode_groups.cc
}

unpack_sources() (
  cd "$cross_cache/sources" || exit
  settings=$(apt_apart "$PWD/apt" "$(dpkg --print-architecture)")
  apt-get indextargets --format 'deb-src $(REPO_URI) $(RELEASE) main' 'Origin: Debian' | sort -u >apt/sources.list
  [ -s apt/sources.list ] || fail "apt has no package lists from Debian. Hint: run apt-get update"
  printf 'Dir::Etc::sourcelist "%s";\nDir::Etc::sourceparts "-";\n' "$PWD/apt/sources.list" >>"$settings"
  apt-get -c "$settings" -qq update || exit
  for package in "${source_packages[@]}"; do unpack_source "$settings" "$package" || exit; done
  # Our OpenSSL has no engines, which this version of librdkafka does not detect.
  sed -i 's/^#define WITH_SSL_ENGINE 1/#define WITH_SSL_ENGINE 0/' librdkafka/src/rdkafka_conf.h
  # /usr/include itself has the headers of Linux.
  mkdir include && ln -s "${header_libraries[@]/#//usr/include/}" include/ && ln -s /usr/share/zoneinfo . && generate_sources && rm -r apt
)

cross_sources() {
  is_debian_12 ||
    fail "the libraries for other platforms are built from the sources of Debian 12. Hint: run this command in a debian:12 container"
  require build cross
  install_once "$cross_cache/sources" "${source_packages[*]} ${header_libraries[*]}" unpack_sources
}

# configure_libraries <preset> <optimization level>
configure_libraries() {
  cmake -G Ninja -S cmake/cross/libraries -B "$cross_cache/$1/build" --toolchain "$PWD/cmake/cross/$1.cmake" -DLEVEL="$2" -DJOBS="$jobs"
}

# compile_libraries <preset> <optimization level>
compile_libraries() {
  local prefix=$cross_cache/$1
  { configure_libraries "$@" && nice ninja -C "$prefix/build" -j "$jobs"; } >"$prefix/log" 2>&1 ||
    { tail -n 30 "$prefix/log"; fail "could not compile the libraries for $1. Hint: see $prefix/log"; }
  rm -r "$prefix/build"
  echo "$2" >"$prefix/level"
}

libraries_version() { cat "$cross_cache/sources/versions" cmake/cross/zig.sh.in cmake/cross/libraries/* | LC_ALL=C sort | cksum; }

# cross_libraries <preset>: builds them unless they are current. A quick build accepts libraries of any optimization level.
cross_libraries() {
  [[ ${VARPULIS_OPTIMIZE:-} =~ ^[012]?$ ]] || fail "invalid VARPULIS_OPTIMIZE '$VARPULIS_OPTIMIZE'. Hint: use 0, 1 or 2, or unset it"
  [ -n "${VARPULIS_OPTIMIZE:-}" ] || grep -qsx 2 "$cross_cache/$1/level" || rm -f "$cross_cache/$1/.installed"
  install_once "$cross_cache/$1" "$(libraries_version)" compile_libraries "$1" "${VARPULIS_OPTIMIZE:-2}"
}

# cross_toolchain <preset>: everything that `build <preset>` needs.
cross_toolchain() {
  cross_sources
  case $1 in
    windows) require mingw ;;
    portable) require libcxx ;;
    *) zig_compiler ;;
  esac
  cross_libraries "$1"
}

# Builds the console in build/console, which needs the Linux executable. With VARPULIS_CONSOLE_BUILT, it is already there.
cross_console() {
  [ -n "${VARPULIS_CONSOLE_BUILT:-}" ] || ./dev console --build
  [ -f build/console/licenses.txt ] || fail "build/console has no console. Hint: run ./dev console --build"
}

# cross_product <preset>: builds the executable and its plugins, and puts stripped copies in build/<preset>.
cross_product() {
  local built=build/$1/apps/varpulis
  cross_toolchain "$1"
  cross_console
  build "$1" product
  if [ "$1" = windows ]; then
    cp -r "$built"/{varpulis.exe,varpulis_*.dll,zoneinfo} build/windows/
    x86_64-w64-mingw32-strip build/windows/{varpulis.exe,varpulis_*.dll}
  else
    cp "$built"/{varpulis,varpulis_*.so} "build/$1/"
  fi
}
