// The stream operators, as `varpulis list operators` names them: `.name(` behind the condition of a step is one of these, or a method of a value.
static const char *const operators[] = {
    "aggregate", "alert", "all", "allowed_lateness", "any", "collect", "concurrent", "context", "correlate", "coverage", "delete_when", "distinct", "each", "emit", "enrich", "episode",
    "expire", "extract", "filter", "first", "forecast", "fork", "from", "having", "key", "limit", "log", "longest", "map", "not", "on", "on_error", "on_timeout",
    "order_by", "partition_by", "pattern", "print", "process", "score", "select", "selection", "skip", "stam", "step_within", "stnm", "strict",
    "subsets", "tap", "throttle", "to", "top", "trend_aggregate", "watermark", "where", "window", "within",
};
