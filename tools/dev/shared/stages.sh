# The stages of `./dev ci --full`; docs/development/testing.md describes them. Each installs and builds what it needs.
. tools/dev/shared/sanitizers.sh
. tools/dev/shared/test_tools.sh

stages=(parsers oracles gate docs slow sigma sql python sensitivity performance asan fuzz tsan sim demo clang cluster faults upgrade containers from_source
  fresh arm windows macos portable workflow)
last_release=$(<tools/last_release)

stage_parsers() { sanitize_changed_parsers; }

stage_oracles() {
  require build gtest
  build ci varpulis_oracle varpulis_trend_oracle varpulis_sim_test
  suite ci --kinds unit,programs '^(oracle|trend_oracle|sim_test)$'
}

stage_gate() { ./dev test; }

stage_docs() { ./dev docs; }

# The plugin for ONNX is removed afterwards: packages made from build/release do not contain it.
stage_slow() {
  require build clients test lint tidy java
  all_test_tools
  onnx_runtime
  peer_engines
  build ci product
  ./dev console --build
  ./dev sbom --updates
  trap 'configure ci -U "VARPULIS_ONNX_*"; rm -f build/release/apps/varpulis/varpulis_onnx.so build/release/maps/varpulis_onnx.so.map' EXIT
  configure ci -U 'VARPULIS_ONNX_*' -DVARPULIS_ONNX_ROOT="$PWD/build/onnx"
  build ci product test_drivers
  . tools/dev/shared/wheel.sh
  python_package
  suite ci --tier slow
}

# SigmaHQ publishes its rules in no package registry, so the caller provides them.
stage_sigma() {
  [ -n "${VARPULIS_SIGMA_RULES:-}" ] || fail "no rules specified. Hint: set VARPULIS_SIGMA_RULES to a checkout of SigmaHQ/sigma"
  require build clients test
  sigma_converter
  cluster_servers
  build ci product
  suite ci --kinds trials '^sigma_.*_trial$'
}

stage_sql() {
  require build clients test
  trino_engine
  sql_engine
  build ci product
  suite ci --kinds trials '^sql_trino_trial$'
  suite ci '^sql_constructs$'
}

stage_python() {
  . tools/dev/shared/wheel.sh
  require services
  ./dev wheel
  ./dev wheel --sdist
  kafka_server
  baseline_system
  "$python" tests/integration/run.py python/tests/installation.py -v
}

stage_sensitivity() {
  require build clients test
  all_test_tools
  build ci product test_drivers
  "$python" -m tools.suite.sensitivity --jobs "$jobs"
}

stage_performance() {
  require build compare
  ./dev bench cliffs --instructions
  ./dev bench --compare "$last_release" --limit 10
}

# As ./dev asan, with line counters.
stage_asan() {
  # A resumed run needs the profiles of the tests that it does not repeat.
  compgen -G "$VARPULIS_PROGRESS/*.json" >/dev/null || rm -rf build/coverage/profiles
  mkdir -p build/coverage/profiles
  # %c keeps the counters in the file, so that a server that a test kills counts too.
  LLVM_PROFILE_FILE=$PWD/build/coverage/profiles/%m%c.profraw sanitized_suite coverage asan
  "$python" -m tools.suite.line_coverage build/coverage --llvm "$clang" --floor 70
}

stage_fuzz() { run_fuzzers 60 $(all_fuzzers); }

stage_tsan() { ./dev tsan; }

stage_sim() { ./dev sim 10000; }

stage_demo() {
  ./dev demo --fast
  require lint
  "$python" tools/group_conflicts.py build/demo
  "$python" tests/integration/demo_test.py build/demo/varpulis
  # The README's commands print the same with this build.
  cp README.md build/demo/
  VARPULIS=$PWD/build/demo/varpulis "$python" tools/readme.py --rewrite build/demo/README.md
  diff README.md build/demo/README.md
}

stage_clang() { ./dev clang; }

# run_trials <name>...
run_trials() {
  local name status=0
  for name in "$@"; do ./dev services "${name}_trial" || status=1; done
  return $status
}

stage_cluster() { run_trials cluster_partition cluster_stream history; }

stage_faults() { run_trials cluster_faults; }

stage_upgrade() { run_trials cluster_upgrade; }

stage_containers() {
  ./dev package
  ./dev package --try
  VARPULIS_PACKAGES_BUILT=1 run_trials image compose chart chart_operations kubernetes
}

stage_from_source() { run_trials from_source; }

# The committed state, as a newcomer on Debian 13 meets it.
stage_fresh() {
  . tools/dev/shared/fresh_root.sh
  root=$(fresh_root trixie)
  trap 'rm -rf --one-file-system "$root"' EXIT
  trust_host_authorities "$root"
  copy_micromamba "$root"
  git clone --quiet --no-hardlinks . "$root/varpulis"
  local command start log=build/roots/readme.log
  for command in demo test; do
    start=$SECONDS
    in_root "$root" env --chdir /varpulis CI=true PIP_CERT=$authorities NODE_EXTRA_CA_CERTS=$authorities SSL_CERT_FILE=$authorities ./dev $command 2>&1 | tee "$log"
    ! grep -E '^\S+:[0-9]+:[0-9]+: warning: .*\[-W' "$log" || fail "the compiler warned during ./dev $command. Hint: see $log"
    say "./dev $command took $(((SECONDS - start + 30) / 60)) min"
  done
}

stage_arm() {
  ./dev arm
  ./dev package --arm
  VARPULIS_CROSS_BUILT=1 ./dev wheel --arm
  run_trials image
}

stage_windows() {
  ./dev windows
  . tools/dev/shared/tidy_back_end.sh
  tidy_back_end windows
  VARPULIS_CROSS_BUILT=1 ./dev package --cross windows
  VARPULIS_CROSS_BUILT=1 ./dev wheel --wine
}

stage_macos() {
  ./dev macos
  . tools/dev/shared/tidy_back_end.sh
  tidy_back_end darwin
  VARPULIS_CROSS_BUILT=1 ./dev package --cross macos-arm64 macos-x86_64
  VARPULIS_CROSS_BUILT=1 ./dev wheel --cross macos-arm64 macos-x86_64
}

stage_portable() { ./dev portable; }

stage_workflow() {
  from_conda build/actionlint actionlint=1.7.12
  build/actionlint/bin/actionlint -shellcheck= .github/workflows/*.yml
}
