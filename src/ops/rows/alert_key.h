#pragma once
// The default key of an alert: the value of `.partition_by`, as far as the row still shows it.
#include <optional>
#include <string>
#include <vector>

#include "catalog/operator.h"

namespace varpulis::ops {

class AlertPartition {
 public:
  /// `hidden_column` holds the key in the results of a pattern or an aggregate; empty: only fields are read.
  AlertPartition(const catalog::BoundExpression& key, std::string_view hidden_column);

  /// As display text. None: the row lacks the key.
  [[nodiscard]] std::optional<std::string> key_of(const data::Rows& rows, std::size_t i) const;
  void collect_fields(catalog::FieldUse& use) const;
  [[nodiscard]] const std::string& text() const { return text_; }

 private:
  std::string text_, hidden_column_;
  std::vector<std::string> fields_;  // empty: the key is computed
};

}  // namespace varpulis::ops
