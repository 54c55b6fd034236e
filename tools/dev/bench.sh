# usage: ./dev bench [name] [--save] [--compare COMMIT [--limit PERCENT]] [--peers]
# run benchmarks; `live`: benchmark the server and connectors into bench/results/live.md; `kafka`: compare with Flink from Kafka to Kafka; `cluster`: measure a cluster and partitioned pipelines; `sigma CHECKOUT`: compare with rsigma on the SigmaHQ rules; `sql`: compare MATCH_RECOGNIZE with Flink SQL and Trino; `sql-constructs`: compare joins, OVER and other SQL constructs with VPL; `cliffs`: compare rules with ordinary variations of them; `tables`: measure lookups, the memory of rows and inspection; `python`: compare the package with pandas, Polars and DuckDB; `real-data`: measure wide records, Parquet, Nexmark, large state and HTTP batches; `large-state`: only the large state; --save: write results to bench/results/; --compare: compare instruction counts with COMMIT (minutes); --peers: run `real-data`, then compare with Esper, Siddhi and Flink CEP (slow)
real_data() {
  require build test
  . tools/dev/shared/test_tools.sh
  sql_engine
  dataframe_engine
  format_oracles
  [[ " $* " = *" --prepare "* || " $* " = *" --program"[\ =]* ]] || build release varpulis
  "$python" bench/real_data.py --program "$(program release)" "$@"
}

if [ "${1:-}" = real-data ]; then
  shift
  real_data "$@"
  exit
fi

if [ "${1:-}" = large-state ]; then
  shift
  real_data --only state "$@"
  exit
fi

if [ "${1:-}" = --peers ]; then
  shift
  # Options select among the workloads of the JVM engines.
  [ $# -gt 0 ] || real_data
  require build
  peer_engines
  build release engine_turns varpulis
  exec python3 bench/peers/compare.py "$@"
fi

if [ "${1:-}" = live ]; then
  shift
  require build clients bench services
  . tools/dev/shared/test_tools.sh
  kafka_server
  build bench varpulis varpulis_client_kafka kafka_loop
  exec python3 bench/live.py "$@"
fi

if [ "${1:-}" = kafka ]; then
  shift
  require build clients test java
  . tools/dev/shared/test_tools.sh
  kafka_server
  from_maven build/flink-sql/jars bench/sql/flink.xml
  [[ " $* " = *" --program"[\ =]* ]] || build release product
  exec "$python" -m bench.kafka_to_kafka --program "$(program release)" "$@"
fi

if [ "${1:-}" = python ]; then
  shift
  require build
  . tools/dev/shared/wheel.sh
  build release varpulis varpulis_c
  python_package
  PYTHONPATH=build/wheel/site:build/wheel/frames exec "$python" bench/dataframes.py "$@"
fi

if [ "${1:-}" = sigma ]; then
  shift
  [ $# -gt 0 ] || fail "no rules specified. Hint: pass a checkout of SigmaHQ/sigma, or --evtx-only"
  require build
  . tools/dev/shared/test_tools.sh
  event_log_parser
  [[ " $* " = *" --evtx-only "* ]] || sigma_engine
  build release varpulis
  exec "$python" bench/sigma_rules.py --program "$(program release)" --rsigma build/rsigma/bin/rsigma --evtx-package build/evtx "$@"
fi

if [ "${1:-}" = sql ]; then
  shift
  require build test
  . tools/dev/shared/test_tools.sh
  sql_engine
  if [[ " $* " != *" --no-peers "* ]]; then
    require java
    trino_engine
    from_maven build/flink-sql/jars bench/sql/flink.xml
  fi
  [[ " $* " = *" --program"[\ =]* ]] || build release varpulis
  exec "$python" bench/sql_patterns.py --program "$(program release)" "$@"
fi

if [ "${1:-}" = sql-constructs ]; then
  shift
  require build test
  . tools/dev/shared/test_tools.sh
  sql_engine
  [[ " $* " = *" --program"[\ =]* ]] || build release varpulis
  exec "$python" bench/sql_constructs.py --program "$(program release)" "$@"
fi

if [ "${1:-}" = cliffs ]; then
  shift
  [[ " $* " != *" --instructions "* ]] || require compare
  if [[ " $* " != *" --program"[\ =]* ]]; then
    require build
    build release varpulis
  fi
  exec "$python" -m bench.cliffs --program "$(program release)" "$@"
fi

if [ "${1:-}" = tables ]; then
  shift
  require build clients test
  . tools/dev/shared/test_tools.sh
  kafka_server
  [[ " $* " = *" --program"[\ =]* ]] || build release product
  exec "$python" bench/tables.py --program "$(program release)" "$@"
fi

if [ "${1:-}" = cluster ]; then
  require build clients test
  . tools/dev/shared/test_tools.sh
  cluster_servers
  build ci product
  exec "$python" tests/integration/run.py tests/integration/support/cluster_throughput.py "$PWD/$(program ci)"
fi

save=false
baseline=
limit=5
name=
while [ $# -gt 0 ]; do
  case $1 in
    --save) save=true ;;
    --compare) baseline=${2:?--compare needs a commit}; shift ;;
    --limit) limit=${2:?--limit needs a percentage}; shift ;;
    -*) fail "unknown option '$1'. Hint: bench accepts --save, --compare COMMIT and --limit PERCENT" ;;
    *) name=$1 ;;
  esac
  shift
done

if [ -n "$baseline" ]; then
  commit=$(git rev-parse --verify --quiet "$baseline^{commit}") || fail "unknown commit '$baseline'"
  require build bench compare
  before=build/compare/${commit:0:12}
  if [ ! -f "$before/dev" ]; then
    mkdir -p "$before"
    git archive "$commit" | tar -x -C "$before"
  fi
  # The same workloads in both trees.
  cp bench/instructions_bench.cpp bench/epoch_list.h "$before/bench/"
  (cd "$before" && build bench instructions_bench)
  build bench instructions_bench
  exec python3 tools/dev/shared/compare_instructions.py "$before/build/bench" build/bench --name "$name" --limit "$limit"
fi

require build bench
build bench
found=false
# What --compare runs says nothing by itself.
for benchmark in $(find build/bench -type f -name "*${name}*_bench" ! -name instructions_bench -perm -u+x | sort); do
  found=true
  arguments=()
  if $save; then
    mkdir -p bench/results
    out=bench/results/$(basename "$benchmark")-$(git rev-parse --short HEAD).json
    arguments=(--benchmark_out="$out" --benchmark_out_format=json)
  fi
  "$benchmark" --benchmark_counters_tabular=true "${arguments[@]}"
done
$found || fail "unknown benchmark '$name'. Hint: see bench/"
