#pragma once
#include "base/clock.h"
#include "catalog/alert_envelope.h"
#include "hosting/alert_cache.h"
#include "hosting/alert_text.h"
#include "hosting/silence_history.h"
#include "live/alert_gate.h"
#include "plan/plan.h"

namespace varpulis::hosting {

/// Whether the sink re-sends open alerts and reports their resolution.
[[nodiscard]] inline bool tracks_alerts(const sema::BoundSink& sink) {
  return sink.for_alerts && sink.type == catalog::alertmanager_type;
}

/// Applies silences to the findings of one pipeline, and tells its sinks how they were stored.
class PipelineAlertGate final : public live::AlertGate {
 public:
  /// `clock` and `journal`, which may be null, outlive it.
  PipelineAlertGate(const AlertSource& source, std::shared_ptr<AlertCache> cache, Clock& clock,
                    journal::ProgramJournal* journal);

  void use(const plan::Plan& plan);
  /// Applies the current silences from this position on. During recovery, the recorded ones stay in force.
  void refresh(std::uint64_t position, bool is_recovering);
  /// Likewise, and fixes the silences for the epoch.
  void begin_epoch(std::uint64_t position, bool is_recovering);
  [[nodiscard]] bool silences(const Finding& finding);
  /// `finding` lives until end_epoch().
  void add_row(const data::Rows& rows, std::size_t i, const Finding& finding);
  void end_epoch(std::uint64_t sequence);
  /// Withholds snapshots until they reflect this sequence number, so that sinks do not end alerts that are still queued.
  void await_store(std::uint64_t sequence) { awaited_sequence_ = sequence; }
  [[nodiscard]] SilenceHistory& history() { return history_; }
  /// Why the silences can no longer be recorded.
  [[nodiscard]] const Result<void>& check() const { return recorded_; }

  [[nodiscard]] bool is_active() const override { return following_ || (sends_alerts_ && history_.has_silences()); }
  [[nodiscard]] bool is_silenced(const data::Rows& rows, std::size_t i) const override;
  [[nodiscard]] std::string pipeline() const override { return name_; }
  [[nodiscard]] std::optional<catalog::AlertIdentity> identify(const data::Rows& rows, std::size_t i) const override;
  [[nodiscard]] catalog::AlertSnapshot snapshot() const override;

 private:
  using RowId = std::pair<const data::Batch*, std::size_t>;
  struct Decision {
    std::optional<catalog::AlertIdentity> identity;
    bool is_silenced = false;
  };

  void select_current();

  const std::string id_, name_, tenant_;
  const std::shared_ptr<AlertCache> cache_;
  Clock& clock_;
  std::shared_ptr<const void> following_;  // null: no sink tracks alerts
  bool sends_alerts_ = false;
  AlertCache::Silences silences_;            // of the tenant, from which the current ones were selected
  std::optional<std::int64_t> next_expiry_;  // of the current ones
  SilenceHistory history_;
  Result<void> recorded_;
  std::uint64_t awaited_sequence_ = 0;
  std::vector<std::pair<RowId, const Finding*>> rows_;  // of the current epoch
  std::map<RowId, Decision> decisions_;                 // of the last one
};

}  // namespace varpulis::hosting
