#include "data/typed_text.h"

#include <cmath>

#include "data/compare.h"
#include "data/text.h"

namespace varpulis::data {
namespace {

bool are_exact_integers(const Value& a, const Value& b) {
  return (is_wide_integer(a) || a.kind() == Kind::integer) && (is_wide_integer(b) || b.kind() == Kind::integer);
}

/// Neither has leading zeros.
std::partial_ordering order_of_digits(std::string_view a, std::string_view b) {
  const bool is_negative = a.starts_with('-');
  if (is_negative != b.starts_with('-')) return b.starts_with('-') <=> is_negative;
  if (is_negative) std::swap(a, b);
  return std::pair(a.size(), a) <=> std::pair(b.size(), b);
}

}  // namespace

bool is_wide_integer(const Value& value) {
  const Value& typed = for_calculation(value);
  if (!is_typed_text(value) || typed.kind() != Kind::real || std::abs(typed.as_real()) < 0x1p63) return false;
  const std::string_view digits = value.as_text().substr(value.as_text().starts_with('-') ? 1 : 0);
  return !digits.starts_with('0') && digits.find_first_not_of("0123456789") == std::string_view::npos;
}

bool equal_typed(const Value& a, const Value& b) {
  if (a.kind() == Kind::text && b.kind() == Kind::text) return a.as_text() == b.as_text();  // as keys do
  return !are_exact_integers(a, b) && equal(for_calculation(a), for_calculation(b));
}

std::partial_ordering order_typed(const Value& a, const Value& b) {
  if (are_exact_integers(a, b)) return order_of_digits(display(a), display(b));
  const Value &x = for_comparison(a), &y = for_comparison(b);
  if (const std::partial_ordering typed = order(x, y); typed != std::partial_ordering::unordered) return typed;
  if (a.kind() == b.kind() && (x.kind() == Kind::timestamp || y.kind() == Kind::timestamp)) {
    // Both texts are parsed, so that two times without a zone are in the same one.
    const std::optional<EventTime> left = parse_time(a.as_text()), right = parse_time(b.as_text());
    if (left && right) return *left <=> *right;
  }
  return order(a, b);
}

}  // namespace varpulis::data
