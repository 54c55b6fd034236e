#include "hosting/pipeline_alert_gate.h"

#include <algorithm>

namespace varpulis::hosting {

// The id of a source task is that of its pipeline with a suffix.
PipelineAlertGate::PipelineAlertGate(const AlertSource& source, std::shared_ptr<AlertCache> cache)
    : id_(source.id.substr(0, source.id.find('#'))),
      name_(id_ == source.id ? source.name : source.name.substr(0, source.name.rfind('#'))),
      tenant_(source.tenant),
      cache_(std::move(cache)) {}

void PipelineAlertGate::use(const plan::Plan& plan) {
  sends_alerts_ = std::ranges::any_of(plan.sinks, &sema::BoundSink::for_alerts);
  following_ = std::ranges::any_of(plan.sinks, &tracks_alerts) ? cache_->follow(id_) : nullptr;
}

void PipelineAlertGate::begin_epoch(std::int64_t date) {
  silences_ = cache_->silences(tenant_);
  date_ = date;
}

bool PipelineAlertGate::silences(const Finding& finding) const {
  if (!silences_ || finding.lifecycle.resolves) return false;
  return std::ranges::any_of(*silences_, [&](const Silence& each) {
    return date_ < each.expires_at && each.matches(id_, finding.rule, finding.key);
  });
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

}  // namespace varpulis::hosting
