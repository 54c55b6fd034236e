#pragma once
#include <cstdint>
#include <string>
#include <tuple>
#include <vector>

namespace varpulis::live {

/// What live input has shown of a column that SQL reads, since the program version started.
struct ColumnSample {
  std::string type, column;
  bool is_present = false;   // in some event
  std::uint64_t events = 0;  // without it, until then; 0 during a grace period

  [[nodiscard]] bool is_missing() const { return !is_present && events > 0; }
  static auto wire_members(auto& of) { return std::tie(of.type, of.column, of.is_present, of.events); }
};

void add_task_columns(std::vector<ColumnSample>& total, const std::vector<ColumnSample>& task);
[[nodiscard]] std::string missing_column_message(const ColumnSample& sample);

}  // namespace varpulis::live
