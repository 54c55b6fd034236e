# usage: ./dev package [--arm | --cross [TARGET...] | --try | --test]
# build packages for this distribution in build/package/; --arm: for 64-bit ARM; --cross: for windows, macos-arm64 and macos-x86_64; --try: install the built ones on a fresh system (requires root); --test: build for Debian 12 and 13 and test on fresh systems (requires root, 30 minutes)

. tools/dev/shared/engines.sh

# pack <preset>: what cpack makes of that build, beside packages of other distributions and processors that are there.
pack() {
  local archive new=build/$1/packed
  ! is_debian_12 || "$python" tools/release/binaries.py linux "build/$1"/apps/{varpulis/varpulis{,_*.so},c_api/libvarpulis_c.so.1}
  rm -rf "$new"
  cpack --config "build/$1/CPackConfig.cmake" -G "DEB;TGZ" -B "$new" >"build/$1/cpack.log" 2>&1 || { cat "build/$1/cpack.log" >&2; fail "cpack failed"; }
  mkdir -p build/package
  mv "$new"/*.deb build/package/
  # cpack notes in an archive who made it, and its top folder gets the time of unpacking.
  for archive in "$new"/*.tar.gz; do
    mkdir "$archive.files"
    tar -xpf "$archive" -C "$archive.files"
    (cd "$archive.files" && tar --format=gnu --sort=name --owner=0 --group=0 --numeric-owner ${SOURCE_DATE_EPOCH:+--mtime=@$SOURCE_DATE_EPOCH} -cf - -- *) |
      gzip -n >"build/package/${archive##*/}"
  done
  rm -rf "$new"
}

with_console() {
  if [ -n "${VARPULIS_CONSOLE_BUILT:-}" ]; then ./dev build --release; else ./dev console --build; fi
  [ -f build/console/licenses.txt ] || fail "the packages require the console, which is not built. Hint: run ./dev console --build"
}

make_packages() {
  require build clients package
  engines || fail "could not build nats-server or etcd for the varpulis-cluster package"
  with_console
  pack release
}

make_packages_for_arm() {
  require package arm
  engines arm64 || fail "could not build nats-server or etcd for the ARM varpulis-cluster package"
  with_console
  ./dev arm --build
  pack arm
}

# The same in a fresh system of another distribution. What it compiles is kept for the next time.
make_packages_on() {
  local root cache=$roots/ccache-$1
  root=$(fresh_root "$1")
  say "building the packages on Debian $1"
  trust_host_authorities "$root"
  copy_micromamba "$root"
  mkdir -p "$root/varpulis" "$cache" build/package
  git ls-files -z --cached --others --exclude-standard | tar --null --ignore-failed-read -cf - -T - | tar -xf - -C "$root/varpulis"
  # They need no library, so that one build serves all distributions.
  engines || fail "could not build nats-server or etcd for the varpulis-cluster package"
  install -D -t "$root/varpulis/build/engines" build/engines/{nats-server,etcd}{,.copyright}
  # The console is the same for all, too, so that the fresh system needs no Node.
  ./dev console --build
  cp -r build/console "$root/varpulis/build/"
  mv "$cache" "$root/ccache"
  in_root "$root" bash -c 'cd /varpulis && CCACHE_DIR=/ccache VARPULIS_CONSOLE_BUILT=1 ./dev package' || { mv "$root/ccache" "$cache"; fail "see $root"; }
  mv "$root/ccache" "$cache"
  cp "$root"/varpulis/build/package/* build/package/
  rm -rf "$root"
}

# Installs them on a fresh system, and removes them.
try_packages_on() {
  local root
  root=$(fresh_root "$1")
  say "testing the packages on Debian $1"
  mkdir -p "$root/packages"
  cp build/package/*"deb$2"{_"$(dpkg --print-architecture)".deb,-"$(uname -m)".tar.gz} tests/packages/try{,_cluster}.sh "$root/packages/"
  cp -r --parents .python-version tools/dev/shared "$root/packages/"
  cp -r examples/embedding "$root/packages/"
  trust_host_authorities "$root"
  copy_micromamba "$root"
  python3 -c 'import sqlite3, sys
base = sqlite3.connect(sys.argv[1])
base.execute("CREATE TABLE machines (name TEXT, hall TEXT)")
base.execute("INSERT INTO machines VALUES (\"press\", \"north\")")
base.commit()' "$root/packages/plant.db"
  in_root "$root" /packages/try.sh || fail "the package tests for Debian $2 failed. Hint: inspect the test system in $root"
  rm -rf "$root"
}

# Follows the page about three machines on as many fresh systems.
try_cluster_on() {
  local root machines=()
  say "testing a three-node cluster on Debian $1"
  for _ in 1 2 3; do
    root=$(fresh_root "$1")
    cp build/package/varpulis{,-cluster}_*"deb$2"*.deb "$root/root/"
    machines+=("$root")
  done
  python3 tests/integration/run.py tests/integration/support/bare_machines.py build/release/varpulis "${machines[@]}" || fail "the documented cluster setup failed. Hint: inspect the test systems in ${machines[*]}"
  rm -rf "${machines[@]}"
}

case ${1:-} in
  "") make_packages; ls -l build/package >&2 ;;
  --arm) make_packages_for_arm; ls -l build/package >&2 ;;
  --cross)
    . tools/dev/shared/cross_package.sh
    for_cross_targets cross_archive "${@:2}"
    ls -l build/package >&2
    ;;
  --try)
    . tools/dev/shared/fresh_root.sh
    . /etc/os-release
    try_packages_on "$VERSION_CODENAME" "$VERSION_ID"
    ;;
  --test)
    . tools/dev/shared/fresh_root.sh
    require lint
    here=$(. /etc/os-release && echo "${VERSION_CODENAME:-}")
    rm -rf build/package
    for release in bookworm:12 trixie:13; do
      if [ "${release%:*}" = "$here" ]; then make_packages; else make_packages_on "${release%:*}"; fi
      try_packages_on "${release%:*}" "${release#*:}"
      try_cluster_on "${release%:*}" "${release#*:}"
    done
    tests/embedding/run.sh "$PWD" "$PWD/build/release" --whole
    ls -l build/package >&2
    ;;
  *) fail "unknown option '$1'. Hint: package accepts --arm, --cross, --try and --test" ;;
esac
