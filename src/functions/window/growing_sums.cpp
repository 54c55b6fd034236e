#include "functions/window/growing_sums.h"

#include <algorithm>
#include <bit>
#include <cmath>

#include "data/quantity.h"
#include "functions/window/argument.h"
#include "functions/window/number_view.h"
#include "sums/small_sums.h"

namespace varpulis::functions {
namespace {

using catalog::WindowStep;
using sums::SmallSums;

/// How many steps from the first on do nothing but add a row to the first one's window. `is_one_window`: all steps add
/// a row to the same one.
std::size_t plain_additions(std::span<const WindowStep> steps, bool is_one_window) {
  constexpr std::size_t together = 8;
  std::size_t plain = 0;
  for (; is_one_window && plain + together <= steps.size(); plain += together) {
    std::uint8_t any = 0;
    for (std::size_t i = 0; i < together; ++i) any |= steps[plain + i].what;
    if (any != WindowStep::add) break;
  }
  while (plain < steps.size() && steps[plain].slot == steps[0].slot && steps[plain].what == WindowStep::add) ++plain;
  return plain;
}

double masked(double number, std::uint64_t bits) {
  return std::bit_cast<double>(std::bit_cast<std::uint64_t>(number) & bits);
}

/// The usual addition to a sum of floats alone. Tells the total, of which the sum keeps the bits `kept`: all or none.
/// False, and nothing has changed, where the addition is not the usual one.
bool add_usually(SmallSums::Small& sum, double number, std::uint64_t kept, double& total) {
  double high = sum.high, low = sum.low;
  if (sum.integers != 0 || !sums::ExactSum::accumulate(high, low, number)) return false;
  total = high + low;
  sum.high = masked(high, kept);
  sum.low = masked(low, kept);
  return true;
}

/// The same for ints.
bool add_usually(SmallSums::Small& sum, std::int64_t number, std::uint64_t kept, double& total) {
  const bool has_floats = (std::bit_cast<std::uint64_t>(sum.high) | std::bit_cast<std::uint64_t>(sum.low)) != 0;
  std::int64_t next = 0;
  if (has_floats || __builtin_add_overflow(sum.integers, number, &next) || !data::is_small_integer(next)) return false;
  total = static_cast<double>(next);
  sum.integers = static_cast<std::int64_t>(static_cast<std::uint64_t>(next) & kept);
  return true;
}

class GrowingSums final : public NumberAggregate {
 public:
  explicit GrowingSums(SumResult wanted) : wanted_(wanted) {}

  void run(const catalog::WindowScript& script, const catalog::WindowColumns& columns, data::ColumnBuilder& results,
           std::size_t first) override {
    VARPULIS_DCHECK(script.evicted == 0);
    sums_.reserve_slots(script.slots);
    views_.read(argument(columns.added, 0), nullptr);
    totals_.resize(script.emitted + std::size_t{1});
    counts_.resize(totals_.size());
    added_ = emitted_ = 0;
    switch (views_.added.shape) {
      case NumberView::Shape::reals: take(script, reinterpret_cast<const double*>(views_.added.words)); break;
      case NumberView::Shape::integers: take(script, reinterpret_cast<const std::int64_t*>(views_.added.words)); break;
      case NumberView::Shape::tagged: take_tagged(script.steps);
    }
    write(results, first);
  }
  void round_results() override { rounds_ = true; }
  [[nodiscard]] std::uint64_t bytes() const override { return sums_.bytes(); }
  [[nodiscard]] std::vector<HeldRows> held() const override {
    std::vector<HeldRows> held(sums_.slots());
    for (std::uint32_t slot = 0; slot < held.size(); ++slot) held[slot].to_last_number = sums_.count(slot);
    return held;
  }
  void save(state::SnapshotWriter& to) const override { sums_.save(to); }
  Result<void> load(state::SnapshotReader& from) override { return sums_.load(from); }

 private:
  static constexpr std::size_t steps_ahead = 48;  // some 100 ns, what main memory takes
  static constexpr std::size_t slots_in_cache = 4096;

  /// Rows of one window that follow each other are added together. Keys in no order have none such, so the search
  /// for them pauses where it has failed.
  template <typename T>
  void take(const catalog::WindowScript& script, const T* numbers) {
    constexpr std::size_t together_min = 8, pause = 256, rows_per_rare_result = 16;
    std::span<const WindowStep> steps = script.steps;
    const bool is_one_window = script.slots == 1 && script.added == steps.size();
    const bool has_rare_results = script.emitted * rows_per_rare_result < steps.size();
    while (!steps.empty()) {
      const std::size_t plain = plain_additions(steps, is_one_window);
      if (plain >= together_min) {
        sums_.add(steps.front().slot, numbers + added_, plain);
        added_ += plain;
        steps = steps.subspan(plain);
      }
      const std::size_t single = std::min(plain >= together_min ? 1 : plain > 1 ? together_min : pause, steps.size());
      if (has_rare_results) take_additions(steps, single, numbers);
      else take_each(steps, single, numbers);
      steps = steps.subspan(single);
    }
  }

