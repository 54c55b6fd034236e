// When and how a deployment saves checkpoints, and how it resumes from one.
#include <algorithm>

#include "data/fingerprint.h"
#include "live/backfill.h"
#include "live/checkpoint_file.h"
#include "live/deployment.h"
#include "live/pending_checkpoint.h"

namespace varpulis::live {
namespace {

/// Empty for none.
std::string fingerprint_of(const std::vector<OutputPlace>& unsent) {
  std::string bytes;
  for (const OutputPlace& each : unsent) data::append_bytes(bytes, each.text);
  return unsent.empty() ? bytes : data::fingerprint(bytes);
}

void warn_of_pause(const Deployment::Options& options, const Error& cause) {
  if (options.warn) options.warn(fmt::format("the pipeline pauses to write a checkpoint: {}", cause.message()));
}

Result<os::SnapshotProcess> begin_snapshot_process(const os::SnapshotProcess::Work& work) {
  VARPULIS_CHECK(PendingCheckpoint::check_free_memory(0));
  return os::SnapshotProcess::begin(work);
}

}  // namespace

Result<void> Deployment::load_found() {
  const std::shared_ptr<const MappedCheckpoint> mapped = std::move(found_->mapped);
  if (!mapped) return load(std::exchange(found_->engine, {}));
  Result<std::vector<plan::StreamChange>> changes = std::vector<plan::StreamChange>();
  mapped->file.scan([&] { changes = engine().load(mapped->parts); });
  VARPULIS_TRY(resumed_.changes, std::move(changes));
  go_on_from(engine().next_position(), engine().clock());
  return {};
}

Result<bool> Deployment::resume(codec::EventReader& reader) {
  if (surroundings_.checkpoints == nullptr) return true;
  if (!found_) {
    VARPULIS_TRY(found_, surroundings_.checkpoints->latest(resumed_.damaged));
    if (!resumed_.damaged.empty()) renew_fallback();
    if (found_) {
      if (Result<void> loaded = load_found(); !loaded)
        return std::move(loaded).error().during("restoring the checkpoint");
      is_found_newest_ = resumed_.damaged.empty() && !options_.has_replica;
      resumed_.after = engine().events();
      saved_at_ = engine().next_position();
    } else {
      found_.emplace();
    }
  }
  if (!found_->inputs.empty()) {
    VARPULIS_TRY(const bool is_done, reader.resume(found_->inputs, resumed_.inputs));
    if (!is_done) return false;
  }
  if (surroundings_.outlets != nullptr) VARPULIS_CHECK(resume_outputs(reader));
  return true;
}

Result<void> Deployment::resume_outputs(const codec::EventReader& reader) {
  begin_ = reader.places();
  const auto is_output = [](const OutputPlace& place) { return place.sink != silences_place; };
  is_open_ = std::ranges::any_of(found_->outputs, is_output) && !found_->has_ended;
  // What events set off that do not come again stays. Pipes that begin alike are not the same for that.
  constexpr std::size_t telling_bytes = 1024;
  const bool is_clear = !options_.is_live || resumed_.inputs.comes_again ||
                        std::ranges::all_of(found_->inputs, [](const codec::InputPlace& place) {
                          return place.front.size() >= telling_bytes || place.front == Backfill::place_name;
                        });
  const bool all_come_again = is_clear && begin_.size() - resumed_.inputs.other_inputs.size() == found_->inputs.size();
  if (is_open_ && all_come_again) VARPULIS_CHECK(surroundings_.outlets->go_back(found_->outputs));
  VARPULIS_TRY(const std::vector<OutputPlace> now, surroundings_.outlets->places());
  outputs_can_go_back_ = !now.empty();
  surroundings_.outlets->take_up(found_->outputs);
  saved_unsent_ = fingerprint_of(surroundings_.outlets->unsent());
  return {};
}

std::vector<codec::InputPlace> Deployment::taken_places(const codec::EventReader& reader) const {
  std::vector<codec::InputPlace> places = reader.places();
  if (not_fed_ > 0) places.front().events -= not_fed_;  // only one input is ever paced
  return places;
}

Result<void> Deployment::add_outputs(Checkpoint& checkpoint, bool with_places) {
  if (surroundings_.outlets == nullptr) return {};
  // Unsent rows first: a sink that has none then stays at its place, and the others say where theirs begin.
  const std::vector<OutputPlace> unsent = surroundings_.outlets->unsent();
  VARPULIS_CHECK(surroundings_.outlets->check_dead_letters());
  if (with_places) {
    VARPULIS_TRY(std::vector<OutputPlace> places, surroundings_.outlets->places());
    for (OutputPlace& place : places) {
      if (std::ranges::find(unsent, place.sink, &OutputPlace::sink) == unsent.end())
        checkpoint.outputs.push_back(std::move(place));
    }
  }
  checkpoint.outputs.insert(checkpoint.outputs.end(), unsent.begin(), unsent.end());
  std::ranges::move(surroundings_.outlets->context(), std::back_inserter(checkpoint.outputs));
  saved_unsent_ = fingerprint_of(unsent);
  return {};
}

std::uint64_t Deployment::backlog_bytes(const codec::EventReader& reader) const {
  if (full_checkpoints_due_ > 0 || reader.needs_checkpoint()) return CheckpointStore::requires_full;
  return journaled_bytes() - journaled_at_full_;
}

Result<void> Deployment::stage(Checkpoint& checkpoint, std::uint64_t backlog) {
  surroundings_.checkpoints->stage(checkpoint, [this](state::SavedStateWriter& to) { engine().save(to); }, backlog);
  return engine().check();
}

Result<void> Deployment::begin_outputs(codec::EventReader& reader) {
  if (std::exchange(has_begun_, true) || !outputs_can_go_back_) return {};
  if (saving_) VARPULIS_CHECK(take_saved(reader, saving_->supersede()));
  Checkpoint checkpoint{.inputs = reader.described(begin_), .engine = {}};
  VARPULIS_CHECK(add_outputs(checkpoint, true));
  is_open_ = true;
  // After a crash it is usually there already, and writing a large state again would delay the first result.
  if (is_found_newest_ && full_checkpoints_due_ == 0 && inputs_bytes(checkpoint) == inputs_bytes(*found_) &&
      outputs_bytes(checkpoint) == outputs_bytes(*found_))
    return {};
  VARPULIS_CHECK(stage(checkpoint, backlog_bytes(reader)));
  return surroundings_.checkpoints->save(checkpoint);
}

Result<void> Deployment::take_saved(codec::EventReader& reader, const Result<void>& result) {
  const std::unique_ptr<PendingCheckpoint> ended = std::move(saving_);
  const Saved saved = std::exchange(being_saved_, {});
  if (result) return note_saved(reader, saved);
  if (!ended->has_lost_snapshot(result.error())) return result.error();
  has_lost_snapshot_ = true;
  if (!options_.writer) warn_of_pause(options_, result.error());  // the owner of a writer logs the failure
  next_checkpoint_ = surroundings_.clock->now();
  return {};
}

/// Since the newest checkpoint. While a sink takes nothing for days, the same one is not written again and again.
bool Deployment::has_changed() {
  if (engine().next_position() != saved_at_ || has_lost_snapshot_) return true;
  return !saved_unsent_.empty() && saved_unsent_ != fingerprint_of(surroundings_.outlets->unsent());
}

Result<bool> Deployment::save_if_due(codec::EventReader& reader) {
  if (surroundings_.checkpoints == nullptr) return true;
  if (saving_) {
    const std::optional<Result<void>> result = saving_->result(surroundings_.clock->now());
    if (!result) return true;
    VARPULIS_CHECK(take_saved(reader, *result));
  }
  if (surroundings_.clock->now() < next_checkpoint_ && !reader.needs_checkpoint()) return true;
  if (has_changed() || (!is_newest_full_ && reader.needs_checkpoint())) {
    drain();
    if (surroundings_.outlets != nullptr) {
      VARPULIS_TRY(const bool is_read, surroundings_.outlets->secure(engine().next_position()));
      if (!is_read) return false;
    }
    if (options_.may_save && !options_.may_save()) {
      next_checkpoint_ = surroundings_.clock->now() + 200 * ns_per_ms;
      return true;
    }
    VARPULIS_CHECK(write_checkpoint(reader, false));
  }
  next_checkpoint_ = surroundings_.clock->now() + options_.checkpoint_interval;
  return true;
}

Result<void> Deployment::write_checkpoint(codec::EventReader& reader, bool waits) {
  const auto checkpoint = std::make_shared<Checkpoint>(
      Checkpoint{.inputs = has_begun_ ? taken_places(reader) : found_->inputs, .engine = {}});
  VARPULIS_CHECK(add_outputs(*checkpoint, true));
  const Saved what{.position = engine().next_position(),
                   .begun = surroundings_.clock->now(),
                   .inputs = checkpoint->inputs,
                   .outputs = checkpoint->outputs,
                   .journaled_bytes = journaled_bytes()};
  const std::uint64_t backlog = backlog_bytes(reader);  // takes locks, which a forked process must not do
  const bool may_fork = !std::exchange(has_lost_snapshot_, false) && !waits && engine().threads() == 1;
  CheckpointStore* const store = surroundings_.checkpoints;
  is_found_newest_ = false;
  if (options_.writer && !waits) {
    const std::shared_ptr<EngineSnapshot> snapshot =
        may_fork && options_.take_snapshot ? options_.take_snapshot() : nullptr;
    if (!snapshot) VARPULIS_CHECK(stage(*checkpoint, backlog));
    const auto write = [store, checkpoint, snapshot, backlog] {
      Result<void> staged;
      if (snapshot)
        store->stage(*checkpoint, [&](state::SavedStateWriter& to) { staged = snapshot->save(to); }, backlog);
      if (staged) return store->save(*checkpoint);
      checkpoint->draft.reset();
      return staged;
    };
    saving_ = std::make_unique<PendingCheckpoint>(options_.writer(write), snapshot);
  } else if (options_.saves_aside && may_fork) {
    const auto write = [&](const os::SnapshotProcess::Write& /*output*/) -> Result<std::string> {
      VARPULIS_CHECK(stage(*checkpoint, backlog));
      VARPULIS_CHECK(store->save(*checkpoint));
      return std::string();
    };
    Result<os::SnapshotProcess> process = begin_snapshot_process(write);
    if (process) saving_ = std::make_unique<PendingCheckpoint>(std::move(*process));
    else if (process.error().code() != ErrorCode::unsupported) warn_of_pause(options_, process.error());
  }
  if (saving_) {
    being_saved_ = what;
    return {};
  }
  VARPULIS_CHECK(stage(*checkpoint, backlog));
  VARPULIS_CHECK(store->save(*checkpoint));
  return note_saved(reader, what);
}

Result<bool> Deployment::save(codec::EventReader& reader) {
  if (surroundings_.checkpoints == nullptr) return true;
  if (saving_) VARPULIS_CHECK(take_saved(reader, saving_->supersede()));
  drain();
  if (surroundings_.outlets != nullptr) {
    VARPULIS_TRY(const bool is_secured, surroundings_.outlets->secure(engine().next_position()));
    if (!is_secured) return false;
    // Another version of the program may write to other places.
    VARPULIS_TRY(const std::vector<OutputPlace> places, surroundings_.outlets->places());
    outputs_can_go_back_ = !places.empty();
    is_open_ = is_open_ || outputs_can_go_back_;
  }
  VARPULIS_CHECK(write_checkpoint(reader, true));
  next_checkpoint_ = surroundings_.clock->now() + options_.checkpoint_interval;
  return true;
}

Result<void> Deployment::note_saved(codec::EventReader& reader, const Saved& saved) {
  if (options_.after_checkpoint) options_.after_checkpoint(surroundings_.clock->now() - saved.begun);
  saved_at_ = saved.position;
  unsaved_since_ = engine().next_position() == saved_at_ ? std::nullopt : std::optional(saved.begun);
  // The newest checkpoint may turn out to be damaged; then the one before it counts.
  // Increments share their base, so they fall back to the checkpoint before that.
  is_newest_full_ = surroundings_.checkpoints->is_newest_full();
  if (is_newest_full_) journaled_at_full_ = saved.journaled_bytes;
  if (is_newest_full_ && !saved_inputs_.empty()) VARPULIS_CHECK(reader.forget_before(saved_inputs_));
  saved_inputs_ = saved.inputs;
  if (full_checkpoints_due_ > 0) --full_checkpoints_due_;
  return surroundings_.outlets == nullptr ? Result<void>() : surroundings_.outlets->commit(saved.outputs);
}

Result<void> Deployment::end(const codec::EventReader& reader, bool ends_input) {
  const auto holds_events = [this] { return options_.holds_events && options_.holds_events(); };
  while (ends_input && holds_events()) {
    VARPULIS_CHECK(options_.release_held(*builder_, options_.epoch_size.next()));
    feed();
  }
  // Their sources have been acknowledged, so the checkpoint must have them even if nothing was processed.
  if (holds_events()) has_begun_ = is_open_ = true;
  drain();
  if (saving_) {
    // If it has failed, the last checkpoint counts for it, and tells why it fails, too.
    if (saving_->supersede()) saved_at_ = being_saved_.position;
    else has_lost_snapshot_ = true;
    saving_.reset();
  }
  const bool lacks_outputs =
      !saved_unsent_.empty() || (surroundings_.outlets != nullptr && !surroundings_.outlets->unsent().empty());
  if (surroundings_.checkpoints != nullptr &&
      (engine().next_position() != saved_at_ || is_open_ || lacks_outputs || has_lost_snapshot_)) {
    Checkpoint last{
        .inputs = has_begun_ ? taken_places(reader) : found_->inputs, .engine = {}, .has_ended = ends_input};
    VARPULIS_CHECK(stage(last, backlog_bytes(reader)));
    last_ = std::move(last);
  }
  if (!ends_input) return {};
  // The same end was reached before, and what it closed was written then.
  if (found_ && found_->has_ended && !has_begun_ && surroundings_.outlets != nullptr)
    surroundings_.outlets->repeat(found_->outputs);
  finish();
  return {};
}

Result<bool> Deployment::close(bool keeps_places) {
  if (!last_) return true;
  if (surroundings_.outlets != nullptr) {
    VARPULIS_TRY(const bool is_read, surroundings_.outlets->secure(engine().next_position()));
    if (!is_read) return false;
  }
  // Behind a program that was stopped in good order there is nothing to take back, and its files may be moved away.
  VARPULIS_CHECK(add_outputs(*last_, last_->has_ended || keeps_places));
  VARPULIS_CHECK(surroundings_.checkpoints->save(*last_));
  last_.reset();
  return true;
}

}  // namespace varpulis::live
