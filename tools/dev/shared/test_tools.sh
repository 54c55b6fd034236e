# Servers, clients and checkers that the distribution does not package, each in a directory of build/. Sourced by commands.
# A failed installation is an error: the tests that need the tool would otherwise be skipped.

# install_once <directory> <version> <command>...: runs the command unless that version is installed there completely.
install_once() {
  local directory=$1 version=$2
  shift 2
  [ ! -f "$directory/.installed" ] || [ "$(<"$directory/.installed")" != "$version" ] || return 0
  say "installing $directory"
  rm -rf "$directory"
  mkdir -p "$directory"
  "$@" >&2 </dev/null || fail "could not install $directory ($version). Hint: check that the package registry is reachable"
  echo "$version" >"$directory/.installed"
}

# from_pypi <directory> <requirement>...
from_pypi() {
  install_once "$1" "$(<.python-version) ${*:2}" "$python" -m pip install --quiet --disable-pip-version-check --root-user-action ignore --no-compile --no-warn-conflicts \
    --target "$1" "${@:2}"
}

npm_options=(--ignore-scripts --no-audit --no-fund --loglevel error)

# from_npm <directory> <package>
from_npm() {
  require node
  install_once "$1/node_modules" "$2" npm install --prefix "$1" "${npm_options[@]}" "$2"
}

identity_provider() { from_npm build/node oidc-provider@9.17.0; }

# A mock of Amazon's services.
amazon_server() { from_pypi build/moto 'moto[server]==5.2.7'; }

# Generates requests from the server's OpenAPI document.
api_fuzzer() { from_pypi build/schemathesis schemathesis==4.32.5; }

# The oracle of the differential test.
sql_engine() { from_pypi build/duckdb duckdb==2.0.1; }

# The oracle for Sigma rules. Its pipeline for Windows does not support version 2.
sigma_converter() { from_pypi build/pysigma pysigma==1.5.1 pysigma-backend-sqlite==2.0.0 pysigma-pipeline-sysmon==2.0.0 pysigma-pipeline-windows==2.0.1; }

# The peer of the Sigma benchmark.
sigma_engine() {
  command -v cargo >/dev/null || fail "cargo is not installed. Hint: install Rust 1.100 or later to build rsigma"
  install_once build/rsigma 0.23.0 cargo install --quiet --locked --root build/rsigma --features daachorse-index rsigma@0.23.0
}

# The peer of the benchmark of .evtx files.
event_log_parser() { from_pypi build/evtx evtx==0.14.0; }

# A peer of the benchmarks.
dataframe_engine() { from_pypi build/polars polars==2.2.0; }

# Independent readers and writers of Parquet, Arrow, Avro, Protobuf and Excel workbooks.
format_oracles() { from_pypi build/formats pyarrow==27.0.0 fastavro==1.16.0 protobuf==7.37.1 openpyxl==3.1.5 deltalake==1.8.0; }

# The official clients of the Model Context Protocol.
assistant_clients() {
  from_pypi build/mcp/python mcp==2.4.1
  from_npm build/mcp @modelcontextprotocol/sdk@1.32.3
}

# from_maven <directory> <project file>
from_maven() {
  require java
  install_once "$1" "$(cksum <"$2")" mvn --quiet --batch-mode --file "$2" dependency:copy-dependencies -DoutputDirectory="$PWD/$1"
}

kafka_server() {
  from_maven build/kafka/server tests/integration/kafka/pom.xml
  from_pypi build/kafka/python confluent-kafka==2.16.2
  from_pypi build/kafka/signer aws-msk-iam-sasl-signer-python==1.0.2
}

# Apicurio Registry, and Confluent's serializers.
schema_registry() {
  local artifact=io.apicurio:apicurio-registry-app:2.3.1.Final:tar.gz:all
  require java
  install_once build/registry/server $artifact sh -c \
    'cd "$0" && mvn --quiet --batch-mode dependency:copy -Dartifact="$1" -DoutputDirectory=. && tar -xzf ./*.tar.gz && rm ./*.tar.gz' build/registry/server $artifact
  from_pypi build/registry/python 'confluent-kafka[avro,json,protobuf]==2.16.2'
}

editor_tools() {
  from_pypi build/tree-sitter-python tree-sitter==0.27.0
  require node
  install_once editors/vscode/node_modules "$(cksum <editors/vscode/package.json)" npm install --prefix editors/vscode --no-package-lock "${npm_options[@]}"
}

console_packages() {
  require node
  install_once console/node_modules "$(cksum <console/package-lock.json)" npm ci --prefix console "${npm_options[@]}"
}

python_checkers() { from_pypi build/python ruff==0.17.9 mypy==2.5.0; }

# Markdown is pinned too, because it decides how the pages render.
site_generator() { from_pypi build/mkdocs mkdocs==1.6.1 markdown==3.11.5; }

# nats-server and etcd. They take minutes to compile, so the clones of a user share them, as they share the compiler cache.
cluster_servers() {
  . tools/dev/shared/engines.sh
  local cache=${XDG_CACHE_HOME:-$HOME/.cache}/varpulis/engines-$nats_version-$etcd_version-$engines_go_version
  [ -d build/engines ] || [ ! -d "$cache" ] || { mkdir -p build && cp -r "$cache" build/engines; }
  engines || fail "could not build nats-server and etcd. Hint: check that the Go module proxy is reachable"
  [ -d "$cache" ] || { mkdir -p "${cache%/*}" && cp -r build/engines "$cache.$$" && mv "$cache.$$" "$cache"; }
}

# from_conda <directory> <package>...
from_conda() {
  [ -f "$1/.installed" ] || command -v micromamba >/dev/null || fail "micromamba is not installed, and ${*:2} come from conda-forge. Hint: install micromamba"
  install_once "$1" "${*:2}" sh -c 'rmdir "$0" && micromamba create --yes --quiet --prefix "$PWD/$0" --channel conda-forge "$@"' "$@"
}

# The oracle for MATCH_RECOGNIZE.
trino_engine() { from_maven build/trino/jars tests/integration/trino/pom.xml; }

# Helm, Compose and the servers of Kubernetes.
container_tools() {
  from_conda build/kubernetes kubernetes-helm=4.2 docker-compose kubernetes-server=1.34 kubernetes-client=1.34
  PATH=$PWD/build/kubernetes/bin:$PATH
}

# A version that works with the C++ library of Debian 12.
onnx_runtime() { from_conda build/onnx 'onnxruntime-cpp=1.16.3=*cpu' libstdcxx-ng=12; }

# Debian has no Helm. Compiling it takes minutes, so conda-forge's build is preferred.
helm_tool() {
  if command -v micromamba >/dev/null; then
    from_conda build/helm kubernetes-helm=4.2
  else
    . tools/dev/shared/engines.sh
    install_once build/helm v4.2.4 compile_helm "$PWD/build/helm" v4.2.4
  fi
}

# compile_helm <directory> <version>: without optimization, which saves time.
compile_helm() (
  enter_go "$1" || exit
  GOBIN=$1/bin go install -p "$jobs" -gcflags=all='-N -l -dwarf=false' -ldflags '-s -w' "helm.sh/helm/v4/cmd/helm@$2" >log 2>&1 || { tail -n 15 log; exit 1; }
)

gate_tools_except_helm() {
  python_checkers
  identity_provider
  amazon_server
  format_oracles
  sql_engine
  sigma_converter
  kafka_server
  cluster_servers
}

gate_tools() {
  gate_tools_except_helm
  helm_tool
}

all_test_tools() {
  gate_tools
  api_fuzzer
  schema_registry
  assistant_clients
  editor_tools
}
