#pragma once
#include <unordered_map>

#include "catalog/shown_state.h"

namespace varpulis::ops {

/// Turns what open windows would emit now into entries for `varpulis inspect`.
class ShownWindows final : public catalog::Emitter {
 public:
  struct Window {
    data::Value key;
    std::optional<EventTime> end;
  };

  /// The rows with this list number will be those of the window.
  void expect(std::uint32_t list, Window window) { windows_[list] = std::move(window); }
  void emit(data::Rows rows) override { emitted_.push_back(std::move(rows)); }
  void show(catalog::StateViewer& viewer) const;

 private:
  std::unordered_map<std::uint32_t, Window> windows_;
  std::vector<data::Rows> emitted_;
};

}  // namespace varpulis::ops
