#pragma once
// Limit pushdown: `.top` and `.order_by .limit` tell the window before them which of its rows can reach the output.
#include "catalog/operator.h"

namespace varpulis::catalog {

/// Only the first `rows` rows of each list are read, in the order of `keys`.
struct RowLimit {
  struct Key {
    std::string field;
    bool descending = false;
  };
  std::uint64_t rows = 0;
  std::vector<Key> keys;  // empty: in the order of the list
};

/// An operator that takes part in limit pushdown.
class RowLimitSpec : public OperatorSpec {
 public:
  /// The limit on its input, given the one on its output. None: all rows are read.
  [[nodiscard]] virtual std::optional<RowLimit> input_limit(const std::optional<RowLimit>&) const {
    return std::nullopt;
  }
  /// This operator, free to omit the rows beyond the limit. Null: nothing changes.
  [[nodiscard]] virtual OperatorSpecPtr with_limit(const RowLimit&) const { return nullptr; }
};

void push_down_limits(std::span<BoundOperator> operators);
/// The limit on the input of the first of the operators, which end a stream.
[[nodiscard]] std::optional<RowLimit> limit_before(std::span<const BoundOperator> operators);

/// The state key of an operator that has `key` without the limit.
[[nodiscard]] std::string limited_state_key(std::string_view key, const RowLimit& limit);

/// Whether state saved under the key `saved` has all that an operator with the key `wanted` needs. The keys may differ
/// only in that the state was saved without a limit, or with a higher one in the same order.
[[nodiscard]] bool state_key_covers(std::string_view saved, std::string_view wanted);

}  // namespace varpulis::catalog
