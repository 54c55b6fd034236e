# The distribution packages that the project needs, in sets, so that a first look does not wait for compilers it will not
# use. The names hold for Debian 12, Debian 13 and Ubuntu 24.04.

packages_of() {
  case $1 in
    demo) echo g++ cmake ninja-build ccache mold pkg-config libfmt-dev nlohmann-json3-dev libxxhash-dev libre2-dev \
      zlib1g-dev libzstd-dev libyaml-cpp-dev libtomlplusplus-dev ;;
    # The whole program also needs what connects it.
    build) echo "$(packages_of demo)" libboost-dev libssl-dev libsqlite3-dev ;;
    # Clients of other systems, built if they are there (docs/adr/0009-clients-as-loadable-parts.md).
    clients) echo libcurl4-openssl-dev libpq-dev libmariadb-dev libhiredis-dev libnats-dev librdkafka-dev ;;
    # What connectors talk to.
    services) echo python3 redis-server nats-server postgresql mariadb-server-core mariadb-client-core sqlite3 mosquitto mosquitto-clients openssl ;;
    test)
      echo "$(packages_of services)" git curl jq iproute2 libgtest-dev libgmock-dev python3-aiosmtpd python3-websocket python3-yaml prometheus neovim libfaketime
      # A machine has one log daemon: apt would remove the one that is there.
      if ! dpkg-query -W -f '${db:Status-Status} ${Provides}\n' 2>/dev/null | grep -q '^installed .*system-log-daemon'; then echo syslog-ng-core; fi
      packages_of browser ;;
    # It looks at the pages that we write. Ubuntu has no package of it.
    browser) if grep -qs '^ID=debian' /etc/os-release; then echo chromium; fi ;;
    trials) echo iproute2 nftables ;;  # networks between the machines of a cluster, and their faults
    images) echo buildah curl git mosquitto prometheus qemu-user-static "$(packages_of browser)" ;;
    lint) echo git python3 "clang-format-$clang" ;;
    package) echo dpkg-dev file ;;
    release) echo git openssl python3 ;;
    arm) echo g++-aarch64-linux-gnu qemu-user python3 ;;  # its libraries are not installed: sysroot.sh
    go) echo golang-go ca-certificates ;;  # any Go can fetch the one that builds nats-server and etcd
    roots) echo debootstrap util-linux ;;
    bench) echo libbenchmark-dev libsimdjson-dev ;;
    compare) echo git valgrind ;;
    clang) echo "clang-$clang" "lld-$clang" "libclang-rt-$clang-dev" ;;
    tidy) echo git python3 python3-pip "clang-$clang" "clang-tidy-$clang" ;;
    next) echo build-essential libcli11-dev robin-map-dev libmsgpack-cxx-dev ;;  # of work under way
    *) fail "there is no set of packages '$1'" ;;
  esac
}

installed() { [ "$(dpkg-query -W -f '${db:Status-Status}' "$1" 2>/dev/null)" = installed ]; }

