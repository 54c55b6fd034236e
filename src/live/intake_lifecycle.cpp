// Opens and starts an intake, and hands its input to another one.
#include <fmt/format.h>

#include "live/backfill.h"
#include "live/intake_stages.h"

namespace varpulis::live {

Intake::Intake(std::unique_ptr<Stages> stages) : stages_(std::move(stages)) {}

/// What the journal has is safe although it was not read, because the next run recovers it.
Intake::~Intake() {
  if (!stages_->journal.written().empty() && stages_->journal.is_written()) static_cast<void>(acknowledge_written());
}

Result<std::unique_ptr<Intake>> Intake::open(const plan::Plan& plan, const catalog::Catalog& catalog, Clock& clock,
                                             Options options) {
  VARPULIS_TRY(std::vector<InputSpec> inputs, input_specs(plan, catalog, options.takes_requests));
  auto stages = std::make_unique<Stages>(std::move(inputs), clock, std::move(options));
  VARPULIS_CHECK(stages->types.open(stages->origins));
  VARPULIS_CHECK(stages->fetcher.open());
  std::unique_ptr<Intake> intake(new Intake(std::move(stages)));
  intake->use(plan);
  intake->stages_->clocks.protect(intake->stages_->options.protected_inputs);
  return intake;
}

void Intake::use(const plan::Plan& plan) {
  stages_->fetcher.configure(plan);
  stages_->types.configure(plan);
  stages_->clocks.configure(plan);
  stages_->decoder.configure(plan);
  stages_->merger.configure(plan);
}

bool Intake::is_recovering() const { return stages_->journal.is_recovering(); }

Result<void> Intake::end_recovery() {
  has_started_ = true;
  if (const std::uint64_t count = stages_->parser.orphaned_messages(); count > 0)
    stages_->fetcher.add_note(
        fmt::format("skipped {} journal messages from connectors that were removed from the program", count));
  return start();
}

Result<void> Intake::start() {
  const Backfill* const backfill = stages_->options.backfill;
  if (stages_->fetcher.is_running() || (backfill != nullptr && backfill->is_active())) return {};
  VARPULIS_CHECK(stages_->journal.open());
  SourceOffsets offsets = stages_->offsets;
  offsets[{std::string(wait_list_connector), {}}] = stages_->merger.wait_list().encode();
  VARPULIS_CHECK(stages_->journal.look_ahead(offsets, last_arrival_));
  return stages_->fetcher.start(offsets, last_arrival_);
}

Result<bool> Intake::hand_over() {
  VARPULIS_TRY(const bool has_space, secure_input());
  if (!has_space) return false;
  stages_->fetcher.close();
  return secure_input();
}

/// Moves all fetched batches to the journal, or else to where places() has them. False: the disk is full.
Result<bool> Intake::secure_input() {
  InputJournal& journal = stages_->journal;
  VARPULIS_CHECK(journal.write());
  VARPULIS_CHECK(fetch(journal.is_disk_full() ? 0 : SIZE_MAX));
  if (journal.is_disk_full()) return false;
  if (journal.is_written()) VARPULIS_CHECK(acknowledge_written());
  else VARPULIS_CHECK(open_entries(nullptr));
  return true;
}

Result<void> Intake::acknowledge_written() {
  VARPULIS_CHECK(stages_->journal.sync());
  for (const InputJournal::Entry& entry : stages_->journal.written()) stages_->fetcher.note_durable(entry.batch);
  stages_->fetcher.acknowledge();
  return {};
}

Result<void> Intake::take_over_from(const Intake& before, const std::vector<codec::InputPlace>& places) {
  counts_before_ = before.counts();
  bytes_read_ = before.bytes_read_;
  stages_->journal.take_over_recording(before.stages_->journal);
  hold_clock_until(before.stages_->fetcher.outages().held_until());
  codec::Resumption resumption;
  VARPULIS_CHECK(resume(places, resumption));
  return {};
}

void Intake::add_offsets(const SourceOffsets& offsets) { stages_->offsets.insert(offsets.begin(), offsets.end()); }

}  // namespace varpulis::live
