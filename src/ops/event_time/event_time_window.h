#pragma once
#include "base/time_zone.h"
#include "catalog/longest_wait.h"
#include "catalog/operator.h"
#include "ops/windows/aggregate_plan.h"

namespace varpulis::ops {

/// What a window of time is under `.watermark`: a grid (tumbling: size = slide), or sessions.
struct EventTimeWindow {
  catalog::AlignedWindows windows;  // of sessions, only the text
  std::uint64_t gap = 0;            // ns; sessions: not 0
  bool is_aligned = false;          // the grid also applies without `.watermark`
  bool is_ranked = false;           // the results of all keys for one window are one list, for `.top`
  bool stamps_end = false;          // `time: end`: an aggregate has the last instant of its window

  [[nodiscard]] const catalog::AlignedWindows* aligned() const { return is_aligned ? &windows : nullptr; }
  [[nodiscard]] bool closes_keys_together() const { return is_ranked || windows.empty.retained > 0; }
  /// The argument for plans. It is not part of `windows.text`, which identifies stored state.
  [[nodiscard]] std::string_view time_text() const { return stamps_end ? ", time: end" : ""; }
  /// OperatorFlags::longest_wait, if windows do not slide with their rows.
  [[nodiscard]] std::uint64_t longest_wait() const {
    return stamps_end ? 0 : gap > 0 ? gap : catalog::longest_window(windows.grid);
  }
};

/// Windows in which rows belong by their own timestamps: those under `.watermark` (after in_event_time()), and aligned ones that slide, are ranked or
/// have empty results. Fuses with an `.aggregate` behind it.
[[nodiscard]] catalog::OperatorSpecPtr event_time_window(const EventTimeWindow& window, std::string holds,
                                                         std::optional<catalog::PartitionKey> partition);

}  // namespace varpulis::ops
