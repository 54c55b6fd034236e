#include "sql/signatures.h"

#include <algorithm>
#include <array>
#include <cctype>

#include <fmt/format.h>

#include "sql/codes.h"

namespace varpulis::sql {
namespace {

constexpr auto function_signatures = std::to_array<Signature>({
    {"COALESCE", "coalesce", "v+"},
    {"IFNULL NVL", "coalesce", "vv"},
    {"NULLIF", "nullif", "cc"},
    {"GREATEST", "greatest", "c+"},
    {"LEAST", "least", "c+"},
    {"IF IFF", "case", "xvV"},
    {"TRY", "try", "v"},
    {"ABS", "abs", "v"},
    {"MOD", "%", "xx", Type::number},
    {"ROUND", "round", "xX", Type::number},
    {"CEIL CEILING", "ceil", "x", Type::number},
    {"FLOOR SIGN SQRT EXP LOG10 SIN COS TAN ASIN ACOS ATAN DEGREES RADIANS", "", "x", Type::number},
    {"ATAN2", "atan2", "xx", Type::number},
    {"LN", "log", "x", Type::number},
    {"POWER POW", "pow", "fx", Type::number},
    {"LOWER UPPER", "", "x", Type::string},
    {"TRIM LTRIM RTRIM", "", "xX", Type::string},
    {"CONCAT ||", "concat", "x+", Type::string},
    {"SUBSTRING SUBSTR", "substring", "xxX", Type::string},
    {"REPLACE", "replace", "xxx", Type::string},
    {"REVERSE", "reverse", "x"},
    {"SPLIT", "split", "xx"},
    {"LENGTH CHAR_LENGTH CHARACTER_LENGTH CARDINALITY", "len", "x", Type::number},
    {"STRPOS", "strpos", "xx", Type::number},
    {"STARTS_WITH ENDS_WITH", "", "xx", Type::boolean},
    {"LIKE ILIKE", "like", "xxX", Type::boolean},
    {"REGEXP_LIKE", "regex_match", "xx", Type::boolean},
    {"REGEXP_EXTRACT", "regexp_extract", "xxX", Type::string},
    {"ARRAY", "array", "X+"},
    {"ELEMENT_AT SUBSCRIPT", "element_at", "xx"},
    {"ARRAY_JOIN", "array_join", "xx", Type::string},
    {"EXTRACT DATE_PART", "extract", "ut", Type::number},
    {"YEAR QUARTER MONTH WEEK DAY HOUR MINUTE SECOND MILLISECOND DAY_OF_MONTH DAY_OF_WEEK DAY_OF_YEAR", "extract", "t",
     Type::number, "*"},
    {"TO_UNIXTIME", "extract", "t", Type::number, "epoch"},
    {"FROM_UNIXTIME", "from_unixtime", "x", Type::timestamp},
    {"DATE", "date_trunc", "t", Type::timestamp, "day"},
    {"DATE_TRUNC", "date_trunc", "ut", Type::timestamp},
    {"DATE_ADD TIMESTAMPADD", "date_add", "uxt", Type::timestamp},
    {"DATE_DIFF TIMESTAMPDIFF", "date_diff", "utt", Type::number},
});
constexpr Signature floor_of_time{"FLOOR", "date_trunc", "tu", Type::timestamp};

constexpr auto aggregate_signatures = std::to_array<Signature>({
    {"COUNT", "count", "X", Type::number},
    {"COUNT_IF", "count_if", "b", Type::number},
    {"APPROX_DISTINCT APPROX_COUNT_DISTINCT", "sql.count_distinct", "x", Type::number},
    {"SUM", "sql.sum", "n"},
    {"AVG", "sql.avg", "n"},
    {"MIN", "sql.min", "c"},
    {"MAX", "sql.max", "c"},
    {"BOOL_AND EVERY", "sql.min", "b", Type::boolean},
    {"BOOL_OR", "sql.max", "b", Type::boolean},
    {"FIRST_VALUE ANY_VALUE ARBITRARY", "sql.first_value", "v"},
    {"LAST_VALUE", "sql.last_value", "v"},
    {"ARRAY_AGG", "sql.array_agg", "x"},
    {"STDDEV STDDEV_SAMP", "stddev", "f", Type::number},
    {"VARIANCE VAR_SAMP", "variance", "f", Type::number},
    {"MEDIAN", "median", "f", Type::number},
});

constexpr auto cast_types = std::to_array<CastType>({
    {"TINYINT", "int", Type::number, 8},
    {"SMALLINT", "int", Type::number, 16},
    {"INT INTEGER", "int", Type::number, 32},
    {"BIGINT", "int", Type::number, 64},
    {"DOUBLE REAL FLOAT", "double"},
    {"DECIMAL NUMERIC", "decimal"},
    {"VARCHAR CHAR CHARACTER STRING TEXT", "varchar", Type::string},
    {"BOOLEAN BOOL", "boolean", Type::boolean},
    {"TIMESTAMP TIMESTAMPTZ TIMESTAMP_LTZ DATE", "timestamp", Type::timestamp},
});

struct RejectedFunctions {
  std::string_view names, reason, hint;
};
constexpr auto rejected_functions = std::to_array<RejectedFunctions>({
    {"NOW CURRENT_TIMESTAMP CURRENT_DATE CURRENT_TIME LOCALTIME LOCALTIMESTAMP PROCTIME MATCH_PROCTIME UNIX_TIMESTAMP",
     "is not supported: results must not depend on the clock", "use the time column, or a TIMESTAMP literal"},
    {"RAND RANDOM RAND_INTEGER UUID", "is not supported: results must not depend on chance",
     "read the view from VPL, whose random() and uuid() are seeded"},
    {"PREV NEXT FIRST LAST CLASSIFIER MATCH_NUMBER MATCH_ROWTIME", "is not allowed here",
     "use it in MEASURES or DEFINE; for a window, use FIRST_VALUE or LAST_VALUE"},
    {"LISTAGG STRING_AGG", "is not supported", "write ARRAY_JOIN(ARRAY_AGG(x), ',')"},
    {"LOG", "is not supported: its base differs between dialects", "use LN or LOG10"},
    {"DATEDIFF", "is not supported: its result differs between dialects",
     "DATE_DIFF('minute', a, b) counts complete units"},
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

}  // namespace

char Signature::parameter(std::size_t index) const {
  return static_cast<char>(std::tolower(parameters[std::min(index, parameters.find_last_not_of('+'))]));
}

const Signature* find_function(const Expression& call) {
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
        .help = "see the functions in docs/guide/sql.md";
    return false;
  }
  const std::size_t unit = signature.parameters.find('u');
  if (unit == std::string_view::npos || call.operands[unit].kind == Expression::Kind::string) return true;
  diagnostics.error(code::invalid, call.operands[unit].at, fmt::format("the unit of {} must be a literal", call.text))
      .help = "write a string such as 'hour'";
  return false;
}

void reject_function(const Expression& call, Diagnostics& diagnostics) {
  if (const RejectedFunctions* const known = entry_named(rejected_functions, call.text)) {
    diagnostics.error(code::unsupported, call.at, fmt::format("{} {}", call.text, known->reason)).help = known->hint;
  } else if (is_aggregate(call)) {
    diagnostics.error(code::invalid, call.at, fmt::format("aggregate {} is not allowed here", call.text)).help =
        "use aggregates in SELECT and HAVING with a window, or in MEASURES and DEFINE, and do not nest them";
  } else {
    diagnostics.error(code::unknown_name, call.at, fmt::format("unknown function `{}`", call.text)).help =
        "see the functions in docs/guide/sql.md, or compute the value in a VPL stream that reads the view";
  }
}

}  // namespace varpulis::sql
