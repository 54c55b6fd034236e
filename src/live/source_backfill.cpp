#include "live/source_backfill.h"

#include <fmt/format.h>

namespace varpulis::live {

Result<std::unique_ptr<SourceBackfill>> SourceBackfill::open(const plan::Plan& next,
                                                             const Instance::Surroundings& surroundings,
                                                             Options options) {
  VARPULIS_TRY(auto plan, backfill_plan(next, options.targets, options.from, *surroundings.catalog));
  std::unique_ptr<SourceBackfill> made(new SourceBackfill(surroundings, std::move(options)));
  Instance::Options how{.engine = made->options_.engine, .intake = made->options_.intake};
  how.intake->history = &made->range_;
  how.steps.epoch_size = engine::EpochSize::for_streams(plan->stages.size()).at_most(engine::epoch_events_max(*plan));
  how.steps.needs_whole_objects = [is_needed = made->options_.needs_whole_objects](const plan::Plan& /*running*/) {
    return is_needed;
  };
  how.steps.before_epoch = [own = made.get()](const data::Epoch& epoch) {
    if (!own->first_time_) own->first_time_ = EventTime{epoch.clock[0]};
  };
  const Instance::Surroundings around{.results = made->discarded_,
                                      .catalog = surroundings.catalog,
                                      .clock = surroundings.clock,
                                      .identity = surroundings.identity,
                                      .permissions = surroundings.permissions,
                                      .tell = surroundings.tell};
  VARPULIS_TRY(made->instance_, Instance::open(std::move(plan), around, std::move(how)));
  return made;
}

Result<void> SourceBackfill::begin_pass(HistoryBounds bounds) {
  range_.set_bounds(std::move(bounds));
  return instance_->intake()->start();
}

Result<SourceBackfill::Progress> SourceBackfill::step() {
  const std::uint64_t before = instance_->engine().next_position();
  VARPULIS_TRY(const Deployment::Step step, instance_->step());
  if (step != Deployment::Step::input_ended)
    return instance_->engine().next_position() == before ? Progress::none : Progress::made;
  VARPULIS_CHECK(instance_->pass_on());
  return Progress::pass_complete;
}

/// Broker times need not be event times, so both are limited by the times that the events have had.
EventTime SourceBackfill::missing_until() const {
  const OlderMessages older = range_.older_messages();
  if (!older.exist) return EventTime::min();
  const EventTime start = std::min(options_.from, first_time_.value_or(options_.from));
  return std::max(EventTime{start.ns - 1}, std::min(older.deleted_until, instance_->engine().clock()));
}

bool SourceBackfill::is_useful(const BackfillTarget& target, EventTime missing_until) const {
  const std::string type =
      type_without_history(*instance_->plan(), target.stream, instance_->deployment().types_occurred());
  if (!type.empty()) {
    tell_(Severity::warning,
          fmt::format("stream {} was not backfilled, because the sources had no event of its input type {}. Hint: if "
                      "these events do come from a source, declare them with `.from`",
                      target.stream, type));
  } else if (missing_until >= target.missing_until) {
    tell_(Severity::warning,
          fmt::format("stream {} was not backfilled, because its own state reaches further back than the history, "
                      "which begins at {}. Hint: backfill from an earlier time",
                      target.stream, format_time(missing_until)));
  }
  return type.empty() && missing_until < target.missing_until;
}

Result<BackfilledState> SourceBackfill::finish(EventTime clock, const data::WatermarkLimits& limits) {
  data::EpochBuilder& builder = instance_->deployment().builder();
  if (first_time_) {
    builder.limit_watermarks(limits);
    if (clock > builder.clock()) builder.tick(clock);
    else builder.add_empty_position();
    instance_->deployment().feed();
  }
  BackfilledState result{
      .engine = {.state = instance_->engine().save(), .streams = {}, .missing_until = missing_until()},
      .offsets = known_places(instance_->intake()->places()).sources};
  VARPULIS_CHECK(instance_->engine().check());
  for (const BackfillTarget& target : options_.targets) {
    if (is_useful(target, result.engine.missing_until)) result.engine.streams.push_back(target.stream);
  }
  return result;
}

}  // namespace varpulis::live
