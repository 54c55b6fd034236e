#include "compare/run.h"

#include <algorithm>

#include "base/digits.h"
#include "catalog/sink.h"
#include "catalog/unknown_position.h"
#include "data/text.h"
#include "engine/loss_report.h"

namespace varpulis::compare {
namespace {

// Alerts are far larger than the rows that they are made of.
constexpr std::size_t epoch_events_most = 1024;

}  // namespace

Run::Run(const Setup& setup, Parts parts)
    : setup_(setup),
      parts_(std::move(parts)),
      destinations_(destinations_of(*parts_.plan)),
      origins_(*parts_.plan),
      epoch_size_(engine::EpochSize::for_streams(parts_.plan->stages.size())
                      .at_most(std::min(engine::epoch_events_max(*parts_.plan), epoch_events_most))) {}

Result<std::unique_ptr<Run>> Run::open(const Setup& setup, Parts parts) {
  auto run = std::make_unique<Run>(setup, std::move(parts));
  VARPULIS_CHECK(run->start(setup.state));
  run->first_ = run->engine_->next_position();
  return run;
}

Result<std::unique_ptr<Run>> Run::open(const Setup& setup, const whynot::Case& program,
                                       std::shared_ptr<const plan::Plan> plan, whynot::Spectator* spectator) {
  VARPULIS_TRY(std::unique_ptr<codec::EventReader> reader, program.open_events(*plan));
  return open(setup, {.plan = std::move(plan), .reader = std::move(reader), .spectator = spectator});
}

Result<void> Run::start(std::string_view state) {
  engine::EngineOptions options = setup_.engine;
  options.owns_saved_state = true;
  if (parts_.spectator != nullptr || origins_.needs_rows()) options.stage_observer = this;
  if (parts_.spectator != nullptr) options.pattern_observer = parts_.spectator->pattern_observer();
  engine_ = std::make_unique<engine::Engine>(parts_.plan, options, static_cast<engine::OutputSink&>(*this));
  everything_ = data::Projection::all_for(engine_->projection());
  builder_.emplace(parts_.spectator != nullptr ? everything_ : engine_->projection());
  if (state.empty()) return {};
  VARPULIS_CHECK(engine_->load(state));
  builder_->resume(engine_->next_position(), engine_->clock());
  return {};
}

Result<void> Run::restart(Course::Restart how) {
  if (how == Course::Restart::none) return {};
  if (how == Course::Restart::from_checkpoint) return start(engine_->save());
  shifted_ += engine_->next_position();
  origins_ = Origins(*parts_.plan);
  return start({});
}

Result<std::vector<Alert>> Run::step() {
  if (setup_.is_interrupted && setup_.is_interrupted()) return Error(ErrorCode::cancelled, "interrupted");
  if (parts_.course != nullptr) VARPULIS_CHECK(restart(parts_.course->take_restart()));
  origins_.forget_old();
  VARPULIS_TRY(const bool more, parts_.reader->read(*builder_, epoch_size_.next()));
  if (builder_->positions() > 0) {
    positions_ += builder_->positions();
    events_ += builder_->events();
    epoch_ = builder_->finish();
    if (parts_.spectator != nullptr) parts_.spectator->before(epoch_);
    engine_->feed(epoch_);
    epoch_size_.observe(epoch_.positions, produced_.size());
  }
  is_over_ = !more;
  if (is_over_ && (!setup_.has_ended || setup_.has_ended(*parts_.reader))) engine_->finish();
  last_messages_.clear();
  std::vector<Alert> alerts = join_effects(std::exchange(produced_, {}));
  std::erase_if(alerts, [&](const Alert& each) { return each.time > setup_.until; });
  const auto is_untraced = [](const Alert& each) { return !each.origin.match && each.positions.empty(); };
  if (origins_.has_forgotten()) untraced_ += static_cast<std::uint64_t>(std::ranges::count_if(alerts, is_untraced));
  return alerts;
}

std::vector<std::string> Run::losses() const {
  std::vector<std::string> lines = warnings_;
  for (std::string& line : engine::loss_report(engine_->statistics())) lines.push_back(std::move(line));
  if (untraced_ > 0) {
    lines.push_back(
        fmt::format("alerts buffered for longer than {} other matches and windows: {}; these alerts have no timeline, "
                    "and may be listed as gained "
                    "and lost instead of changed",
                    grouped(Origins::kept_max), grouped(untraced_)));
  }
  return lines;
}

std::uint64_t Run::in_input(std::uint64_t position) const {
  if (parts_.course == nullptr || position == catalog::unknown_position || position + shifted_ < first_)
    return position;
  return first_ + parts_.course->position_in_input(position + shifted_ - first_);
}

Alert Run::traced(std::string_view type, EventTime time, std::uint64_t root) const {
  Alert alert{.type = std::string(type), .time = time, .origin = origins_.find(root)};
  if (alert.origin.match) {
    for (const catalog::MatchRecord::Event& event : alert.origin.match->events)
      alert.positions.push_back(in_input(event.position));
  } else if (alert.origin.made) {
    alert.positions = {in_input(alert.origin.made->position)};
  } else if ((root & data::Keys::made_root) == 0) {
    alert.positions = {in_input(root)};
  }
  return alert;
}

void Run::output(const data::Rows& rows, std::size_t begin, std::size_t count) {
  for (std::size_t i = begin; i < begin + count; ++i) {
    Alert effect = traced(rows.type_of(i), rows.time(i), rows.root(i));
    effect.fields = data::row_as_map(*rows.batch, rows.row(i));
    produced_.push_back({.effect = std::move(effect), .root = rows.root(i), .stream = stream_});
  }
}

void Run::alert(std::string_view stream, std::string_view message, std::string_view webhook) {
  Alert effect = traced(stream, next_message_.time, next_message_.root);
  effect.message = message;
  effect.severity = next_message_.severity;
  if (!webhook.empty()) last_messages_[next_message_.root] = produced_.size();
  produced_.push_back({.effect = std::move(effect), .root = next_message_.root, .stream = stream});
}

void Run::write(std::size_t sink, const data::Rows& rows, std::size_t begin, std::size_t count) {
  const std::shared_ptr<const Destination>& to = destinations_[sink];
  const data::Column* const topics = rows.batch->find(catalog::topic_column);
  for (std::size_t i = begin; i < begin + count; ++i) {
    Delivery delivery{.to = to,
                      .topic = topics == nullptr ? to->topic : data::display(topics->value(rows.row(i))),
                      .type = std::string(rows.type_of(i)),
                      .fields = data::row_as_map(*rows.batch, rows.row(i))};
    const auto message = to->for_alerts ? last_messages_.find(rows.root(i)) : last_messages_.end();
    if (message == last_messages_.end())
      produced_.push_back(
          {.effect = traced(stream_, rows.time(i), rows.root(i)), .root = rows.root(i), .stream = stream_});
    Produced& owner = message == last_messages_.end() ? produced_.back() : produced_[message->second];
    owner.effect.deliveries.push_back(std::move(delivery));
  }
}

void Run::warning(std::string_view stream, std::string_view message) {
  warnings_.push_back(fmt::format("{}: {}", stream, message));
}

void Run::use_tables(const catalog::TableAccess* tables) {
  if (parts_.spectator != nullptr) parts_.spectator->use_tables(tables);
}

void Run::rows_passed(std::string_view stream, std::size_t op, const data::Rows& in, const data::Rows& out) {
  origins_.add(stream, op, out);
  if (parts_.spectator != nullptr) parts_.spectator->rows_passed(stream, op, in, out);
}

void Run::stage_left(std::string_view stream, const data::Rows& rows) {
  if (parts_.spectator != nullptr) parts_.spectator->stage_left(stream, rows);
}

Result<void> run_to_end(Run& run, const std::function<void(const std::vector<Alert>&)>& take) {
  while (!run.is_over()) {
    VARPULIS_TRY(const std::vector<Alert> alerts, run.step());
    take(alerts);
  }
  return {};
}

}  // namespace varpulis::compare