  /// The first `count` steps, most of which do nothing but add.
  template <typename T>
  void take_additions(std::span<const WindowStep> steps, std::size_t count, const T* numbers) {
    SmallSums::Small* const sums = sums_.data();
    const bool fetches = sums_.slots() > slots_in_cache;
    const T* number = numbers + added_;
    for (std::size_t i = 0; i < count; ++i) {
      if (fetches && i + steps_ahead < steps.size()) __builtin_prefetch(&sums[steps[i + steps_ahead].slot], 1);
      const WindowStep& step = steps[i];
      if (step.what == WindowStep::add && sums[step.slot].add(*number)) [[likely]] {
        ++number;
        continue;
      }
      if ((step.what & WindowStep::add) != 0) sums_.add(step.slot, *number++);
      end_step(step, emitted_);
      if ((step.what & WindowStep::emit) != 0) ++emitted_;
    }
    added_ = static_cast<std::size_t>(number - numbers);
  }

  /// The same where results are many. Which row ends a window of which key cannot be predicted: each row writes a result, which
  /// counts if it is wanted, and clearing is a mask.
  template <typename T>
  void take_each(std::span<const WindowStep> steps, std::size_t count, const T* numbers) {
    SmallSums::Small* const sums = sums_.data();
    double* const totals = totals_.data();
    std::uint64_t* const counts = counts_.data();
    std::size_t added = added_, emitted = emitted_;
    for (std::size_t i = 0; i < count; ++i) {
      if (i + steps_ahead < steps.size()) __builtin_prefetch(&sums[steps[i + steps_ahead].slot], 1);
      SmallSums::Small& sum = sums[steps[i].slot];
      const std::uint64_t what = steps[i].what;
      const std::uint64_t kept = (what & WindowStep::clear) / WindowStep::clear - 1;
      const bool adds = (what & WindowStep::add) != 0;
      if (adds && add_usually(sum, numbers[added], kept, totals[emitted])) [[likely]] {
        const std::uint64_t rows = sum.count + 1;
        counts[emitted] = rows;
        sum.count = rows & kept;
        ++added;
      } else {
        if (adds) sums_.add(steps[i].slot, numbers[added++]);
        end_step(steps[i], emitted);
      }
      emitted += (what & WindowStep::emit) / WindowStep::emit;
    }
    added_ = added;
    emitted_ = emitted;
  }

  void take_tagged(std::span<const WindowStep> steps) {
    const NumberView& numbers = views_.added;
    for (std::size_t i = 0; i < steps.size(); ++i) {
      if (i + steps_ahead < steps.size()) __builtin_prefetch(sums_.data() + steps[i + steps_ahead].slot, 1);
      const WindowStep& step = steps[i];
      if ((step.what & WindowStep::add) != 0) {
        const Number::Kind kind = numbers.kinds[added_];
        const std::uint64_t word = numbers.words[added_++];
        if (kind == Number::Kind::integer) sums_.add(step.slot, static_cast<std::int64_t>(word));
        else if (kind == Number::Kind::real) sums_.add(step.slot, std::bit_cast<double>(word));
      }
      if (step.what == WindowStep::add) continue;
      end_step(step, emitted_);
      if ((step.what & WindowStep::emit) != 0) ++emitted_;
    }
  }

  /// What a step does behind its addition; `result` is the number that its result has.
  void end_step(const WindowStep& step, std::size_t result) {
    if ((step.what & WindowStep::emit) != 0) {
      totals_[result] = sums_.total(step.slot);
      counts_[result] = sums_.count(step.slot);
      const bool may_be_rounded = wanted_ == SumResult::total && !rounds_ &&
                                  std::fabs(totals_[result]) >= static_cast<double>(data::exact_integer_max);
      if (may_be_rounded) large_.emplace_back(result, sums_.value(step.slot));
    }
    if ((step.what & WindowStep::clear) != 0) sums_.clear(step.slot);
  }

  /// A window without numbers has no average.
  void write(data::ColumnBuilder& results, std::size_t first) {
    std::size_t written = 0;
    const auto write_until = [&](std::size_t end) {
      if (end > written) results.reals(first + written, {totals_.data() + written, end - written});
      written = end;
    };
    for (const auto& [result, value] : large_) {
      write_until(result);
      results.value(first + written++, value);
    }
    large_.clear();
    for (std::size_t i = 0; wanted_ == SumResult::average && i < emitted_; ++i) {
      if (counts_[i] > 0) {
        totals_[i] /= static_cast<double>(counts_[i]);
        continue;
      }
      write_until(i);
      results.null(first + written++);
    }
    write_until(emitted_);
  }

  SumResult wanted_;
  bool rounds_ = false;
  SmallSums sums_;
  // Of the script at hand.
  NumberViews views_;
  data::Buffer<double> totals_;  // by result, and one more
  data::Buffer<std::uint64_t> counts_;
  std::vector<std::pair<std::size_t, Value>> large_;  // by result: those that `totals_` may have rounded
  std::size_t added_ = 0, emitted_ = 0;
};

}  // namespace

std::unique_ptr<NumberAggregate> growing_sums(SumResult wanted) { return std::make_unique<GrowingSums>(wanted); }

}  // namespace varpulis::functions
