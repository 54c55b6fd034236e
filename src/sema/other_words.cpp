#include "sema/other_words.h"

#include <algorithm>
#include <span>
#include <string>

namespace varpulis::sema {
namespace {

struct Word {
  std::string_view word, help;
};

constexpr std::string_view no_counterpart = "VPL has no built-in equivalent; define your own function with `fn`";

constexpr Word functions[] = {
    {"AND", "write `a and b`"},
    {"NOT", "write `not (...)`"},
    {"OR", "write `a or b`"},
    {"acos", no_counterpart},
    {"array_agg", "write `collect(x)`"},
    {"asin", no_counterpart},
    {"atan", no_counterpart},
    {"average", "write `avg(x)`"},
    {"bin", no_counterpart},
    {"cast", "write `int(x)`, `float(x)` or `str(x)`"},
    {"countif", "write `count_if(condition)`"},
    {"delta", "write `x - prev(x)`"},
    {"greatest", "write `max(a, b)`"},
    {"head", "write `first(x)`"},
    {"includes", "write `contains(a, b)`"},
    {"latest", "write `last(x)`"},
    {"lcase", "write `lower(x)`"},
    {"least", "write `min(a, b)`"},
    {"length", "write `len(x)`"},
    {"like", "write `regex_match(text, \"pattern\")` or `contains(text, \"part\")`"},
    {"list", "write `collect(x)`"},
    {"ln", "write `log(x)` for the natural logarithm"},
    {"log2", "write `log(x) / log(2)`"},
    {"lpad", no_counterpart},
    {"ltrim", "write `trim(x)`, which removes whitespace at both ends"},
    {"match", "write `regex_match(text, \"pattern\")`"},
    {"matches", "write `regex_match(text, \"pattern\")`"},
    {"mean", "write `avg(x)`"},
    {"mid", "write `substring(text, start, end)`"},
    {"mod", "write `a % b`"},
    {"nunique", "write `count_distinct(x)`"},
    {"nvl", "write `coalesce(x, fallback)`"},
    {"power", "write `pow(x, y)`"},
    {"previous", "write `prev(x)`"},
    {"quantile", "write `percentile(x, q)`, with the quantile q from 0 to 1"},
    {"rand", "write `random()`"},
    {"regexp", "write `regex_match(text, \"pattern\")`"},
    {"rpad", no_counterpart},
    {"rtrim", "write `trim(x)`, which removes whitespace at both ends"},
    {"sign", "write `if x > 0 then 1 else if x < 0 then -1 else 0`"},
    {"size", "write `len(x)`"},
    {"sqr", "write `x ** 2`, or `sqrt(x)` for the square root"},
    {"std", "write `stddev(x)`"},
    {"stdev", "write `stddev(x)`"},
    {"strlen", "write `len(x)`"},
    {"sub", no_counterpart},
    {"substr", "write `substring(text, start, end)`"},
    {"sum_if", "write `sum(if condition then x else 0)`"},
    {"sumif", "write `sum(if condition then x else 0)`"},
    {"to_timestamp", no_counterpart},
    {"top", "write `.order_by(x desc) .limit(n)` after `.window(...)` for the top n rows of each window"},
    {"ucase", "write `upper(x)`"},
    {"var", "write `variance(x)`"},
};

constexpr std::string_view as_aggregate = "use aggregate functions in `.aggregate(name: ...)`, after `.window(...)`";

constexpr std::string_view as_throttle =
    "write `.throttle(..., per: key)`, with the minimum interval between rows of the same key";
constexpr std::string_view as_sliding =
    "write `.window(..., sliding: ...)`, with the window size and the slide interval";

constexpr Word operators[] = {
    {"avg", as_aggregate},
    {"batch", "write `.window(...)`, with the event count or duration of a batch"},
    {"count", as_aggregate},
    {"debounce", as_throttle},
    {"dedup", "write `.distinct(key, within: ...)`, with the maximum time between duplicates"},
    {"dedupe", "write `.distinct(key, within: ...)`, with the maximum time between duplicates"},
    {"every",
     "write `.throttle(..., per: key)` to pass one event per interval, or `.window(...)` to group the events of each "
     "interval"},
    {"group", "write `.partition_by(key)`"},
    {"group_by", "write `.partition_by(key)`"},
    {"groupby", "write `.partition_by(key)`"},
    {"head", "write `.limit(n)` for the first n rows"},
    {"key_by", "write `.partition_by(key)`"},
    {"keyby", "write `.partition_by(key)`"},
    {"max", as_aggregate},
    {"min", as_aggregate},
    {"notify", "write `.alert(message: \"...\")`"},
    {"output", "write `.emit()`"},
    {"publish", "write `.to(Connector)`"},
    {"rate_limit", as_throttle},
    {"send", "write `.emit()`, or `.to(Connector)`"},
    {"sliding", as_sliding},
    {"sort", "write `.order_by(x desc)`"},
    {"sort_by", "write `.order_by(x desc)`"},
    {"store", "write `.to(Connector)`"},
    {"sum", as_aggregate},
    {"take", "write `.limit(n)` for the first n rows"},
    {"then", "write `A as a -> B as b`"},
    {"followed_by", "write `A as a -> B as b`"},
    {"tumbling", "write `.window(...)`, with the window duration"},
    {"unique", "write `.distinct(key)`"},
};

struct ArgumentWord {
  std::string_view of, word, help;
};

constexpr ArgumentWord arguments[] = {
    {"distinct", "for", "use `within:` to set how long a key is retained"},
    {"limit", "by", "write `per: key`"},
    {"order_by", "by", "write `.order_by(x desc)`"},
    {"throttle", "by", "write `per: key`"},
    {"throttle", "key", "write `per: key`"},
    {"window", "advance", as_sliding},
    {"window", "every", as_sliding},
    {"window", "gap", "write `.window(session: ...)`, with the inactivity gap that ends a session"},
    {"window", "hop", as_sliding},
    {"window", "slide", as_sliding},
    {"window", "step", as_sliding},
};

std::string_view meant(std::span<const Word> words, std::string_view word) {
  const auto found = std::ranges::find(words, word, &Word::word);
  return found == words.end() ? std::string_view() : found->help;
}

}  // namespace

std::string_view function_meant(std::string_view word) { return meant(functions, word); }

/// In any case: `.keyBy`, `.groupBy`.
std::string_view operator_meant(std::string_view word) {
  std::string lower(word);
  for (char& c : lower) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  return meant(operators, lower);
}

std::string_view argument_meant(std::string_view operator_name, std::string_view word) {
  const auto found = std::ranges::find_if(arguments, [&](const ArgumentWord& each) { return each.of == operator_name && each.word == word; });
  return found == std::end(arguments) ? std::string_view() : found->help;
}

}  // namespace varpulis::sema
