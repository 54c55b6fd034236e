#include "catalog/row_limit.h"

#include <charconv>

namespace varpulis::catalog {
namespace {

constexpr std::string_view row_limit_marker = " limited to the top ";

struct LimitedStateKey {
  std::string_view unlimited;
  std::uint64_t rows = 0;
  std::string_view order;
};

LimitedStateKey split_state_key(std::string_view key) {
  const std::size_t at = key.rfind(row_limit_marker);
  // Before a closing quote, the marker is part of a string literal.
  if (at == std::string_view::npos || key.find('"', at) != std::string_view::npos) return {.unlimited = key};
  LimitedStateKey parts{.unlimited = key.substr(0, at)};
  const char* const end = key.data() + key.size();
  parts.order = {std::from_chars(key.data() + at + row_limit_marker.size(), end, parts.rows).ptr, end};
  return parts;
}

}  // namespace

void push_down_limits(std::span<BoundOperator> operators) {
  std::optional<RowLimit> limit;
  for (std::size_t i = operators.size(); i-- > 0;) {
    const auto* const spec = dynamic_cast<const RowLimitSpec*>(operators[i].spec.get());
    if (spec == nullptr || !operators[i].table_reads.empty()) {  // a lookup must not be made earlier
      limit.reset();
      continue;
    }
    OperatorSpecPtr limited = limit ? spec->with_limit(*limit) : nullptr;
    limit = spec->input_limit(limit);
    if (limited) operators[i].spec = std::move(limited);
  }
}

std::optional<RowLimit> limit_before(std::span<const BoundOperator> operators) {
  const auto* const spec =
      operators.empty() ? nullptr : dynamic_cast<const RowLimitSpec*>(operators.front().spec.get());
  return spec == nullptr ? std::nullopt : spec->input_limit(limit_before(operators.subspan(1)));
}

std::string limited_state_key(std::string_view key, const RowLimit& limit) {
  std::vector<std::string> order;
  order.reserve(limit.keys.size());
  for (const RowLimit::Key& each : limit.keys) order.push_back(each.field + (each.descending ? " desc" : ""));
  return fmt::format("{}{}{} by {}", key, row_limit_marker, limit.rows, fmt::join(order, ", "));
}

bool state_key_covers(std::string_view saved, std::string_view wanted) {
  const LimitedStateKey has = split_state_key(saved), needs = split_state_key(wanted);
  if (saved == needs.unlimited) return true;
  return has.unlimited == needs.unlimited && has.order == needs.order && has.rows >= needs.rows;
}

}  // namespace varpulis::catalog
