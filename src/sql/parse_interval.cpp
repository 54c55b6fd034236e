// INTERVAL '10' MINUTE, INTERVAL 10 MINUTES, INTERVAL '10 minutes' and INTERVAL '1 02:30' DAY TO MINUTE.
#include <charconv>
#include <span>

#include "base/time.h"
#include "sql/codes.h"
#include "sql/parser.h"

namespace varpulis::sql {
namespace {

struct IntervalUnit {
  std::string_view name;
  std::int64_t amount;    // months or nanoseconds
  char separator = '\0';  // precedes its field in a range such as DAY TO SECOND
  bool is_months = false;
};

constexpr IntervalUnit interval_units[] = {
    {"QUARTER", 3, '\0', true},     {"YEAR", 12, '\0', true},  {"MONTH", 1, '-', true},
    {"WEEK", 7 * ns_per_day},       {"DAY", ns_per_day},       {"HOUR", 3600 * ns_per_s, ' '},
    {"MINUTE", 60 * ns_per_s, ':'}, {"SECOND", ns_per_s, ':'}, {"MILLISECOND", 1'000'000},
    {"MICROSECOND", 1000},          {"NANOSECOND", 1},
};

const IntervalUnit* find_interval_unit(std::string_view word) {
  if (word.ends_with('S')) word.remove_suffix(1);
  const auto* found = std::ranges::find(interval_units, word, &IntervalUnit::name);
  return found == std::end(interval_units) ? nullptr : found;
}

const IntervalUnit* parse_interval_unit(TokenCursor& in) {
  const IntervalUnit* unit = in.at(Token::Kind::word) ? find_interval_unit(in.peek().text) : nullptr;
  if (unit == nullptr) in.fail_expected("a time unit such as SECOND, MINUTE, HOUR or DAY");
  in.take();
  if (in.accept("(")) {
    in.count("a precision", INT32_MAX);
    in.expect(")");
  }
  return unit;
}

/// Removes a decimal number from `text` and adds that many units to `total`. False if the sum is not exact.
bool add_interval_field(std::string_view& text, std::int64_t unit, std::int64_t& total) {
  std::uint64_t whole = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), whole);
  if (error != std::errc() || whole >= static_cast<std::uint64_t>((INT64_MAX - total) / unit)) return false;
  total += static_cast<std::int64_t>(whole) * unit;
  text.remove_prefix(static_cast<std::size_t>(end - text.data()));
  if (!text.starts_with('.')) return true;
  for (text.remove_prefix(1); !text.empty() && text.front() >= '0' && text.front() <= '9'; text.remove_prefix(1)) {
    if (unit % 10 != 0) return false;
    unit /= 10;
    total += (text.front() - '0') * unit;
  }
  return true;
}

std::optional<std::int64_t> interval_amount(std::string_view text, std::span<const IntervalUnit> fields) {
  const bool is_negative = text.starts_with('-');
  if (is_negative || text.starts_with('+')) text.remove_prefix(1);
  std::int64_t total = 0;
  if (!add_interval_field(text, fields.front().amount, total)) return std::nullopt;
  for (const IntervalUnit& field : fields.subspan(1)) {
    if (!text.starts_with(field.separator)) return std::nullopt;
    text.remove_prefix(1);
    if (!add_interval_field(text, field.amount, total)) return std::nullopt;
  }
  if (!text.empty()) return std::nullopt;
  return is_negative ? -total : total;
}

}  // namespace

bool is_interval_unit(std::string_view word) { return find_interval_unit(word) != nullptr; }

Expression parse_interval(TokenCursor& in) {
  const SourceSpan keyword = in.peek().at;
  in.expect("INTERVAL");
  const bool is_negative = !in.accept("+") && in.accept("-");
  if (!in.at(Token::Kind::string) && !in.at(Token::Kind::number)) in.fail_expected("a length such as '10'");
  const std::string_view written = in.take().text;
  const std::size_t space = written.rfind(' ');
  const IntervalUnit* const inside = find_interval_unit(ascii_upper(written.substr(space + 1)));
  const IntervalUnit* const first = inside != nullptr ? inside : parse_interval_unit(in);
  const IntervalUnit* const last = inside == nullptr && in.accept("TO") ? parse_interval_unit(in) : first;
  if (first == nullptr || last == nullptr) return {};
  const std::string_view numbers = inside != nullptr ? written.substr(0, space) : written;
  const std::optional<std::int64_t> amount = first <= last ? interval_amount(numbers, {first, last + 1}) : std::nullopt;
  if (!amount) {
    in.fail(code::invalid, in.since(keyword), fmt::format("invalid interval '{}'", written),
            "write INTERVAL '90' MINUTE or INTERVAL '1:30' HOUR TO MINUTE, up to 292 years");
    return {};
  }
  return {.kind = Expression::Kind::interval,
          .at = in.since(keyword),
          .text = first->is_months ? "MONTH" : "NANOSECOND",
          .amount = is_negative ? -*amount : *amount};
}

}  // namespace varpulis::sql
