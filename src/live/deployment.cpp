#include "live/deployment.h"

#include <algorithm>

#include "base/assert.h"
#include "catalog/budget_account.h"
#include "data/member_paths.h"
#include "live/checkpoint_file.h"
#include "live/pending_checkpoint.h"
#include "live/route_records.h"
#include "os/memory.h"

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

/// The part of a plan's limit on epochs that results depend on.
std::size_t budget_epoch_limit(const plan::Plan& plan) {
  return std::max<std::size_t>(engine::epoch_events_max(plan), catalog::BudgetAccount::lag_positions);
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
  started_at_ = now;
  idle_clock_.restart({}, now);
  next_checkpoint_ = now + options_.checkpoint_interval;
}

Deployment::Deployment(std::unique_ptr<engine::Engine> engine, const Surroundings& surroundings, Options options)
    : Deployment(one(std::move(engine)), surroundings, std::move(options)) {}

Deployment::~Deployment() = default;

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
  options_.epoch_size = options_.epoch_size.at_most(budget_epoch_limit(engines_[which]->plan()));
  make_builder();
  go_on_from(next_position, clock);
  return changes;
}

void Deployment::replace(std::unique_ptr<engine::Engine> engine, std::size_t which) {
  VARPULIS_ASSERT(builder_->positions() == 0);
  // A backfill may have advanced both.
  const std::uint64_t next_position = engine->next_position();
  const EventTime clock = std::max(builder_->clock(), engine->clock());
  VARPULIS_ASSERT(next_position >= builder_->next_position());
  engines_[which] = std::move(engine);
  options_.epoch_size = options_.epoch_size.at_most(budget_epoch_limit(engines_[which]->plan()));
  renew_fallback();
  make_builder();
  go_on_from(next_position, clock);
}

Result<std::vector<plan::StreamChange>> Deployment::replace_from(const Checkpoint& saved,
                                                                 std::unique_ptr<engine::Engine> engine) {
  engines_.front() = std::move(engine);
  os::release_freed_memory();
  Result<std::vector<plan::StreamChange>> changes = std::vector<plan::StreamChange>();
  if (saved.mapped) saved.mapped->file.scan([&] { changes = engines_.front()->load(saved.mapped->parts); });
  else changes = engines_.front()->load(saved.engine);
  if (changes) replace(std::move(engines_.front()));
  return changes;
}

Result<void> Deployment::restore(std::unique_ptr<engine::Engine> engine, std::string_view snapshot) {
  VARPULIS_ASSERT(engines_.size() == 1 && builder_->positions() == 0);
  drain();
  // It is of the state that ends here. If it fails, so does the next one.
  if (saving_) static_cast<void>(saving_->supersede());
  saving_.reset();
  VARPULIS_TRY([[maybe_unused]] const std::vector<plan::StreamChange> changes, engine->load(snapshot));
  engines_.front() = std::move(engine);
  make_builder();
  go_on_from(this->engine().next_position(), this->engine().clock());
  saved_at_ = UINT64_MAX;  // the newest checkpoint is of another state
  renew_fallback();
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

std::optional<std::int64_t> Deployment::first_tick_at() const {
  const auto scans_file = [](const plan::Timer& timer) { return !timer.version.empty(); };
  for (const std::unique_ptr<engine::Engine>& engine : engines_) {
    if (std::ranges::any_of(engine->plan().timers, scans_file))
      return started_at_ + std::clamp<std::int64_t>(engine->idle_timeout(), ns_per_s, INT64_MAX / 2);
  }
  return std::nullopt;
}

Result<void> Deployment::tick_if_due(codec::EventReader& reader) {
  const std::int64_t now = surroundings_.clock->now();
  const bool is_first = builder_->next_position() == 0;
  if (is_first) {
    if (now < first_tick_at().value_or(INT64_MAX)) return {};
    idle_clock_.restart({surroundings_.clock->date()}, now);  // no event has set the clock
  }
  const EventTime clock = idle_clock_.at(now);
  if (!is_first && (clock < next_tick().value_or(EventTime::max()) || clock <= builder_->clock())) return {};
  idle_clock_.note_request(clock);
  VARPULIS_TRY(const bool is_noted, reader.note_tick(clock));
  if (is_noted) builder_->tick(clock);
  return {};
}

std::optional<EventTime> Deployment::next_tick() const {
  if (std::exchange(woken_after_, builder_->next_position()) != builder_->next_position()) {
    wakes_at_.reset();
    for (const std::unique_ptr<engine::Engine>& engine : engines_) {
      const auto silent_from = [&](const plan::Stage& stage) {
        return idle_clock_.silent_from(stage, engine->idle_timeout());
      };
      if (const std::optional<EventTime> next = engine->wakes_at(silent_from))
        wakes_at_ = std::min(wakes_at_.value_or(EventTime::max()), *next);
    }
  }
  return wakes_at_ ? std::optional(idle_clock_.tick_for(*wakes_at_)) : std::nullopt;
}

std::optional<std::int64_t> Deployment::wakes_at() const {
  constexpr std::int64_t saving_interval = 10 * ns_per_ms, asking_interval = 100 * ns_per_ms;
  const std::int64_t now = surroundings_.clock->now();
  std::int64_t next = INT64_MAX;
  const bool may_have_changed = engine().next_position() != saved_at_ || !saved_unsent_.empty() || has_lost_snapshot_;
  if (surroundings_.checkpoints != nullptr && may_have_changed) next = next_checkpoint_;
  if (saving_) next = saving_->needs_polling() ? std::min(next, now + saving_interval) : INT64_MAX;
  if (const Outlets* const outlets = surroundings_.outlets) {
    next = std::min(next, outlets->looks_at().value_or(INT64_MAX));
    // Time stands still for a program that is held up.
    if (const std::optional<std::int64_t> retry = outlets->full_until()) return std::min(next, *retry);
  }
  if (options_.is_live && builder_->next_position() > 0) {
    // A tick that was asked for and has not come is on its way through the journal.
    if (idle_clock_.awaits_tick()) next = std::min(next, now + asking_interval);
    else if (const std::optional<EventTime> tick = next_tick()) next = std::min(next, idle_clock_.reaches(*tick));
  } else if (const std::optional<std::int64_t> first = options_.is_live ? first_tick_at() : std::nullopt) {
    next = std::min(next, std::max(*first, now + asking_interval));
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

}  // namespace varpulis::live
