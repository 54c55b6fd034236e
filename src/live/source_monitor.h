#pragma once
// Finds the sources whose events miss deadlines, come from fast clocks, are not read by any stream, or lack a column.
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "engine/engine.h"
#include "live/column_watch.h"
#include "live/intake.h"
#include "live/late_events.h"
#include "live/source_quality.h"

namespace varpulis::live {

/// The input shows which events are delayed, and the streams' counters show whether that did harm. Reading the counters
/// is expensive, so that happens only after disorder, and at most once per second.
class SourceMonitor {
 public:
  /// Both outlive the monitor.
  SourceMonitor(Clock& clock, LateEvents& late_events) : clock_(clock), late_events_(late_events) {}

  /// Call before the engine gets the epoch.
  void observe(const data::Epoch& epoch, std::span<const SourceRun> runs, const plan::Plan& plan,
               const engine::Engine& engine);
  /// Likewise, after the intake has found outliers.
  void observe_outliers(const data::Epoch& epoch, Intake& intake, const plan::Plan& plan);
  /// When update() has work, as Clock::now().
  [[nodiscard]] std::optional<std::int64_t> due_at() const;
  /// Call between epochs. Returns the warnings to log. `is_final`: does not wait until an assessment is due.
  [[nodiscard]] std::vector<std::string> update(const plan::Plan& plan, const engine::Engine& engine, bool is_final);
  /// For a new program version or state. Keeps only the totals.
  void reset();
  [[nodiscard]] std::vector<SourceQuality> statistics() const;
  [[nodiscard]] const ColumnWatch& columns() const { return columns_; }

 private:
  /// Events that were behind the engine clock.
  struct Delayed {
    std::uint64_t events = 0, delay_ns = 0;
    std::uint64_t after_idle_time = 0;  // of them, those that only a tick had passed
  };
  struct Source {
    SourceQuality quality;
    std::map<std::string, Delayed> delayed = {};  // by type, since the last assessment
    std::uint64_t harmful = 0;                    // of those; set during an assessment
    std::int64_t disorder_ends_at = INT64_MIN, next_warning_at = INT64_MIN;
    std::optional<std::int64_t> unread_due_at = {};  // the end of the grace period
    std::int64_t fast_clock_ends_at = INT64_MIN, next_clock_warning_at = INT64_MIN;
    bool has_new_outliers = false;
  };

  [[nodiscard]] Source& source_named(std::string_view connector);
  void find_unread(Source& source, const data::Epoch& epoch, const SourceRun& run, const plan::Plan& plan);
  void find_delayed(const data::Rows& rows, const data::Epoch& epoch, std::span<const SourceRun> runs);
  void assess(const plan::Plan& plan, const engine::Engine& engine, std::vector<std::string>& warnings);
  void note_ticks(const data::Epoch& epoch);
  void attribute(const plan::Stage& stage, std::uint64_t count);

  Clock& clock_;
  LateEvents& late_events_;
  std::vector<Source> sources_;
  ColumnWatch columns_;
  std::vector<std::uint64_t> counted_;  // by stream, at the last assessment; empty before the first disorder
  bool has_delayed_ = false;
  // The engine clock after the last epoch, before the latest run of ticks, and after it.
  std::int64_t clock_after_epoch_ = INT64_MIN, idle_from_ = INT64_MIN, idle_until_ = INT64_MIN;
  std::int64_t next_assessment_at_ = 0;
};

}  // namespace varpulis::live
