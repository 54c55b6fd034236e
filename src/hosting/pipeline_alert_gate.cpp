#include "hosting/pipeline_alert_gate.h"

#include <algorithm>

namespace varpulis::hosting {

// The id of a source task is that of its pipeline with a suffix.
PipelineAlertGate::PipelineAlertGate(const AlertSource& source, std::shared_ptr<AlertCache> cache, Clock& clock,
                                     journal::ProgramJournal* journal)
    : id_(source.id.substr(0, source.id.find('#'))),
      name_(id_ == source.id ? source.name : source.name.substr(0, source.name.rfind('#'))),
      tenant_(source.tenant),
      cache_(std::move(cache)),
      clock_(clock),
      history_(journal) {}

void PipelineAlertGate::use(const plan::Plan& plan) {
  sends_alerts_ = std::ranges::any_of(plan.sinks, &sema::BoundSink::for_alerts);
  following_ = std::ranges::any_of(plan.sinks, &tracks_alerts) ? cache_->follow(id_) : nullptr;
}

void PipelineAlertGate::select_current() {
  SilenceHistory::Selectors current;
  next_expiry_.reset();
  if (silences_) {
    const std::int64_t date = clock_.date();
    for (const Silence& each : *silences_) {
      if (each.expires_at <= date || (!each.program.empty() && each.program != id_)) continue;
      current.push_back({.rule = each.rule, .key = each.key});
      next_expiry_ = std::min(next_expiry_.value_or(INT64_MAX), each.expires_at);
    }
  }
  history_.set_current(std::move(current));
}

void PipelineAlertGate::refresh(std::uint64_t position, bool is_recovering) {
  const AlertCache::Silences before = std::exchange(silences_, cache_->silences(tenant_));
  if (silences_ != before || (next_expiry_ && clock_.date() >= *next_expiry_)) select_current();
  if (recorded_ && !is_recovering) recorded_ = history_.advance(position);
}

void PipelineAlertGate::begin_epoch(std::uint64_t position, bool is_recovering) {
  refresh(position, is_recovering);
  // A notification cannot be taken back, so the silences behind it must be durable first.
  if (recorded_ && sends_alerts_) recorded_ = history_.begin_recording();
  if (recorded_ && sends_alerts_) recorded_ = history_.sync();
}

bool PipelineAlertGate::silences(const Finding& finding) {
  if (finding.lifecycle.resolves) return false;
  if (recorded_) recorded_ = history_.begin_recording();
  return history_.is_silenced(finding.position, finding.rule, finding.key);
}

void PipelineAlertGate::add_row(const data::Rows& rows, std::size_t i, const Finding& finding) {
  if (is_active()) rows_.emplace_back(RowId(rows.batch.get(), rows.row(i)), &finding);
}

void PipelineAlertGate::end_epoch(std::uint64_t sequence) {
  decisions_.clear();
  for (const auto& [row, finding] : rows_) {
    Decision& decision = decisions_[row];
    decision.is_silenced = finding->is_silenced;
    if (!following_ || finding->is_missed) continue;
    decision.identity =
        catalog::AlertIdentity{.link = cache_->link(id_, finding->rule, finding->key), .sequence = sequence};
  }
  rows_.clear();
}

bool PipelineAlertGate::is_silenced(const data::Rows& rows, std::size_t i) const {
  const auto found = decisions_.find(RowId(rows.batch.get(), rows.row(i)));
  return found != decisions_.end() && found->second.is_silenced;
}

std::optional<catalog::AlertIdentity> PipelineAlertGate::identify(const data::Rows& rows, std::size_t i) const {
  const auto found = decisions_.find(RowId(rows.batch.get(), rows.row(i)));
  return found == decisions_.end() ? std::nullopt : found->second.identity;
}

catalog::AlertSnapshot PipelineAlertGate::snapshot() const {
  catalog::AlertSnapshot latest = cache_->snapshot(id_);
  return latest.sequence < awaited_sequence_ ? catalog::AlertSnapshot() : latest;
}

}  // namespace varpulis::hosting
