#include "backtest/parameters.h"

#include <algorithm>

#include "base/digits.h"
#include "base/edit_distance.h"
#include "base/similar_name.h"
#include "data/any_case.h"
#include "data/duration_text.h"
#include "data/key_table.h"
#include "data/text.h"
#include "formats/evt/evt_text.h"
#include "vpl/literals.h"

namespace varpulis::backtest {
namespace {

using codec::trimmed;
using data::Kind;
using data::Value;

// Ranges are counted in billionths, so that 0.1..0.3:0.1 ends with 0.3. Durations are counted in ns.
__extension__ using Fixed = __int128;
constexpr std::size_t decimals_max = 9;
constexpr std::int64_t fixed_one = 1'000'000'000;

Error wrong(std::string message) { return {ErrorCode::invalid_argument, std::move(message)}; }

Error too_many() {
  return {ErrorCode::limit_exceeded, fmt::format("the values produce more than {} combinations. Hint: start with "
                                                 "larger steps, then refine around the best result",
                                                 grouped(combinations_max))};
}

bool is_digits(std::string_view text) {
  return !text.empty() && text.find_first_not_of("0123456789") == std::string_view::npos;
}

std::optional<Fixed> decimal(std::string_view text) {
  const bool is_negative = text.starts_with('-');
  if (is_negative) text.remove_prefix(1);
  const std::size_t point = std::min(text.find('.'), text.size());
  std::string fraction(point < text.size() ? text.substr(point + 1) : "0");
  if (!is_digits(text.substr(0, point)) || !is_digits(fraction) || fraction.size() > decimals_max) return std::nullopt;
  fraction.resize(decimals_max, '0');
  const std::optional<std::int64_t> whole = vpl::integer_value(text.substr(0, point));
  if (!whole) return std::nullopt;
  const Fixed number = Fixed{*whole} * fixed_one + vpl::integer_value(fraction).value_or(0);
  return is_negative ? -number : number;
}

Result<Fixed> amount(std::string_view text, Kind kind) {
  if (kind != Kind::duration) {
    if (const std::optional<Fixed> number = decimal(text)) return *number;
    return wrong(fmt::format("expected a number such as 90 or 0.5 to match the constant's type, got `{}`", text));
  }
  const std::size_t digits = std::min(text.find_first_not_of("0123456789."), text.size());
  const std::optional<Fixed> number = decimal(text.substr(0, digits));
  const std::optional<std::uint64_t> unit = vpl::unit_ns(text.substr(digits));
  if (!number || !unit) {
    return wrong(fmt::format("expected a duration such as 90s or 5m to match the constant's type, got `{}`", text));
  }
  if (*number / fixed_one >= INT64_MAX / *unit)
    return wrong(fmt::format("duration `{}` is out of range. Hint: use less than 292 years", text));
  return *number * *unit / fixed_one;
}

Value value_of(Fixed number, Kind kind) {
  if (kind == Kind::duration) return Value::duration(static_cast<std::uint64_t>(number));
  if (kind == Kind::integer && number % fixed_one == 0) {
    return Value::integer(static_cast<std::int64_t>(number / fixed_one));
  }
  // By way of its text it is the float that a program gets when it says so.
  const Fixed size = number < 0 ? -number : number;
  const std::string text =
      fmt::format("{}.{:09}", static_cast<std::int64_t>(size / fixed_one), static_cast<std::int64_t>(size % fixed_one));
  const double real = vpl::float_value(text).value_or(0);
  return Value::real(number < 0 ? -real : real);
}

Result<void> add_range(std::string_view text, Kind kind, std::vector<Value>& values) {
  const std::size_t dots = text.find("..");
  const std::size_t colon = std::min(text.find(':', dots), text.size());
  std::string_view end = text.substr(dots + 2, colon - dots - 2);
  if (end.starts_with('=')) end.remove_prefix(1);
  VARPULIS_TRY(const Fixed from, amount(trimmed(text.substr(0, dots)), kind));
  VARPULIS_TRY(const Fixed to, amount(trimmed(end), kind));
  if (colon == text.size() && (kind == Kind::duration || (to - from) % fixed_one != 0)) {
    return wrong(
        fmt::format("the range is missing a step. Hint: write `{}:{}`", text, kind == Kind::duration ? "1m" : "0.1"));
  }
  VARPULIS_TRY(const Fixed step, amount(colon == text.size() ? "1" : trimmed(text.substr(colon + 1)), kind));
  if (step <= 0) return wrong("the range step is zero or negative. Hint: use a positive step, as in 70..110:5");
  if (to < from) return wrong("the range ends before it starts. Hint: write the smaller value first");
  if ((to - from) / step + Fixed{values.size()} >= Fixed{combinations_max}) return too_many();
  for (Fixed number = from; number <= to; number += step) values.push_back(value_of(number, kind));
  return {};
}

Result<Value> single_value(std::string_view text, Kind kind) {
  if (kind == Kind::text) {
    const bool is_quoted = text.size() > 1 && text.starts_with('"') && text.ends_with('"');
    return Value::text(is_quoted ? vpl::text_value(text) : std::string(text));
  }
  if (kind == Kind::boolean) {
    if (text == "true" || text == "false") return Value::boolean(text == "true");
    return wrong(fmt::format("expected true or false to match the constant's type, got `{}`", text));
  }
  VARPULIS_TRY(const Fixed number, amount(text, kind));
  return value_of(number, kind);
}

/// The first item of a list; commas in quotes belong to it.
std::string_view first_item(std::string_view list) {
  bool in_quotes = false;
  std::size_t end = 0;
  for (; end < list.size() && (in_quotes || list[end] != ','); ++end) {
    if (list[end] == '"' && (end == 0 || list[end - 1] != '\\')) in_quotes = !in_quotes;
  }
  return list.substr(0, end);
}

Result<std::vector<Value>> values_of(std::string_view list, Kind kind) {
  std::vector<Value> values;
  for (bool goes_on = true; goes_on;) {
    const std::string_view item = first_item(list);
    goes_on = item.size() < list.size();
    list.remove_prefix(std::min(item.size() + 1, list.size()));
    if (trimmed(item).empty())
      return wrong("the list contains an empty value. Hint: add the value or remove the extra comma");
    if (kind != Kind::text && kind != Kind::boolean && item.find("..") != std::string_view::npos) {
      VARPULIS_CHECK(add_range(trimmed(item), kind, values));
      continue;
    }
    VARPULIS_TRY(Value value, single_value(trimmed(item), kind));
    values.push_back(std::move(value));
  }
  data::KeyTable seen(1);
  std::erase_if(values, [&](const Value& value) { return !seen.find_or_add({&value, 1}).added; });
  return values;
}

Error unknown_constant(const std::string& name, const Constants& constants) {
  std::vector<std::string> names;
  names.reserve(constants.all.size());
  for (const Constant& each : constants.all) names.push_back(each.name);
  std::optional<std::string> meant = field_meant(name, names);
  if (!meant) meant = nearest_name(name, names);
  const std::string others = names.empty() ? "" : fmt::format(" (available: {})", fmt::join(names, ", "));
  const std::string advice = constants.is_sql
                                 ? fmt::format("declare it, as in `SET {0} = 90;`, and write `${0}` in the query", name)
                                 : fmt::format("declare it, as in `let {} = 90`, and use it in the rule", name);
  return wrong(
      fmt::format("the program has no constant `{}`{}. Hint: {}", name, others, meant ? did_you_mean(*meant) : advice));
}

/// The exact spelling wins over the SQL names that differ in case.
Result<const Constant*> find_constant(const std::string& name, const Constants& constants) {
  std::vector<const Constant*> found;
  for (const bool is_exact : {true, false}) {
    for (const Constant& each : constants.all) {
      if (is_exact ? each.name == name : each.sql && data::equal_in_any_case(each.name, name)) found.push_back(&each);
    }
    if (found.size() == 1) return found.front();
    if (!found.empty())
      return wrong(fmt::format("cannot vary `{}` because several files declare it. Hint: rename all but one", name));
  }
  return unknown_constant(name, constants);
}

/// `'a','it''s'` as `"a","it's"`, so that the strings of a SQL constant can be written as in SQL.
std::string with_double_quotes(std::string_view list) {
  std::string result;
  while (!list.empty()) {
    std::size_t end = list.find_first_not_of(' ');
    if (end != std::string_view::npos && list[end] == '\'') {
      std::string value;
      for (++end; end < list.size(); ++end) {
        if (list[end] == '\'') {
          ++end;
          if (!list.substr(end).starts_with('\'')) break;
        }
        value += list[end];
      }
      result += vpl::quoted(value);
      list.remove_prefix(end);
    }
    const std::string_view rest = list.substr(0, first_item(list).size() + 1);
    result += rest;
    list.remove_prefix(rest.size());
  }
  return result;
}

Result<void> add_parameter(std::string_view text, const Constants& constants, std::vector<Parameter>& to) {
  const std::size_t sign = text.find('=');
  if (sign == std::string_view::npos) return wrong("expected NAME=VALUES, such as limit=70..110:5 or hold=1m,5m,10m");
  VARPULIS_TRY(const Constant* const entry, find_constant(std::string(trimmed(text.substr(0, sign))), constants));
  const std::string& name = entry->name;
  const Kind kind = entry->value.kind();
  if (entry->sql && entry->value.is_missing()) {
    return wrong(fmt::format(
        "cannot vary `{0}`: its value is a negative interval, an interval of months or out of range. Hint: declare a "
        "number, and write `INTERVAL ${0} MONTH` with your unit in the query",
        name));
  }
  if (!entry->value.is_number() && kind != Kind::duration && kind != Kind::text && kind != Kind::boolean) {
    return wrong(
        fmt::format("cannot vary `{}`: its value is not a number, duration, string or boolean. Hint: declare a "
                    "separate constant for "
                    "each element to vary",
                    name));
  }
  const std::string_view list = text.substr(sign + 1);
  VARPULIS_TRY(std::vector<Value> values,
               values_of(entry->sql && kind == Kind::text ? with_double_quotes(list) : std::string(list), kind));
  std::size_t combinations = values.size();
  for (const Parameter& other : to) {
    if (other.name == name)
      return wrong("the constant appears in more than one --vary option. Hint: combine its values into one list");
    combinations *= other.values.size();
  }
  if (combinations > combinations_max) return too_many();
  if (to.size() == parameters_max)
    return wrong(fmt::format("too many --vary options: at most {} constants can be varied", parameters_max));
  to.push_back({.name = name, .written = entry->value, .values = std::move(values), .sql = entry->sql});
  return {};
}

}  // namespace

Result<Grid> parse_grid(std::span<const std::string> texts, const Constants& constants) {
  std::vector<Parameter> parameters;
  for (const std::string& text : texts) {
    const Result<void> added = add_parameter(text, constants, parameters);
    if (!added) return Error(added.error().code(), fmt::format("--vary '{}': {}", text, added.error().message()));
  }
  return Grid(std::move(parameters));
}

std::string literal_text(const Value& value) {
  if (value.kind() == Kind::text) return vpl::quoted(value.as_text());
  return value.kind() == Kind::duration ? data::duration_literal(value.as_duration()) : data::display(value);
}

std::string combination_text(const Grid& grid, std::size_t combination, Mask mask) {
  std::vector<std::string> parts;
  for (std::size_t p = 0; p < grid.parameters().size(); ++p) {
    if ((mask >> p & 1U) == 0) continue;
    parts.push_back(fmt::format("{} = {}", grid.parameters()[p].name, literal_text(grid.value(combination, p))));
  }
  return fmt::format("{}", fmt::join(parts, ", "));
}

}  // namespace varpulis::backtest
