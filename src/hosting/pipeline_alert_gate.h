#pragma once
#include "catalog/alert_envelope.h"
#include "hosting/alert_cache.h"
#include "hosting/alert_text.h"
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
  PipelineAlertGate(const AlertSource& source, std::shared_ptr<AlertCache> cache);

  void use(const plan::Plan& plan);
  /// Fixes the silences for the epoch.
  void begin_epoch(std::int64_t date);
  [[nodiscard]] bool silences(const Finding& finding) const;
  /// `finding` lives until end_epoch().
  void add_row(const data::Rows& rows, std::size_t i, const Finding& finding);
  void end_epoch(std::uint64_t sequence);

  [[nodiscard]] bool is_active() const override { return following_ || (sends_alerts_ && silences_); }
  [[nodiscard]] bool is_silenced(const data::Rows& rows, std::size_t i) const override;
  [[nodiscard]] std::string pipeline() const override { return name_; }
  [[nodiscard]] std::optional<catalog::AlertIdentity> identify(const data::Rows& rows, std::size_t i) const override;
  [[nodiscard]] catalog::AlertSnapshot snapshot() const override { return cache_->snapshot(id_); }

 private:
  using RowId = std::pair<const data::Batch*, std::size_t>;
  struct Decision {
    std::optional<catalog::AlertIdentity> identity;
    bool is_silenced = false;
  };

  const std::string id_, name_, tenant_;
  const std::shared_ptr<AlertCache> cache_;
  std::shared_ptr<const void> following_;  // null: no sink tracks alerts
  bool sends_alerts_ = false;
  AlertCache::Silences silences_;
  std::int64_t date_ = 0;
  std::vector<std::pair<RowId, const Finding*>> rows_;  // of the current epoch
  std::map<RowId, Decision> decisions_;                 // of the last one
};

}  // namespace varpulis::hosting
