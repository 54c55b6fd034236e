#include "backtest/separate_runs.h"

#include <algorithm>
#include <deque>

#include "state/saved_state.h"

namespace varpulis::backtest {
namespace {

class SeparateRuns final : public Sweep {
 public:
  SeparateRuns(const Setting& setting, Mask mask) : setting_(setting), mask_(mask) {}

  Result<void> build() {
    for (std::size_t variant = 0; variant < setting_.grid.variants(mask_); ++variant) {
      VARPULIS_TRY(auto plan, setting_.variants.plan(setting_.grid.combination_of(variant, mask_)));
      runs_.emplace_back(std::move(plan), setting_.alerts, setting_.scorer);
    }
    return {};
  }
  void feed(const data::Epoch& epoch) override {
    for (ScoredRun& run : runs_) run.feed(epoch);
  }
  void finish() override {
    for (ScoredRun& run : runs_) run.finish();
  }
  Result<void> rewind() override {
    for (ScoredRun& run : runs_) VARPULIS_CHECK(run.rewind());
    return {};
  }
  [[nodiscard]] Tally tally(std::size_t combination) const override {
    return runs_[setting_.grid.variant_of(combination, mask_)].tally();
  }

 private:
  Setting setting_;
  Mask mask_;
  std::deque<ScoredRun> runs_;
};

}  // namespace

ScoredRun::ScoredRun(std::shared_ptr<const plan::Plan> plan, const std::vector<Alerts>& alerts, Scorer& scorer)
    : plan_(std::move(plan)),
      is_observed_(std::ranges::find(alerts, Alerts::lines) != alerts.end() ||
                   std::ranges::any_of(plan_->components, &plan::Component::stepped)),
      times_(*plan_),
      sink_(alerts, scorer, times_, tally_),
      graph_(std::make_unique<runtime::Graph>(plan_, runtime::GraphOptions())) {}

void ScoredRun::feed(const data::Epoch& epoch) {
  times_.begin(epoch);
  graph_->run(epoch, sink_, observer());
}

void ScoredRun::finish() {
  if (has_deadlines(*plan_)) {
    state::SavedStateWriter to([&](std::string_view bytes) { before_end_ += bytes; });
    graph_->save(to);
    to.finish();
  }
  times_.end_input();
  graph_->finish(sink_, observer());
}

Result<void> ScoredRun::rewind() {
  const std::string bytes = std::exchange(before_end_, {});
  VARPULIS_TRY(const state::SavedState saved, state::SavedState::open(bytes));
  graph_ = std::make_unique<runtime::Graph>(plan_, runtime::GraphOptions());
  times_.rewind();
  if (const auto loaded = graph_->load(saved); !loaded) return loaded.error();
  return {};
}

Result<std::unique_ptr<Sweep>> make_separate_runs(const Setting& setting, Mask mask) {
  auto runs = std::make_unique<SeparateRuns>(setting, mask);
  VARPULIS_CHECK(runs->build());
  return std::unique_ptr<Sweep>(std::move(runs));
}

}  // namespace varpulis::backtest
