# The distribution packages that the project needs, in sets, so that a first look does not wait for compilers it will not
# use. The names hold for Debian 12, Debian 13 and Ubuntu 24.04. toolchain.sh adds the compilers and interpreters.

# Those that the build entries of the plugins name.
plugin_packages() { sed -n "s/^# packages $1: //p" clients/CMakeLists.txt; }

packages_of() {
  case $1 in
    # The distribution's g++ brings the binary utilities and the headers of the C library.
    demo) echo g++ ninja-build ccache mold pkg-config libfmt-dev nlohmann-json3-dev libxxhash-dev libre2-dev \
      libsnappy-dev liblz4-dev libbrotli-dev libminizip-dev libflatbuffers-dev libisal-dev \
      zlib1g-dev libzstd-dev libexpat1-dev libyaml-cpp-dev libyaml-dev libtomlplusplus-dev ;;
    # The whole program also needs what connects it.
    build) echo "$(packages_of demo)" libboost-dev libssl-dev libsqlite3-dev ;;
    # Clients of other systems, built if they are there (docs/adr/0009-clients-as-loadable-parts.md).
    clients) plugin_packages clients ;;
    # What connectors talk to.
    services) echo "$(plugin_packages services)" mosquitto mosquitto-clients openssl ;;
    gtest) echo libgtest-dev libgmock-dev ;;
    test)
      echo "$(packages_of services)" "$(packages_of gtest)" git curl jq iproute2 \
        prometheus prometheus-alertmanager neovim libevtx-dev libfaketime mount nftables systemd tzdata util-linux
      # A machine has one log daemon: apt would remove the one that is there.
      if ! dpkg-query -W -f '${db:Status-Status} ${Provides}\n' 2>/dev/null | grep -q '^installed .*system-log-daemon'; then echo syslog-ng-core; fi
      packages_of browser ;;
    # It looks at the pages that we write. Ubuntu has no package of it.
    browser) if grep -qs '^ID=debian' /etc/os-release; then echo chromium; fi ;;
    node | java | wheel | docs) ;;
    go) command -v go >/dev/null || echo golang-go ca-certificates ;;  # any Go can fetch the one that builds nats-server and etcd
    trials) echo iproute2 nftables ;;  # networks between the machines of a cluster, and their faults
    images) echo buildah curl git mosquitto prometheus qemu-user-static "$(packages_of browser)" ;;
    lint) echo git "clang-format-$clang" ;;
    screenshots) echo pngquant "$(packages_of browser)" ;;
    package) echo dpkg-dev file ;;
    release) echo git openssl ;;
    arm) echo g++-aarch64-linux-gnu qemu-user ;;  # its libraries are not installed: sysroot.sh
    cross) echo dpkg-dev make perl tcl tzdata unicode-data ;;  # to prepare the sources in cross.sh
    mingw) echo g++-mingw-w64-x86-64-posix clang-22 lld-22 ;;
    wine) echo wine wine64 ;;
    libcxx) echo clang-22 libc++-22-dev libc++abi-22-dev ;;
    roots) echo debootstrap util-linux ;;
    bench) echo libbenchmark-dev libsimdjson-dev ;;
    compare) echo git valgrind ;;
    clang) echo "clang-$clang" "lld-$clang" "libclang-rt-$clang-dev" "llvm-$clang" ;;
    tidy) echo git "clang-$clang" "clang-tidy-$clang" ;;
    next) echo build-essential libcli11-dev robin-map-dev libmsgpack-cxx-dev ;;  # of work under way
    *) fail "unknown package set '$1'" ;;
  esac
}

installed() { [ "$(dpkg-query -W -f '${db:Status-Status}' "$1" 2>/dev/null)" = installed ]; }

# install_missing <set>...: asks dpkg first, so that it costs nothing when all is there.
install_missing() {
  local set package missing=()
  if ! command -v dpkg-query >/dev/null || ! command -v apt-get >/dev/null; then
    say "apt-get not found; continuing with the installed packages"
    return 0
  fi
  for set in "$@"; do
    for package in $(packages_of "$set"); do
      installed "$package" || missing+=("$package")
    done
  done
  [ ${#missing[@]} -gt 0 ] || return 0
  local root=()
  if [ "$(id -u)" != 0 ]; then
    command -v sudo >/dev/null || fail "as root, run: apt-get install --no-install-recommends ${missing[*]}"
    root=(sudo)
  fi
  say "installing ${missing[*]}"
  local log options=()
  # A system that is thrown away need not wait for its disk at each of some ten thousand files.
  [ -z "${CI:-}" ] || options=(-o Dpkg::Options::=--force-unsafe-io)
  log=$(mktemp)
  if ! "${root[@]}" apt-get update -qq >"$log" 2>&1 ||
    ! "${root[@]}" env DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "${options[@]}" "${missing[@]}" \
      </dev/null >>"$log" 2>&1; then
    tail -n 15 "$log" >&2
    rm -f "$log"
    fail "apt-get could not install ${missing[*]}"
  fi
  rm -f "$log"
}

# Other engines that are measured beside ours, in folders of their own, and what feeds them. Only tried where Java and
# Maven are installed.
peer_engines() {
  local folder=build/peers engine without="only our own engine is measured"
  command -v javac >/dev/null && command -v mvn >/dev/null || { say "javac or mvn not found: $without"; return; }
  for engine in esper siddhi flink; do
    [ ! -d "$folder/$engine" ] || continue
    say "fetching $engine"
    mvn --quiet --batch-mode --file "bench/peers/java/$engine.xml" dependency:copy-dependencies -DoutputDirectory="$PWD/$folder/$engine.new" >&2 &&
      mv "$folder/$engine.new" "$folder/$engine" && continue
    rm -rf "$folder/$engine.new"
    say "Maven could not fetch $engine: $without"
    return
  done
  javac --release 25 -proc:none -d "$folder/classes" -cp "$folder/esper/*:$folder/siddhi/*:$folder/flink/*" bench/peers/java/*.java bench/peers/queries/*.java ||
    fail "could not compile the benchmark drivers for the other engines"
}
