// The calls that an intake passes on to its stages.
#include "live/intake_stages.h"

namespace varpulis::live {

std::uint64_t Intake::take(std::span<const std::string_view> events, const RequestKeys& keys) {
  return stages_->fetcher.add_request(events, keys);
}

bool Intake::has_room() const { return waiting_bytes() < stages_->options.waiting_bytes_max; }

std::size_t Intake::waiting_bytes() const { return stages_->fetcher.waiting_bytes(); }

bool Intake::has_paused_source() const { return stages_->fetcher.has_paused_source(); }

bool Intake::has_backlog() const { return stages_->fetcher.has_backlog() || stages_->fetcher.is_lagging(); }

bool Intake::is_stalled() const { return stages_->fetcher.is_stalled(); }

bool Intake::holds_clock() const {
  if (stages_->options.holds_clock && stages_->options.holds_clock()) return true;
  return !unreachable_source(0).empty() || stages_->fetcher.outages().holds_clock(stages_->clock.now());
}

void Intake::hold_clock_until(std::int64_t moment) { stages_->fetcher.outages().hold_until(moment); }

std::string Intake::unreachable_source(std::int64_t duration_min) const {
  return stages_->fetcher.unreachable_source(duration_min);
}

const RequestProgress& Intake::requests() const { return stages_->decoder.requests(); }

void Intake::clear_request_parts() { stages_->decoder.requests().parts.clear(); }

std::span<const SourceRun> Intake::source_runs() const { return stages_->decoder.source_runs(); }

std::span<const SourceOutlier> Intake::outliers() const { return stages_->decoder.outliers(); }

std::string Intake::origin_at(std::uint64_t position) { return stages_->origins.origin_at(position); }

bool Intake::lacks_entries() const { return stages_->journal.has_missing_entries(); }

const std::optional<JournalRecord>& Intake::refused() const { return stages_->decoder.refused(); }

codec::ReadCounts Intake::counts() const {
  codec::ReadCounts total = counts_before_;
  total += stages_->types.counts();
  return total;
}

std::vector<codec::Finding> Intake::findings() const { return stages_->types.findings(); }

IntakeStatistics Intake::statistics() const {
  InputJournal& journal = stages_->journal;
  const Merger& merger = stages_->merger;
  IntakeStatistics all = stages_->fetcher.statistics();
  all.waiting_bytes += journal.written_bytes();
  for (const MessageBatch& batch : journal.unwritten()) all.waiting_bytes += batch.bytes.size();
  for (const InputSpec& input : stages_->inputs)
    all.connectors[input.index].bad_records = stages_->decoder.bad_records(input);
  merger.add_statistics(all);
  const std::int64_t now = stages_->clock.date();
  if (merger.has_ready()) all.behind_ns = now - merger.next()->header.arrival.ns;
  else if (!journal.written().empty() && journal.written().front().batch.kind != tick_entry)
    all.behind_ns = now - journal.written().front().batch.view().arrival;
  all.behind_ns = std::max<std::int64_t>(all.behind_ns, 0);  // the clock may have been set back since
  return all;
}

bool Intake::is_caught_up() {
  if (!has_started_ || stages_->merger.has_ready() || stages_->merger.is_merging()) return false;
  if (!stages_->journal.empty() || stages_->parser.open_records().has_event() || holds_clock()) return false;
  return stages_->fetcher.is_caught_up();
}

std::optional<SourceOffsets> Intake::settled_offsets() const {
  const Fetcher& fetcher = stages_->fetcher;
  const Merger& merger = stages_->merger;
  if (!has_started_ || merger.has_ready() || merger.is_merging() || stages_->parser.open_records().has_event())
    return std::nullopt;
  if (fetcher.is_running() && (fetcher.is_lagging() || !fetcher.has_fetched_all())) return std::nullopt;
  return stages_->offsets;
}

const data::WatermarkLimits& Intake::watermark_limits() const { return stages_->merger.watermarks().limits(); }

std::vector<std::string> Intake::protected_inputs() const { return stages_->clocks.protected_inputs(); }

std::uint64_t Intake::key_bytes() const { return stages_->parser.keys().bytes(); }

std::vector<std::string> Intake::news() {
  std::vector<std::string> notes = stages_->fetcher.take_notes();
  std::ranges::move(stages_->journal.take_notes(), std::back_inserter(notes));
  return notes;
}

std::vector<std::string> Intake::warnings() {
  std::ranges::move(stages_->merger.take_warnings(), std::back_inserter(warnings_));
  return std::exchange(warnings_, {});
}

}  // namespace varpulis::live