# install_missing <set>...: asks dpkg first, so that it costs nothing when all is there.
install_missing() {
  local set package missing=()
  if ! command -v dpkg-query >/dev/null || ! command -v apt-get >/dev/null; then
    say "no apt-get here: going on with what is installed"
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

# A server that tests start and no distribution has, in a folder of its own. Version 8 runs with the Node of Debian 12. Its packages are five hundred,
# so it is only tried where Node is installed.
node_servers() {
  local folder=build/node
  [ -d "$folder/node_modules/oidc-provider" ] && return
  local without="signing in is not tried against a provider of OpenID Connect"
  command -v npm >/dev/null || { say "npm is not here: $without"; return; }
  mkdir -p "$folder"
  say "installing oidc-provider"
  npm install --prefix "$folder" --ignore-scripts --no-audit --no-fund --loglevel error oidc-provider@8.8.1 >&2 && return
  rm -rf "$folder"
  say "npm could not install oidc-provider: $without"
}

# Stands for Amazon's services in tests.
amazon_server() {
  local folder=build/moto
  [ -d "$folder/moto" ] && return
  local without="connectors of type s3 and kinesis are not tried"
  say "installing moto"
  python3 -m pip install --quiet --disable-pip-version-check --root-user-action ignore --target "$folder" 'moto[server]==5.2.1' && return
  rm -rf "$folder"
  say "pip could not install moto: $without"
}

# Helm, Compose and the servers of Kubernetes, which Debian lacks. Without micromamba the trials take those on the PATH, or say that they are skipped.
container_tools() {
  local folder=$PWD/build/kubernetes
  if [ ! -x "$folder/bin/helm" ] && command -v micromamba >/dev/null; then
    say "installing Helm, Compose and Kubernetes"
    micromamba create --yes --quiet --prefix "$folder" --channel conda-forge kubernetes-helm=4.2 docker-compose kubernetes-server=1.34 kubernetes-client=1.34 >&2 ||
      { rm -rf "$folder"; say "micromamba could not install them"; }
  fi
  PATH=$folder/bin:$PATH
}

# What makes up requests by the server's own reference. Where it cannot be had, the test of that says so.
request_maker() {
  local folder=build/schemathesis
  [ -d "$folder/schemathesis" ] && return
  say "installing schemathesis"
  python3 -m pip install --quiet --disable-pip-version-check --root-user-action ignore --target "$folder" schemathesis==4.32.5 && return
  rm -rf "$folder"
  say "pip could not install schemathesis: the interface over HTTP is not tried with requests that it makes up"
}

# The official clients of the Model Context Protocol, in Python and, where Node is installed, in TypeScript.
assistant_clients() {
  local folder=build/mcp
  if [ ! -d "$folder/python/mcp" ]; then
    say "installing a client of the Model Context Protocol in Python"
    python3 -m pip install --quiet --disable-pip-version-check --root-user-action ignore --target "$folder/python" mcp==2.4.0 ||
      { rm -rf "$folder/python"; say "pip could not install mcp: assistants are not tried with it"; }
  fi
  [ ! -d "$folder/node_modules/@modelcontextprotocol/sdk" ] && command -v npm >/dev/null || return 0
  say "installing a client of the Model Context Protocol in TypeScript"
  npm install --prefix "$folder" --ignore-scripts --no-audit --no-fund --loglevel error @modelcontextprotocol/sdk@1.32.3 >&2 ||
    { rm -rf "$folder/node_modules"; say "npm could not install @modelcontextprotocol/sdk: assistants are not tried with it"; }
}

# A broker of Kafka and a client that is not ours, in folders of their own. Only tried where Java and Maven are
# installed.
kafka_server() {
  local folder=build/kafka without="connectors of type kafka are not tried"
  [ -d "$folder/server" ] && [ -d "$folder/python" ] && return
  command -v java >/dev/null && command -v mvn >/dev/null || { say "java or mvn is not here: $without"; return; }
  say "installing a broker of Kafka"
  mkdir -p "$folder"
  mvn --quiet --batch-mode --file tests/integration/kafka/pom.xml dependency:copy-dependencies -DoutputDirectory="$PWD/$folder/server" >&2 &&
    python3 -m pip install --quiet --disable-pip-version-check --root-user-action ignore --target "$folder/python" confluent-kafka==2.16.1 >&2 && return
  rm -rf "$folder"
  say "Maven or pip could not install a broker of Kafka and a client: $without"
}

# What tries the folder editors: a library for tree-sitter, and the packages of the extension for VS Code.
editor_tools() {
  local folder=build/tree-sitter-python modules=editors/vscode/node_modules
  if [ ! -d "$folder/tree_sitter" ]; then
    say "installing tree-sitter"
    python3 -m pip install --quiet --disable-pip-version-check --root-user-action ignore --target "$folder" tree-sitter==0.25.2 || {
      rm -rf "$folder"
      say "pip could not install tree-sitter: its grammar is not tried"
    }
  fi
  [ -d "$modules/typescript" ] && return
  local without="the extension for VS Code is not tried"
  command -v npm >/dev/null || { say "npm is not here: $without"; return; }
  say "installing the packages of the extension for VS Code"
  npm install --prefix editors/vscode --ignore-scripts --no-package-lock --no-audit --no-fund --loglevel error >&2 && return
  rm -rf "$modules"
  say "npm could not install packages: $without"
}

# Other engines that are measured beside ours, in folders of their own, and what feeds them. Only tried where Java and
# Maven are installed.
peer_engines() {
  local folder=build/peers engine without="only our own engine is measured"
  command -v javac >/dev/null && command -v mvn >/dev/null || { say "javac or mvn is not here: $without"; return; }
  for engine in esper siddhi flink; do
    [ ! -d "$folder/$engine" ] || continue
    say "fetching $engine"
    mvn --quiet --batch-mode --file "bench/peers/java/$engine.xml" dependency:copy-dependencies -DoutputDirectory="$PWD/$folder/$engine.new" >&2 &&
      mv "$folder/$engine.new" "$folder/$engine" && continue
    rm -rf "$folder/$engine.new"
    say "Maven could not fetch $engine: $without"
    return
  done
  javac -proc:none -d "$folder/classes" -cp "$folder/esper/*:$folder/siddhi/*:$folder/flink/*" bench/peers/java/*.java bench/peers/queries/*.java ||
    fail "what feeds the other engines does not compile"
}

# What checks Python, in a folder of its own: the distribution's versions are too old or missing.
python_tools() {
  local folder=build/python
  [ -d "$folder/mypy" ] && [ -d "$folder/ruff" ] ||
    python3 -m pip install --quiet --disable-pip-version-check --root-user-action ignore --target "$folder" ruff==0.17.8 mypy==2.5.0 ||
    fail "pip could not install ruff and mypy"
  export PYTHONPATH=$PWD/$folder
}
