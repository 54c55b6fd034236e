#pragma once
// Identifies the sender of an input event in diagnostics, by the key under which the program keeps its state.
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "plan/plan.h"

namespace varpulis::plan {

/// Whether the results of the stage depend on its stream time.
[[nodiscard]] bool follows_time(const Stage& stage);
/// The index of the row at a position of the epoch.
[[nodiscard]] std::optional<std::size_t> row_at(const data::Rows& rows, std::uint32_t position);

class EventKeys {
 public:
  explicit EventKeys(const Plan& plan);

  /// The fields of the first key that applies to the type; empty: there is none.
  [[nodiscard]] std::span<const std::string> fields(std::string_view type) const;
  /// The value of that field, or an array for several fields. Missing if there is no key.
  [[nodiscard]] data::Value value(const data::Rows& rows, std::size_t i) const;
  /// `device: "d7"`, shortened if it is long; empty for a missing value.
  [[nodiscard]] std::string text(std::string_view type, const data::Value& value) const;

 private:
  std::map<std::string, std::vector<std::string>, std::less<>> fields_;
};

}  // namespace varpulis::plan
