// The digest of a window before `.aggregate`. It computes the aggregates itself, and releases two rows that carry the
// results: the first one, which has the key as the window spells it, and the latest one, which has its time.
#include <array>
#include <bit>

#include "data/container_bytes.h"
#include "ops/windows/window_digest.h"
#include "ops/windows/window_fold.h"
#include "pattern/truncatable_deque.h"

namespace varpulis::ops {
namespace {

using catalog::WindowScript;
using catalog::WindowStep;

class AggregateDigest final : public WindowDigest {
 public:
  explicit AggregateDigest(const DigestPlan& plan)
      : WindowDigest(plan),
        fold_(plan.aggregate, RootNumbers(catalog::BoundCall()), true, WindowFold::State::from_rows),
        arguments_(fold_.arguments()) {}

  Release run(const WindowScript& script, std::span<const std::uint32_t> joining) override {
    if (windows_.size() < script.slots) windows_.resize(script.slots);
    script_ = {.steps = {}, .slides = {}, .slots = script.slots};
    added_.clear();
    evicted_.clear();
    flags_.clear();
    result_of_.clear();
    Release release;
    std::size_t joined = 0, emission = 0;
    for (const WindowStep& step : script.steps) {
      Window& window = windows_[step.slot];
      WindowStep own{.slot = step.slot};
      if ((step.what & WindowStep::add) != 0) add(window, joining[joined++], own);
      for (std::uint32_t i = 0; i < step.evictions; ++i) evict(window, own);
      if ((step.what & WindowStep::emit) != 0) emit(window, emission++, release, own);
      if ((step.what & WindowStep::clear) != 0) {
        window = {};
        own.what |= WindowStep::clear;
      }
      if (own.what != 0 || own.evictions > 0) script_.steps.push_back(own);
    }
    compute();
    return release;
  }

  void complete(data::Rows& released, catalog::OperatorContext& context) override {
    data::ColumnBuilder digests;
    data::Bitmap first_rows(released.size(), false);
    data::Value digest;
    for (std::size_t i = 0; i < released.size(); ++i) {
      if (i == 0 || result_of_[i] != result_of_[i - 1]) {
        data::Array values(results_.size());
        for (std::size_t k = 0; k < values.size(); ++k) values[k] = results_[k]->value(result_of_[i]);
        digest = data::Value::array(std::move(values));
        first_rows.set(i);
      }
      digests.value(i, digest);
    }
    fold_.report_other_kinds(released.where(first_rows), {}, context);
    released.batch = catalog::with_hidden_column(*released.batch, digest_column, digests.finish(released.size()));
    if (std::ranges::all_of(flags_, [](std::uint8_t flags) { return flags == 0; })) return;
    auto keys = std::make_shared<data::Keys>(*released.keys);
    keys->flags.resize(released.size(), 0);
    for (std::size_t i = 0; i < released.size(); ++i) keys->flags[i] |= flags_[result_of_[i]];
    released.keys = std::move(keys);
  }

  [[nodiscard]] std::uint64_t bytes() const override {
    std::uint64_t bytes =
        fold_.bytes() + data::array_bytes(rows_) +
        data::nested_bytes(windows_, [](const Window& each) { return each.ids.bytes() + each.latest.bytes(); });
    for (const std::vector<data::Value>& values : arguments_)
      bytes += data::array_bytes(values) + data::owned_bytes(values);
    return bytes;
  }

 protected:
  void note(const data::Rows& rows, std::span<const std::uint32_t> ids, catalog::OperatorContext& context) override {
    const std::size_t id_end = std::max<std::size_t>(rows_.size(), std::ranges::max(ids) + std::size_t{1});
    rows_.resize(id_end);
    for (std::size_t i = 0; i < ids.size(); ++i) rows_[ids[i]] = {.time = rows.time(i).ns, .flags = rows.flags(i)};
    const std::vector<data::ColumnPtr> columns = fold_.evaluate_arguments(rows, context);
    for (std::size_t a = 0; a < columns.size(); ++a) {
      arguments_[a].resize(id_end);
      for (std::size_t i = 0; i < ids.size(); ++i) arguments_[a][ids[i]] = columns[a]->value(i);
    }
  }

