#include "backtest/sweep.h"

#include "backtest/separate_runs.h"
#include "backtest/shared_stream.h"

namespace varpulis::backtest {
namespace {

/// By rank, whether a stream that counts reads the stage, directly or through others.
std::vector<bool> read_stages(const plan::Plan& plan, const std::vector<Alerts>& alerts) {
  std::vector<bool> is_read(plan.stages.size());
  for (const plan::Stage& stage : plan.stages) {
    if (alerts[stage.rank] == Alerts::none) continue;
    for (const std::uint32_t rank : stage.needed) is_read[rank] = true;
  }
  return is_read;
}

class SharedStreams final : public Sweep {
 public:
  explicit SharedStreams(std::shared_ptr<const plan::Plan> first) : first_(std::move(first)), times_(*first_) {}

  Result<void> build(const Setting& setting, const std::vector<bool>& is_read) {
    streams_.resize(first_->stages.size());
    for (const plan::Stage& stage : first_->stages) {
      if (!is_read[stage.rank] && setting.alerts[stage.rank] == Alerts::none) continue;
      if (!setting.variants.are_alike()) break;
      has_watermarks_ = has_watermarks_ || stage.settings.event_time.has_value();
      streams_[stage.rank] = std::make_unique<SharedStream>(setting, stage, streams_, times_, is_read[stage.rank]);
      VARPULIS_CHECK(needed_.emplace_back(streams_[stage.rank].get())->build());
    }
    return {};
  }
  void feed(const data::Epoch& epoch) override {
    times_.begin(epoch);
    run(Phase::events, epoch);
    next_position_ = epoch.first_position + epoch.positions;
    clock_ = epoch.clock.back();
  }
  void finish() override {
    if (has_deadlines(*first_)) {
      for (SharedStream* stream : needed_) stream->save();
    }
    times_.end_input();
    data::Epoch last;
    last.first_position = next_position_;
    last.clock.push_back(clock_);
    run(Phase::last_deadlines, last);
    run(Phase::rest, last);
  }
  Result<void> rewind() override {
    for (SharedStream* stream : needed_) stream->restore();
    return {};
  }
  [[nodiscard]] Tally tally(std::size_t combination) const override {
    Tally sum;
    for (const SharedStream* stream : needed_) stream->add_to(sum, combination);
    return sum;
  }

 private:
  void run(Phase phase, const data::Epoch& epoch) {
    const runtime::Arrivals arrivals(epoch, has_watermarks_);
    for (SharedStream* stream : needed_) stream->run(phase, arrivals);
  }

  std::shared_ptr<const plan::Plan> first_;  // of the first combination
  RaiseTimes times_;
  std::vector<std::unique_ptr<SharedStream>> streams_;  // by rank; null: not needed
  std::vector<SharedStream*> needed_;                   // those that are not null
  bool has_watermarks_ = false;
  std::uint64_t next_position_ = 0;
  std::int64_t clock_ = 0;
};

/// Why the stage cannot take epochs as a whole, at one time for all variants; empty: it can.
std::string obstacle_of(const plan::Plan& plan, const plan::Stage& stage, Mask watermarks) {
  if (!plan.sql.tables.empty()) return "the program uses SQL";
  if (stage.is_table || !stage.tables.empty()) return fmt::format("{} uses a table", stage.name);
  if (stage.settings.event_time && watermarks != 0) return "a watermark is varied";
  if (std::ranges::find(plan.timers, stage.rank, &plan::Timer::stage) != plan.timers.end()) {
    return fmt::format("{} is a timer", stage.name);
  }
  for (const plan::Component& component : plan.components) {
    if (!component.stepped || !std::ranges::binary_search(component.stages, stage.rank)) continue;
    return fmt::format("{} is evaluated one deadline at a time", stage.name);
  }
  return {};
}

}  // namespace

Result<MadeSweep> make_sweep(const Setting& setting) {
  VARPULIS_TRY(const auto first, setting.variants.plan(0));
  const std::vector<bool> is_read = read_stages(*first, setting.alerts);
  // The bound of one stream counts for all that read the same type.
  const Mask watermarks = setting.dependence.of_calls("watermark") | setting.dependence.of_calls("allowed_lateness");
  MadeSweep made;
  std::vector<bool> is_needed(first->stages.size());
  for (const plan::Stage& stage : first->stages) {
    if (!is_read[stage.rank] && setting.alerts[stage.rank] == Alerts::none) continue;
    is_needed[stage.rank] = true;
    for (const Mask mask : setting.dependence.of_operators(stage)) made.used |= mask;
    if (stage.settings.event_time) made.used |= watermarks;
    if (made.obstacle.empty()) made.obstacle = obstacle_of(*first, stage, watermarks);
  }
  if (const Mask of_sql = used_sql_constants(setting.grid, setting.variants.tree(), *first, is_needed); of_sql != 0) {
    made.used |= of_sql;
    made.obstacle = "the program uses SQL";
  }
  if (made.obstacle.empty()) {
    auto shared = std::make_unique<SharedStreams>(first);
    VARPULIS_CHECK(shared->build(setting, is_read));
    if (setting.variants.are_alike() && setting.conjuncts.are_alike()) {
      made.sweep = std::move(shared);
      return made;
    }
    made.obstacle = "the values determine which fields the program reads";
  }
  VARPULIS_TRY(made.sweep, make_separate_runs(setting, made.used));
  return made;
}

}  // namespace varpulis::backtest
