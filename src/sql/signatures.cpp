#include "sql/signatures.h"

#include <algorithm>
#include <array>
#include <cctype>

#include <fmt/format.h>

#include "base/edit_distance.h"
#include "sql/codes.h"
#include "sql/dialects.h"

namespace varpulis::sql {
namespace {

constexpr auto function_signatures = std::to_array<Signature>({
    {"COALESCE", "coalesce", "v+"},
    {"IFNULL NVL", "coalesce", "vv"},
    {"NULLIF", "nullif", "cc"},
    {"GREATEST", "greatest", "c+"},
    {"LEAST", "least", "c+"},
    {"IF IFF", "case", "xvV"},
    {"DECODE", "decode", "ccv+"},
    {"TRY", "try", "v"},
    {"ABS", "abs", "v"},
    {"MOD", "%", "xx", Type::number},
    {"ROUND", "round", "xX", Type::number},
    {"TRUNC TRUNCATE", "truncate", "xX", Type::number},
    {"SAFE_DIVIDE DIV0", "", "ff", Type::number},
    {"LOG2", "", "f", Type::number},
    {"CEIL CEILING", "ceil", "x", Type::number},
    {"FLOOR SIGN SQRT EXP LOG10 SIN COS TAN ASIN ACOS ATAN DEGREES RADIANS", "", "x", Type::number},
    {"ATAN2", "atan2", "xx", Type::number},
    {"LN", "log", "x", Type::number},
    {"POWER POW", "pow", "fx", Type::number},
    {"LOWER UPPER", "", "x", Type::string},
    {"TRIM LTRIM RTRIM", "", "xX", Type::string},
    {"CONCAT ||", "concat", "s+", Type::string},
    {"CONCAT_WS", "array_join", "xs+", Type::string},
    {"LEFT RIGHT", "", "xx", Type::string},
    {"LPAD RPAD", "", "sxX", Type::string},
    {"INITCAP", "", "x", Type::string},
    {"SPLIT_INDEX SPLIT_PART", "", "xxx", Type::string},
    {"STR_TO_MAP", "", "xXX"},
    {"JSON_VALUE JSON_EXTRACT_SCALAR", "json_value", "xx", Type::string},
    {"SUBSTRING SUBSTR", "substring", "xxX", Type::string},
    {"REPLACE", "replace", "xxx", Type::string},
    {"REVERSE", "reverse", "x"},
    {"SPLIT", "split", "xx"},
    {"LENGTH CHAR_LENGTH CHARACTER_LENGTH LEN CARDINALITY ARRAY_LENGTH ARRAY_SIZE", "len", "x", Type::integer},
    {"STRPOS INSTR", "strpos", "xx", Type::integer},
    {"STARTS_WITH ENDS_WITH", "", "xx", Type::boolean},
    {"STARTSWITH", "starts_with", "xx", Type::boolean},
    {"ENDSWITH", "ends_with", "xx", Type::boolean},
    {"SIMILAR_TO", "", "xxX", Type::boolean},
    {"LIKE ILIKE", "like", "xxX", Type::boolean},
    {"REGEXP_LIKE REGEXP REGEXP_CONTAINS", "regex_match", "xx", Type::boolean},
    {"REGEXP_REPLACE", "", "xxX", Type::string},
    {"REGEXP_EXTRACT", "regexp_extract", "xxX", Type::string},
    {"ARRAY", "array", "X+"},
    {"ELEMENT_AT SUBSCRIPT", "element_at", "xx"},
    {"ARRAY_JOIN", "array_join", "xx", Type::string},
    {"EXTRACT DATE_PART", "extract", "ul", Type::number},
    {"YEAR QUARTER MONTH WEEK DAY HOUR MINUTE SECOND MILLISECOND DAY_OF_MONTH DAY_OF_WEEK DAY_OF_YEAR", "extract", "l",
     Type::number, "*"},
    {"DAYOFMONTH", "extract", "l", Type::number, "day"},
    {"DAYOFYEAR", "extract", "l", Type::number, "doy"},
    {"WEEKOFYEAR", "extract", "l", Type::number, "week"},
    {"UNIX_TIMESTAMP UNIX_SECONDS", "to_epoch", "t", Type::integer, "second"},
    {"UNIX_MILLIS", "to_epoch", "t", Type::integer, "millisecond"},
    {"UNIX_MICROS", "to_epoch", "t", Type::integer, "microsecond"},
    {"TIMESTAMP_SECONDS", "from_epoch", "x", Type::timestamp, "second"},
    {"TIMESTAMP_MILLIS", "from_epoch", "x", Type::timestamp, "millisecond"},
    {"TIMESTAMP_MICROS", "from_epoch", "x", Type::timestamp, "microsecond"},
    {"TO_TIMESTAMP_LTZ", "", "xx", Type::timestamp},
    {"TO_TIMESTAMP TO_TIMESTAMP_NTZ DATE_PARSE STR_TO_DATE", "to_timestamp", "xx", Type::timestamp},
    {"STRPTIME", "parse_time", "xx", Type::timestamp},
    {"DATE_FORMAT FORMAT_DATETIME", "date_format", "lx", Type::string},
    {"TO_CHAR TO_VARCHAR", "to_char", "lx", Type::string},
    {"STRFTIME", "format_time", "lx", Type::string},
    {"CONVERT_TZ", "", "xxx", Type::timestamp},
    {"TO_UNIXTIME", "extract", "t", Type::number, "epoch"},
    {"FROM_UNIXTIME", "from_unixtime", "x", Type::timestamp},
    {"DATE", "date_trunc", "l", Type::date, "day"},
    {"DATE_TRUNC", "date_trunc", "ut", Type::timestamp},
    {"DATE_ADD TIMESTAMPADD DATEADD", "date_add", "uxt", Type::timestamp},
    {"DATE_DIFF TIMESTAMPDIFF", "date_diff", "utt", Type::integer},
});
constexpr Signature floor_of_time{"FLOOR", "date_trunc", "tu", Type::timestamp};

constexpr auto aggregate_signatures = std::to_array<Signature>({
    {"COUNT", "count", "X", Type::integer},
    {"COUNT_IF COUNTIF", "count_if", "b", Type::integer},
    {"APPROX_DISTINCT APPROX_COUNT_DISTINCT", "sql.count_distinct", "x", Type::integer},
    {"SUM", "sql.sum", "n"},
    {"AVG", "sql.avg", "n"},
    {"MIN", "sql.min", "c"},
    {"MAX", "sql.max", "c"},
    {"BOOL_AND EVERY LOGICAL_AND BOOLAND_AGG", "sql.min", "b", Type::boolean},
    {"BOOL_OR LOGICAL_OR BOOLOR_AGG", "sql.max", "b", Type::boolean},
    {"FIRST_VALUE ANY_VALUE ARBITRARY", "sql.first_value", "v"},
    {"LAST_VALUE", "sql.last_value", "v"},
    {"ARRAY_AGG", "sql.array_agg", "x"},
    {"STDDEV STDDEV_SAMP", "stddev", "f", Type::number},
    {"VARIANCE VAR_SAMP", "variance", "f", Type::number},
    {"STDDEV_POP", "sql.stddev_pop", "f", Type::number},
    {"VAR_POP VARIANCE_POP", "sql.var_pop", "f", Type::number},
    {"MEDIAN", "median", "f", Type::number},
    {"PERCENTILE_CONT PERCENTILE APPROX_PERCENTILE QUANTILE_CONT", "percentile", "fq", Type::number},
    {"REGR_SLOPE", "regr_slope", "ff", Type::number},
    {"REGR_INTERCEPT", "regr_intercept", "ff", Type::number},
    {"MIN_BY", "sql.min_by", "vc"},
    {"MAX_BY", "sql.max_by", "vc"},
    {"LISTAGG STRING_AGG", "sql.array_agg", "sX", Type::string},
});

constexpr auto cast_types = std::to_array<CastType>({
    {"TINYINT", "int", Type::integer, 8},
    {"SMALLINT", "int", Type::integer, 16},
    {"INT INTEGER", "int", Type::integer, 32},
    {"BIGINT INT64", "int", Type::integer, 64},
    {"DOUBLE REAL FLOAT FLOAT64 BINARY_DOUBLE", "double"},
    {"DECIMAL DEC NUMERIC NUMBER", "decimal"},
    {"VARCHAR VARCHAR2 NVARCHAR NVARCHAR2 CHAR CHARACTER STRING TEXT", "varchar", Type::string},
    {"BOOLEAN BOOL", "boolean", Type::boolean},
    {"TIMESTAMP TIMESTAMPTZ TIMESTAMP_LTZ TIMESTAMP_NTZ TIMESTAMP_TZ", "timestamp", Type::timestamp},
    {"DATE", "timestamp", Type::date},
});

struct RejectedFunctions {
  std::string_view names, reason, hint;
};
constexpr auto rejected_functions = std::to_array<RejectedFunctions>({
    {"NOW CURRENT_TIMESTAMP CURRENT_DATE CURRENT_TIME LOCALTIME LOCALTIMESTAMP PROCTIME SYSDATE GETDATE UNIX_TIMESTAMP",
     "is not supported: results must not depend on the clock", "use the time column, or a TIMESTAMP literal"},
    {"RAND RANDOM RAND_INTEGER UUID", "is not supported: results must not depend on chance",
     "read the view from VPL, whose random() and uuid() are seeded"},
    {"PREV NEXT FIRST LAST CLASSIFIER MATCH_NUMBER MATCH_ROWTIME MATCH_PROCTIME MATCH_SEQUENCE_NUMBER MATCH_ROW_NUMBER",
     "is not allowed here", "use it in MEASURES or DEFINE; for a window, use FIRST_VALUE or LAST_VALUE"},
    {"ROW_NUMBER RANK DENSE_RANK", "needs OVER", "add OVER (PARTITION BY key ORDER BY value)"},
    {"CURRENT_WATERMARK", "is not supported", "late rows are counted; in VPL, `.watermark(late_to: ...)` emits them"},
    {"LOG", "is not supported: its base and the order of its arguments differ between dialects",
     "use LN, LOG2, LOG10, or LN(x) / LN(base)"},
    {"DATEDIFF", "is not supported: its result differs between dialects",
     "DATE_DIFF('minute', earlier, later) counts complete units, and DATETIME_DIFF(later, earlier, MINUTE) their "
     "boundaries"},
    {"DAYOFWEEK WEEKDAY", "is not supported: its first day differs between dialects",
     "use DAY_OF_WEEK, which counts from 1 for Monday"},
    {"AT_TIMEZONE", "is not allowed here: a timestamp has no zone of its own",
     "use AT TIME ZONE directly in EXTRACT, HOUR, DATE, DATE_FORMAT or a CAST to VARCHAR; CONVERT_TZ(t, 'UTC', zone) "
     "shifts a time"},
    {"TIMESTAMP_DIFF DATETIME_DIFF", "has invalid arguments", "write TIMESTAMP_DIFF(later, earlier, SECOND)"},
    {"TIMESTAMP_TRUNC DATETIME_TRUNC", "has invalid arguments", "write TIMESTAMP_TRUNC(t, HOUR)"},
    {"TIMESTAMP_ADD TIMESTAMP_SUB DATETIME_ADD DATETIME_SUB DATE_SUB", "has invalid arguments",
     "pass a time and an interval, as in TIMESTAMP_SUB(t, INTERVAL 5 MINUTE)"},
    {"NVL2 ZEROIFNULL PI LOCATE CHARINDEX TO_DATE TIMESTAMP CONVERT_TIMEZONE FORMAT_TIMESTAMP FORMAT_DATE "
     "PARSE_TIMESTAMP PARSE_DATE",
     "has invalid arguments", "see its form in docs/reference/sql-functions.md"},
    {"TO_NUMBER TO_DECIMAL TO_DOUBLE", "is not supported", "write CAST(x AS DOUBLE) or CAST(x AS DECIMAL(p, s))"},
    {"ADD_MONTHS", "is not supported: dialects differ at the end of a month", "write DATE_ADD('month', n, t)"},
    {"REGEXP_SUBSTR", "is not supported", "write REGEXP_EXTRACT(s, pattern)"},
    {"COLLECT COLLECT_LIST", "is not supported", "use ARRAY_AGG"},
    {"PERCENTILE_DISC APPROX_QUANTILES", "is not supported", "write PERCENTILE_CONT(x, 0.95), which interpolates"},
});

template <typename Entry, std::size_t Size>
const Entry* entry_named(const std::array<Entry, Size>& table, std::string_view name) {
  for (const Entry& entry : table) {
    for (std::size_t begin = 0, end = 0; end != std::string_view::npos; begin = end + 1) {
      end = entry.names.find(' ', begin);
      if (entry.names.substr(begin, end - begin) == name) return &entry;
    }
  }
  return nullptr;
}

template <typename Entry, std::size_t Size>
void add_names(const std::array<Entry, Size>& table, std::vector<std::string>& names) {
  for (const Entry& entry : table) {
    for (std::size_t begin = 0, end = 0; end != std::string_view::npos; begin = end + 1) {
      end = entry.names.find(' ', begin);
      names.emplace_back(entry.names.substr(begin, end - begin));
    }
  }
}

std::string unknown_function_hint(std::string_view name) {
  constexpr std::size_t compared_bytes_max = 64;
  std::vector<std::string> names;
  add_names(function_signatures, names);
  add_names(aggregate_signatures, names);
  add_names(rejected_functions, names);
  if (const std::optional<std::string> meant = nearest_name(name.substr(0, compared_bytes_max), names))
    return fmt::format("did you mean `{}`?", *meant);
  return "see docs/reference/sql-functions.md, or compute the value in a VPL stream that reads the view";
}

}  // namespace

char Signature::parameter(std::size_t index) const {
  return static_cast<char>(std::tolower(parameters[std::min(index, parameters.find_last_not_of('+'))]));
}

const Signature* find_function(const Expression& call) {
  if (call.text == "UNIX_TIMESTAMP" && call.operands.empty()) return nullptr;
  return call.text == "FLOOR" && call.operands.size() == 2 ? &floor_of_time
                                                           : entry_named(function_signatures, call.text);
}

const Signature* find_aggregate(std::string_view name) { return entry_named(aggregate_signatures, name); }

// Further words, as in DOUBLE PRECISION, change nothing.
const CastType* find_cast_type(std::string_view name) {
  return entry_named(cast_types, name.substr(0, name.find(' ')));
}

bool check_arguments(const Signature& signature, const Expression& call, Diagnostics& diagnostics) {
  const std::size_t given = call.operands.size(), most = signature.parameters.size();
  const auto least =
      static_cast<std::size_t>(std::ranges::count_if(signature.parameters, [](char c) { return c >= 'a'; }));
  const bool repeats = signature.parameters.ends_with('+');
  if (given < least || (given > most && !repeats)) {
    std::string expected = std::to_string(least);
    if (most > least) expected += " or " + (repeats ? "more" : std::to_string(most));
    diagnostics
        .error(code::invalid, call.at,
               fmt::format("{} takes {} argument{}, found {}", call.text, expected, most == 1 ? "" : "s", given))
        .help = "see docs/reference/sql-functions.md";
    return false;
  }
  const std::size_t unit = signature.parameters.find('u');
  if (unit == std::string_view::npos || call.operands[unit].kind == Expression::Kind::string) return true;
  diagnostics.error(code::invalid, call.operands[unit].at, fmt::format("the unit of {} must be a literal", call.text))
      .help =
      signature.target == "date_diff" ? "write DATE_DIFF('second', earlier, later)" : "write a string such as 'hour'";
  return false;
}

void reject_function(const Expression& call, Diagnostics& diagnostics) {
  if (const RejectedFunctions* const known = entry_named(rejected_functions, call.text)) {
    diagnostics.error(code::unsupported, call.at, fmt::format("{} {}", call.text, known->reason)).help = known->hint;
  } else if (call.text.ends_with(without_over)) {
    diagnostics.error(code::invalid, call.at, fmt::format("{} is only allowed in MEASURES and DEFINE", call.text))
        .help = "add OVER (PARTITION BY key ORDER BY time)";
  } else if (is_aggregate(call)) {
    diagnostics.error(code::invalid, call.at, fmt::format("aggregate {} is not allowed here", call.text)).help =
        "use aggregates in SELECT, HAVING, MEASURES or DEFINE, and do not nest them";
  } else {
    diagnostics.error(code::unknown_name, call.at, fmt::format("unknown function `{}`", call.text)).help =
        unknown_function_hint(call.text);
  }
}

}  // namespace varpulis::sql