 private:
  struct Row {
    std::int64_t time = 0;
    std::uint8_t flags = 0;
  };
  /// Rows are numbered as in `ids`.
  struct Window {
    pattern::TruncatableDeque<std::uint32_t> ids;
    pattern::TruncatableDeque<std::uint64_t> latest;  // the rows that have passed and are later than all newer ones
    std::uint64_t first = 0;                          // no row before it has passed
    std::array<std::uint32_t, 8> flagged{};           // by bit: the rows that have passed and have it
  };

  void add(Window& window, std::uint32_t id, WindowStep& step) {
    window.ids.push_back(id);
    if (!has_passed(id)) return;
    while (!window.latest.empty() && rows_[window.ids[window.latest.back()]].time <= rows_[id].time)
      window.latest.pop_back();
    window.latest.push_back(window.ids.end() - 1);
    for (unsigned bits = rows_[id].flags; bits != 0; bits &= bits - 1) ++window.flagged[lowest_bit(bits)];
    added_.push_back(id);
    step.what |= WindowStep::add;
  }

  void evict(Window& window, WindowStep& step) {
    const std::uint32_t id = window.ids.front();
    if (has_passed(id)) {
      if (window.latest.front() == window.ids.begin()) window.latest.pop_front();
      for (unsigned bits = rows_[id].flags; bits != 0; bits &= bits - 1) --window.flagged[lowest_bit(bits)];
      evicted_.push_back(id);
      ++step.evictions;
    }
    window.ids.pop_front();
  }

  void emit(Window& window, std::size_t emission, Release& release, WindowStep& step) {
    if (window.latest.empty()) return;  // no row has passed, so there is no result
    window.first = std::max(window.first, window.ids.begin());
    while (!has_passed(window.ids[window.first])) ++window.first;
    release.ids.push_back(window.ids[window.first]);
    if (window.latest.front() != window.first) release.ids.push_back(window.ids[window.latest.front()]);
    release.emission.resize(release.ids.size(), emission);
    result_of_.resize(release.ids.size(), flags_.size());
    unsigned flags = 0;
    for (unsigned bit = 0; bit < window.flagged.size(); ++bit) flags |= window.flagged[bit] > 0 ? 1U << bit : 0;
    flags_.push_back(static_cast<std::uint8_t>(flags));
    step.what |= WindowStep::emit;
  }

  void compute() {
    script_.added = static_cast<std::uint32_t>(added_.size());
    script_.evicted = static_cast<std::uint32_t>(evicted_.size());
    script_.emitted = static_cast<std::uint32_t>(flags_.size());
    std::vector<data::ColumnPtr> added(arguments_.size()), evicted(arguments_.size());
    for (std::size_t a = 0; a < arguments_.size(); ++a) {
      added[a] = column_of(a, added_);
      if (fold_.wants_evicted(a)) evicted[a] = column_of(a, evicted_);
    }
    results_ = fold_.compute(script_, added, evicted);
  }

  [[nodiscard]] data::ColumnPtr column_of(std::size_t argument, std::span<const std::uint32_t> ids) const {
    data::ColumnBuilder column;
    for (std::size_t i = 0; i < ids.size(); ++i) column.value(i, arguments_[argument][ids[i]]);
    return column.finish(ids.size());
  }
  [[nodiscard]] static std::size_t lowest_bit(unsigned bits) {
    return static_cast<std::size_t>(std::countr_zero(bits));
  }

  WindowFold fold_;
  std::vector<Row> rows_;                            // by id
  std::vector<std::vector<data::Value>> arguments_;  // by argument and id
  std::vector<Window> windows_;                      // by slot
  // Of the last run():
  WindowScript script_;  // over the rows that have passed
  std::vector<std::uint32_t> added_, evicted_;
  std::vector<data::ColumnPtr> results_;  // by call
  std::vector<std::uint8_t> flags_;       // by result
  std::vector<std::size_t> result_of_;    // by released row
};

}  // namespace

std::unique_ptr<WindowDigest> make_aggregate_digest(const DigestPlan& plan) {
  return std::make_unique<AggregateDigest>(plan);
}

}  // namespace varpulis::ops
