# The steps of a release. Sourced by commands.

# The builds run programs of others, which have no business with it.
password=${VARPULIS_KEY_PASSWORD:-}
unset VARPULIS_KEY_PASSWORD

# sign <key> <file>: prints the signature.
sign() {
  require release
  password=$password openssl pkeyutl -sign -rawin -inkey "$1" -passin env:password -in "$2"
}

# Fails early if this host or this clone cannot produce a release.
check_release_host() {
  [ "$(uname -m)" = x86_64 ] || fail "releases must be built on x86-64, which also cross-compiles for ARM"
  require release
  is_debian_12 || fail "releases for Windows and macOS must be built on Debian 12. Hint: use a debian:12 container"
  command -v micromamba >/dev/null || fail "micromamba is not installed, and the wheels need Python from conda-forge. Hint: install micromamba"
  git diff --quiet HEAD || fail "cannot release with uncommitted changes. Hint: commit or stash them"
}

# export_commit <folder>: the files of HEAD alone, so that nothing that lies about in the clone gets into a release.
export_commit() {
  rm -rf "$1"
  mkdir -p "$1/build"
  git -c tar.umask=022 archive HEAD | tar -xpf - -C "$1"
  # What is known of the commit is noted now: HEAD may move during the build.
  git log -1 --format='%H %ct' >"$1/build/commit"
}

# take_caches <folder>: what takes long and is known by its versions. The libraries for ARM are not among it: a release has those of today.
take_caches() {
  local cached
  for cached in build/engines build/engines-arm64 console/node_modules; do
    [ ! -d "$cached" ] || cp -a "$cached/." "$1/$cached"
  done
}

# export_or_resume <folder>: keeps the export of an interrupted release of the same commit.
export_or_resume() {
  if [ -d "$1/build/steps" ] && [ "$(cut -d' ' -f1 "$1/build/commit")" = "$(git rev-parse HEAD)" ]; then
    say "resuming the release in $1. Hint: to start again, delete that directory"
    return
  fi
  export_commit "$1"
  take_caches "$1"
}

# step <name> <command>...: runs the command, unless it has succeeded in this export.
step() {
  mkdir -p build/steps
  [ ! -e "build/steps/$1" ] || { say "== $1: already built"; return; }
  say "== $1"
  "${@:2}"
  touch "build/steps/$1"
}

# linux_sboms <commit>
linux_sboms() {
  local archive parts
  for archive in build/package/varpulis-[0-9]*.tar.gz; do
    parts=(build/release --engines build/engines)
    [[ $archive != *-aarch64.tar.gz ]] || parts=(build/arm --engines build/engines-arm64 --sysroot build/sysroot)
    python3 tools/release/sbom.py "${parts[0]}" "${archive%.tar.gz}.cdx.json" "${parts[@]:1}" --console build/console --commit "$1" --time "$SOURCE_DATE_EPOCH"
  done
}

# cross_release <commit>: with a cache inside the export, so that the libraries are current and optimized, and their headers have relative paths.
cross_release() (
  unset LDFLAGS CFLAGS VARPULIS_CROSS_BUILT
  CCACHE_DIR=$(ccache --get-config cache_dir)
  export CCACHE_DIR XDG_CACHE_HOME=$PWD/build/cache VARPULIS_COMMIT=$1 VARPULIS_CONSOLE_BUILT=1
  step cross-packages ./dev package --cross
  VARPULIS_CROSS_BUILT=1 step cross-wheels ./dev wheel --cross
)

# finish_release <folder with SHA256SUMS> <key> <URL>: adds the manifests of Homebrew and Scoop, and the signature.
finish_release() {
  python3 tools/release/manifests.py "$3" "$1/SHA256SUMS"
  (cd "$1" && sha256sum varpulis.json varpulis.rb >>SHA256SUMS)
  sign "$2" "$1/SHA256SUMS" >"$1/SHA256SUMS.sig"
}

# make_release <folder of export_commit> <folder for the result>
make_release() (
  result=$PWD/$2
  cd "$1"
  read -r commit SOURCE_DATE_EPOCH <build/commit
  # Nothing of who builds gets in. The build id is a hash of what the linker writes, so that it must not write what is stripped later.
  umask 022
  unset CXX CXXFLAGS CPPFLAGS GZIP TAR_OPTIONS VARPULIS_CONSOLE_BUILT
  # LANG rather than LC_ALL, which is part of ccache's key and which other builds seldom have.
  unset "${!LC_@}" LANGUAGE
  export SOURCE_DATE_EPOCH LANG=C.UTF-8 TZ=UTC LDFLAGS=-Wl,--strip-debug
  step packages ./dev package
  VARPULIS_CONSOLE_BUILT=1 step arm-packages ./dev package --arm
  step sboms linux_sboms "$commit"
  VARPULIS_RELEASE_BUILD=$PWD/build/release step wheel ./dev wheel
  VARPULIS_CROSS_BUILT=1 step arm-wheel ./dev wheel --arm
  step source-archive ./dev wheel --sdist
  cross_release "$commit"
  # Copied, so that an interruption from here on loses nothing.
  rm -rf "$result"
  mkdir -p "$result"
  cp -p build/package/* build/wheel/{dist,cross}/* "$result"
  (cd "$result" && sha256sum -- *) >build/SHA256SUMS
  mv build/SHA256SUMS "$result"
)
