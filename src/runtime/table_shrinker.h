#pragma once
// Tables and arrays keep their capacity when their entries expire. After a burst, an operator is therefore rebuilt from
// its saved state, as by a restart, which changes no result.
#include <memory>

#include "catalog/operator.h"

namespace varpulis::runtime {

/// Of one operator in one shard.
class TableShrinker {
 public:
  /// Call between two epochs. `rows_in` is a running total. Replaces `op` if it uses a small part of its tables.
  void check(const catalog::OperatorSpec& spec, std::unique_ptr<catalog::Operator>& op, std::uint64_t rows_in,
             const data::Epoch& epoch);

 private:
  [[nodiscard]] bool is_sample_due(std::uint64_t rows_in, const data::Epoch& epoch) const;

  std::uint64_t peak_entries_ = 0;
  std::uint64_t sampled_rows_ = 0;
  std::int64_t sampled_at_ = 0;  // this and the next: engine clock
  std::optional<std::int64_t> sparse_since_;
  std::uint64_t patience_ns_ = 0;  // doubles, so that a regular rise and fall soon keeps its tables
};

}  // namespace varpulis::runtime
