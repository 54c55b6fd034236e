#pragma once
// The events of a snapshot in tests of matchers, which know them by number only.
#include <fmt/format.h>

#include "pattern/events.h"
#include "pattern/saved_runs.h"

namespace varpulis::pattern::testing {

/// Slots and columns are called by their numbers. `rows`: the kept copies by their numbers in the snapshot. `counts`:
/// counts references to them; may be null.
class SavedRows final : public SavedEvents {
 public:
  SavedRows(const Program& program, std::vector<std::uint32_t> rows, Events* counts = nullptr) : rows_(std::move(rows)), counts_(counts) {
    for (const Step& step : program.steps) {
      std::vector<std::string>& fields = fields_.emplace_back();
      for (const std::uint32_t slot : step.slots) fields.push_back(of_slot(slot));
    }
  }
  [[nodiscard]] std::string of_slot(std::uint32_t slot) const override { return fmt::format("{}", slot); }
  [[nodiscard]] std::string of_column(std::uint32_t column) const override { return fmt::format("column {}", column); }
  [[nodiscard]] std::span<const std::string> fields_of(std::uint32_t step) const override { return fields_[step]; }
  [[nodiscard]] std::size_t size() const override { return rows_.size(); }
  [[nodiscard]] data::Value value(std::uint32_t, std::string_view) const override { return {}; }
  [[nodiscard]] std::uint32_t keep(std::uint32_t, std::uint32_t event, std::span<const std::string>, std::span<const data::Value>) override {
    if (event == none) return none;
    if (counts_ != nullptr) counts_->add_reference(rows_[event]);
    return rows_[event];
  }

 private:
  std::vector<std::vector<std::string>> fields_;
  std::vector<std::uint32_t> rows_;
  Events* counts_;
};

}  // namespace varpulis::pattern::testing
