#include "live/deployment.h"

#include <algorithm>

#include "base/assert.h"
#include "data/fingerprint.h"
#include "data/member_paths.h"
#include "live/backfill.h"
#include "live/route_records.h"

namespace varpulis::live {
namespace {

Deployment::Engines one(std::unique_ptr<engine::Engine> engine) {
  Deployment::Engines engines;
  engines.push_back(std::move(engine));
  return engines;
}

/// What is read by one of the engines or another.
data::Projection united(const Deployment::Engines& engines) {
  if (engines.size() == 1) return engines.front()->projection();
  data::Projection all;
  for (const std::unique_ptr<engine::Engine>& engine : engines) all.add(engine->projection());
  return all;
}

/// The fields that have member paths. Adding them to the projection removes those paths.
data::Projection partly_read_fields(const data::Projection& projection) {
  data::Projection whole;
  for (const std::string& type : projection.types()) {
    for (const std::string& name : projection.find(type)->fields) {
      if (data::is_member_path(name)) whole.add_field(type, data::field_of_member_path(name));
    }
  }
  return whole;
}

/// Empty for none.
std::string fingerprint_of(const std::vector<OutputPlace>& unsent) {
  std::string bytes;
  for (const OutputPlace& each : unsent) data::append_bytes(bytes, each.text);
  return unsent.empty() ? bytes : data::fingerprint(bytes);
}

EventTime first_time(const data::Epoch& epoch) {
  // Epochs of paced runs hold one event; its type may have no rows when no stream reads it, then the clock tells the time.
  for (const data::Rows& rows : epoch.types) {
    if (rows.keys && !rows.keys->time.empty()) return {rows.keys->time[0]};
  }
  return {epoch.clock[0]};
}

}  // namespace

Deployment::Deployment(Engines engines, const Surroundings& surroundings, Options options)
    : engines_(std::move(engines)), surroundings_(surroundings), options_(std::move(options)) {
  const bool needs_clock = options_.is_live || options_.is_paced || surroundings_.checkpoints != nullptr;
  VARPULIS_ASSERT(surroundings_.clock != nullptr || !needs_clock);
  VARPULIS_ASSERT(engines_.size() == 1 || surroundings_.checkpoints == nullptr);
  if (options_.is_paced) options_.epoch_size = engine::EpochSize::fixed(1);
  make_builder();
  if (!needs_clock) return;
  const std::int64_t now = surroundings_.clock->now();
  idle_clock_.restart({}, now);
  next_checkpoint_ = now + options_.checkpoint_interval;
}

Deployment::Deployment(std::unique_ptr<engine::Engine> engine, const Surroundings& surroundings, Options options)
    : Deployment(one(std::move(engine)), surroundings, std::move(options)) {}

Deployment::~Deployment() {
  if (saving_ && saving_->written.valid()) saving_->written.wait();
}

std::optional<Result<void>> Deployment::Saving::result() {
  if (copy) return copy->result();
  if (written.wait_for(std::chrono::seconds(0)) != std::future_status::ready) return std::nullopt;
  return written.get();
}

void Deployment::make_builder() {
  types_before_ = types_occurred();
  builder_.reset();
  projection_ = options_.reads_everything ? data::Projection::all_for(united(engines_)) : united(engines_);
  const data::Projection partly_read = partly_read_fields(projection_);
  has_member_paths_ = !partly_read.types().empty();
  if (reads_whole_objects_) projection_.add(partly_read);
  builder_ = std::make_unique<data::EpochBuilder>(projection_);
  idle_clock_.forget_plans();
  for (const std::unique_ptr<engine::Engine>& engine : engines_)
    idle_clock_.watch(engine->plan(), engine->idle_timeout());
}

void Deployment::update_nested_projection() {
  if (!has_member_paths_ || !options_.needs_whole_objects || builder_->positions() > 0) return;
  const bool is_needed = options_.needs_whole_objects(engine().plan());
  if (std::exchange(reads_whole_objects_, is_needed) == is_needed) return;
  const std::uint64_t next_position = builder_->next_position();
  const EventTime clock = builder_->clock();
  make_builder();
  builder_->resume(next_position, clock);
}

void Deployment::go_on_from(std::uint64_t next_position, EventTime clock) {
  woken_after_ = UINT64_MAX;
  builder_->resume(next_position, clock);
  idle_clock_.set_clock(clock);
}

std::vector<std::string> Deployment::types_occurred() const {
  std::vector<std::string> types = types_before_;
  if (!builder_) return types;
  for (std::string& type : builder_->types_occurred()) {
    if (std::ranges::find(types_before_, type) == types_before_.end()) types.push_back(std::move(type));
  }
  return types;
}

template <typename Work>
void Deployment::for_each_engine(const Work& work) {
  if (options_.executor) return options_.executor(engines_.size(), [&](std::size_t i) { work(*engines_[i]); });
  for (const std::unique_ptr<engine::Engine>& engine : engines_) work(*engine);
}

std::uint64_t Deployment::given_out() const {
  std::uint64_t given = 0;
  for (const std::unique_ptr<engine::Engine>& engine : engines_) given += engine->given_out();
  return given;
}

void Deployment::drain() {
  for (const std::unique_ptr<engine::Engine>& engine : engines_) engine->drain();
}

void Deployment::feed() {
  if (builder_->positions() == 0) return;
  builder_->finish(epoch_);
  feed(epoch_);
  forget_epoch();
}

/// Of a small epoch the memory stays for the next one, without the events.
void Deployment::forget_epoch() {
  if (epoch_.positions > data::recycled_rows_max) epoch_ = {};
  else epoch_.types.clear();
}

void Deployment::feed(data::Epoch& epoch) {
  if (options_.is_live) count_time_marks(epoch);
  if (options_.filter) options_.filter(epoch);
  if (options_.before_epoch) options_.before_epoch(epoch);
  const std::uint64_t given_before = given_out();
  for_each_engine([&](engine::Engine& engine) { engine.feed(epoch); });
  options_.epoch_size.observe(epoch.positions, given_out() - given_before);
  events_ += epoch.positions - epoch.ticks;
}

void Deployment::finish() {
  feed();
  is_finished_ = true;
  for_each_engine([](engine::Engine& engine) { engine.finish(); });
}

Result<void> Deployment::load(std::string_view snapshot) {
  VARPULIS_TRY(resumed_.changes, engine().load(snapshot));
  go_on_from(engine().next_position(), engine().clock());
  return {};
}

Result<std::vector<plan::StreamChange>> Deployment::reload(std::shared_ptr<const plan::Plan> plan, std::size_t which) {
  VARPULIS_ASSERT(builder_->positions() == 0);
  const std::uint64_t next_position = builder_->next_position();
  const EventTime clock = builder_->clock();
  VARPULIS_TRY(std::vector<plan::StreamChange> changes, engines_[which]->reload(std::move(plan)));
  make_builder();
  go_on_from(next_position, clock);
  return changes;
}

void Deployment::replace(std::unique_ptr<engine::Engine> engine, std::size_t which) {
  VARPULIS_ASSERT(builder_->positions() == 0);
  const std::uint64_t next_position = builder_->next_position();
  const EventTime clock = builder_->clock();
  VARPULIS_ASSERT(engine->next_position() == next_position);
  engines_[which] = std::move(engine);
  renew_fallback();
  make_builder();
  go_on_from(next_position, clock);
}

Result<void> Deployment::restore(std::unique_ptr<engine::Engine> engine, std::string_view snapshot) {
  VARPULIS_ASSERT(engines_.size() == 1 && builder_->positions() == 0);
  drain();
  // It is of the state that ends here. If it fails, so does the next one.
  if (saving_) static_cast<void>(saving_->wait());
  saving_.reset();
  VARPULIS_TRY([[maybe_unused]] const std::vector<plan::StreamChange> changes, engine->load(snapshot));
  engines_.front() = std::move(engine);
  make_builder();
  go_on_from(this->engine().next_position(), this->engine().clock());
  saved_at_ = UINT64_MAX;  // the newest checkpoint is of another state
  renew_fallback();
  return {};
}

Result<bool> Deployment::resume(codec::EventReader& reader) {
  if (surroundings_.checkpoints == nullptr) return true;
  if (!found_) {
    VARPULIS_TRY(found_, surroundings_.checkpoints->latest(resumed_.damaged));
    if (!resumed_.damaged.empty()) renew_fallback();
    if (found_) {
      if (Result<void> loaded = load(found_->engine); !loaded) return std::move(loaded).error().during("restoring the checkpoint");
      std::string().swap(found_->engine);  // an assignment would keep its memory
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

Result<Deployment::Step> Deployment::step(codec::EventReader& reader) {
  Outlets* const outlets = surroundings_.outlets;
  if (outlets != nullptr && outlets->full_until()) {
    VARPULIS_TRY(const Step handed, hand_out(reader, true));
    if (handed != Step::went_on) return handed;
    if (outlets->full_until()) return Step::held_up;
  }
  update_nested_projection();
  const Result<bool> more = reader.read(*builder_, std::min(options_.epoch_size.next(), positions_max_));
  if (more && !*more) return Step::input_ended;
  if (more && options_.is_live && builder_->positions() == 0) VARPULIS_CHECK(tick_if_due(reader));
  if (builder_->positions() > 0) {
    VARPULIS_CHECK(begin_outputs(reader));
    builder_->finish(epoch_);
    if (options_.is_live) idle_clock_.observe(epoch_, surroundings_.clock->now());
    // What was read before an error still counts.
    if (more && options_.is_paced && !wait_for(epoch_)) {
      not_fed_ = epoch_.positions;
      return Step::stopped;
    }
    feed(epoch_);
    forget_epoch();
    VARPULIS_CHECK(engine().check());
    if (surroundings_.checkpoints != nullptr && !unsaved_since_) unsaved_since_ = surroundings_.clock->now();
  }
  const bool at_once = options_.answers_at_once || options_.is_paced;
  if (at_once || !more) drain();
  if (more) return hand_out(reader, at_once);
  if (outlets != nullptr) static_cast<void>(outlets->pass_on(at_once));
  return more.error();
}

/// Passes on what has come out, and saves a checkpoint if one is due.
Result<Deployment::Step> Deployment::hand_out(codec::EventReader& reader, bool at_once) {
  if (Outlets* const outlets = surroundings_.outlets) {
    if (outlets->awaits_checkpoint()) {
      VARPULIS_TRY(const bool is_saved, save(reader));
      if (!is_saved) return Step::unread;
      outlets->note_checkpoint();
    }
    VARPULIS_TRY(const bool is_read, outlets->pass_on(at_once));
    if (!is_read) return Step::unread;
  }
  VARPULIS_TRY(const bool is_saved, save_if_due(reader));
  return is_saved ? Step::went_on : Step::unread;
}

void Deployment::wait_for_room() {
  const std::int64_t latest = surroundings_.clock->now() + 50 * ns_per_ms;
  static_cast<void>(surroundings_.clock->wait_until(std::min(wakes_at().value_or(latest), latest)));
}

Result<void> Deployment::tick_if_due(codec::EventReader& reader) {
  if (builder_->next_position() == 0) return {};
  const EventTime clock = idle_clock_.at(surroundings_.clock->now());
  const std::optional<EventTime> next = next_tick();
  if (!next || clock < *next || clock <= builder_->clock()) return {};
  idle_clock_.note_request(clock);
  VARPULIS_TRY(const bool is_noted, reader.note_tick(clock));
  if (is_noted) builder_->tick(clock);
  return {};
}

std::optional<EventTime> Deployment::next_tick() const {
  if (std::exchange(woken_after_, builder_->next_position()) != builder_->next_position()) {
    wakes_at_.reset();
    for (const std::unique_ptr<engine::Engine>& engine : engines_) {
      if (const std::optional<EventTime> next = engine->wakes_at())
        wakes_at_ = std::min(wakes_at_.value_or(EventTime::max()), *next);
    }
  }
  return wakes_at_ ? std::optional(idle_clock_.tick_for(*wakes_at_)) : std::nullopt;
}

std::optional<std::int64_t> Deployment::wakes_at() const {
  constexpr std::int64_t saving_interval = 10 * ns_per_ms, asking_interval = 100 * ns_per_ms;
  const std::int64_t now = surroundings_.clock->now();
  std::int64_t next = INT64_MAX;
  const bool may_have_changed = engine().next_position() != saved_at_ || !saved_unsent_.empty();
  if (surroundings_.checkpoints != nullptr && may_have_changed) next = next_checkpoint_;
  if (saving_) next = saving_->copy ? std::min(next, now + saving_interval) : INT64_MAX;
  if (const Outlets* const outlets = surroundings_.outlets) {
    next = std::min(next, outlets->looks_at().value_or(INT64_MAX));
    // Time stands still for a program that is held up.
    if (const std::optional<std::int64_t> retry = outlets->full_until()) return std::min(next, *retry);
  }
  if (options_.is_live && builder_->next_position() > 0) {
    // A tick that was asked for and has not come is on its way through the journal.
    if (idle_clock_.awaits_tick()) next = std::min(next, now + asking_interval);
    else if (const std::optional<EventTime> tick = next_tick()) next = std::min(next, idle_clock_.reaches(*tick));
  }
  return next == INT64_MAX ? std::nullopt : std::optional(next);
}

bool Deployment::wait_for(const data::Epoch& epoch) {
  const EventTime time = first_time(epoch);
  if (!first_time_) {
    first_time_ = time;
    start_ = surroundings_.clock->now();
  }
  return surroundings_.clock->wait_until(start_ + (time.ns - first_time_->ns));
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
  if (saving_) VARPULIS_CHECK(take_saved(reader, saving_->wait()));
  Checkpoint checkpoint{.inputs = reader.described(begin_), .engine = {}};
  VARPULIS_CHECK(stage(checkpoint, backlog_bytes(reader)));
  VARPULIS_CHECK(add_outputs(checkpoint, true));
  is_open_ = true;
  return surroundings_.checkpoints->save(checkpoint);
}

Result<void> Deployment::take_saved(codec::EventReader& reader, const Result<void>& result) {
  const Saving saved = std::move(*saving_);
  saving_.reset();
  if (result) return note_saved(reader, saved.what);
  if (!saved.copy || result.error().code() != ErrorCode::unavailable) return result.error();
  // There is no room for a copy: this process does it, at once.
  options_.saves_aside = false;
  next_checkpoint_ = surroundings_.clock->now();
  return {};
}

/// Since the newest checkpoint. While a sink takes nothing for days, the same one is not written again and again.
bool Deployment::has_changed() {
  if (engine().next_position() != saved_at_) return true;
  return !saved_unsent_.empty() && saved_unsent_ != fingerprint_of(surroundings_.outlets->unsent());
}

Result<bool> Deployment::save_if_due(codec::EventReader& reader) {
  if (surroundings_.checkpoints == nullptr) return true;
  if (saving_) {
    const std::optional<Result<void>> result = saving_->result();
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
  const auto checkpoint = std::make_shared<Checkpoint>(Checkpoint{.inputs = has_begun_ ? taken_places(reader) : found_->inputs, .engine = {}});
  VARPULIS_CHECK(add_outputs(*checkpoint, true));
  const Saved what{.position = engine().next_position(),
                   .begun = surroundings_.clock->now(),
                   .inputs = checkpoint->inputs,
                   .outputs = checkpoint->outputs,
                   .journaled_bytes = journaled_bytes()};
  const std::uint64_t backlog = backlog_bytes(reader);  // takes locks, which a forked process must not do
  const auto save = [&]() -> Result<void> {
    VARPULIS_CHECK(stage(*checkpoint, backlog));
    return surroundings_.checkpoints->save(*checkpoint);
  };
  const bool wants_copy = options_.saves_aside && !waits && engine().threads() == 1;
  auto copy = wants_copy ? os::SnapshotProcess::begin(save) : Error(ErrorCode::unavailable, "not wanted");
  if (copy) {
    saving_.emplace(Saving{.copy = std::move(*copy), .written = {}, .what = what});
  } else if (options_.writer && !waits) {
    VARPULIS_CHECK(stage(*checkpoint, backlog));
    std::future<Result<void>> written = options_.writer([store = surroundings_.checkpoints, checkpoint] { return store->save(*checkpoint); });
    saving_.emplace(Saving{.copy = {}, .written = std::move(written), .what = what});
  } else {
    VARPULIS_CHECK(save());
    VARPULIS_CHECK(note_saved(reader, what));
  }
  return {};
}

Result<bool> Deployment::save(codec::EventReader& reader) {
  if (surroundings_.checkpoints == nullptr) return true;
  if (saving_) VARPULIS_CHECK(take_saved(reader, saving_->wait()));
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
    if (saving_->wait()) saved_at_ = saving_->what.position;
    saving_.reset();
  }
  const bool lacks_outputs =
      !saved_unsent_.empty() || (surroundings_.outlets != nullptr && !surroundings_.outlets->unsent().empty());
  if (surroundings_.checkpoints != nullptr && (engine().next_position() != saved_at_ || is_open_ || lacks_outputs)) {
    Checkpoint last{
        .inputs = has_begun_ ? taken_places(reader) : found_->inputs, .engine = {}, .has_ended = ends_input};
    VARPULIS_CHECK(stage(last, backlog_bytes(reader)));
    last_ = std::move(last);
  }
  if (!ends_input) return {};
  // The same end was reached before, and what it closed was written then.
  if (found_ && found_->has_ended && !has_begun_ && surroundings_.outlets != nullptr) surroundings_.outlets->repeat(found_->outputs);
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
