#pragma once
#include "catalog/operator.h"

namespace varpulis::ops::rowpatterns {

/// The row or deadline that the operator is processing. It orders results and warnings.
struct Occasion {
  catalog::OperatorContext* context = nullptr;
  std::uint32_t position = 0;
  std::int64_t deadline = INT64_MAX;
  std::uint8_t flags = 0;
  std::optional<std::uint32_t> list = {};  // of a row
  std::int64_t due = 0, first = 0;         // otherwise, as in catalog::ShardNotes::Turn

  /// A row without fields at this position.
  [[nodiscard]] data::Rows blank_row() const;
  /// Takes the list number of a result.
  [[nodiscard]] std::uint32_t next_list() const;
  /// Counts a fault, and warns once for each topic.
  void report(catalog::Counter counter, std::string_view topic, std::string message, std::uint64_t amount = 1) const;
};

}  // namespace varpulis::ops::rowpatterns
