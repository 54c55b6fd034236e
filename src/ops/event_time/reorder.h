#pragma once
#include "catalog/operator.h"

namespace varpulis::ops {

struct ReorderPlan {
  catalog::SortKey key = catalog::SortKey::timestamp;
  std::string text = "reorder()";
  std::string holds = "the rows within the out-of-order bound";
  catalog::ExpressionPtr new_time = nullptr;  // replaces the timestamps
  std::uint64_t lag = 0;                      // ns by which the new time can be earlier than they are
  bool keeps_peers_together = false;  // a row waits until time has passed it, so equal timestamps leave in one batch
  catalog::StateScope::Rows scope = catalog::StateScope::Rows::any;
};

/// Holds rows, and passes them on in the order of the key, with ties in arrival order. A timestamp waits for the time
/// of the operator, and a due time for overdue deadlines. Rows that need not wait pass at once.
[[nodiscard]] catalog::OperatorSpecPtr reorder(ReorderPlan plan = {});

}  // namespace varpulis::ops
