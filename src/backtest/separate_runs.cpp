#include "backtest/separate_runs.h"

#include <deque>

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
  [[nodiscard]] Tally tally(std::size_t combination) const override {
    return runs_[setting_.grid.variant_of(combination, mask_)].tally();
  }

 private:
  Setting setting_;
  Mask mask_;
  std::deque<ScoredRun> runs_;
};

}  // namespace

Result<std::unique_ptr<Sweep>> make_separate_runs(const Setting& setting, Mask mask) {
  auto runs = std::make_unique<SeparateRuns>(setting, mask);
  VARPULIS_CHECK(runs->build());
  return std::unique_ptr<Sweep>(std::move(runs));
}

}  // namespace varpulis::backtest
