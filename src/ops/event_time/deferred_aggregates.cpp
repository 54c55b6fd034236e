#include "ops/event_time/deferred_aggregates.h"

#include "data/column_builder.h"
#include "ops/windows/window_fold.h"

namespace varpulis::ops {
namespace {

class DeferredAggregates final : public ClosedWindows {
 public:
  DeferredAggregates(std::shared_ptr<const AggregatePlan> plan, RootNumbers roots)
      : fold_(std::move(plan), roots, false) {}

  void keep(const data::Rows& rows, catalog::OperatorContext& context, std::vector<std::uint32_t>& ids) override {
    stored_->keep(rows, context, ids);
  }
  void forget(std::uint32_t id) override { stored_->forget(id); }
  void fold(std::uint32_t, KeyRows&, std::uint32_t) override {}
  [[nodiscard]] bool tells_span() const override { return true; }

  void close(std::uint32_t slot, KeyRows& key, const ClosingWindow& window, const catalog::Firing& firing) override {
    using catalog::WindowStep;
    const std::uint32_t size = window.extent.end - window.extent.begin;
    script_.steps.resize(script_.steps.size() + size, {.slot = slot, .evictions = 0, .what = WindowStep::add});
    script_.steps.push_back(
        {.slot = slot, .evictions = 0, .what = static_cast<std::uint8_t>(WindowStep::emit | WindowStep::clear)});
    script_.added += size;
    if (window.is_empty) stamps_.empty.push_back(static_cast<std::uint32_t>(slots_.size()));
    slots_.push_back(slot);
    start_.push_back(window.ends.start);
    end_.push_back(window.ends.end);
    stamps_.position.push_back(firing.position);
    stamps_.time.push_back(
        window.time.value_or(window.is_empty ? window.ends.start : key.time_before(window.extent.end)));
    stamps_.list.push_back(window.list);
    stamps_.deadline.push_back(firing.deadline.ns);
    stamps_.flags.push_back(static_cast<std::uint8_t>((firing.inferred ? data::Keys::inferred : 0) | window.marks));
    stored_->close(slot, key, window, firing);
  }

  void flush(const WindowKeys& keys, std::span<const data::Value> spelled, catalog::OperatorContext& context,
             catalog::Emitter& out) override {
    Released released;
    stored_->flush(keys, spelled, context, released);
    if (slots_.empty()) return;
    const std::vector<data::ColumnPtr> arguments = released.rows.empty()
                                                       ? std::vector(fold_.arguments(), data::ColumnBuilder().finish(0))
                                                       : fold_.evaluate_arguments(released.rows, context);
    const std::vector<data::ColumnPtr> evicted(fold_.arguments());
    script_.slots = keys.slot_end();
    script_.emitted = static_cast<std::uint32_t>(slots_.size());
    if (!fold_.plan().hides_partition() || !stamps_.empty.empty()) stamps_.key = keys_of_results(keys, spelled);
    stamps_.span = {.start = time_column(std::exchange(start_, {})), .end = time_column(std::exchange(end_, {}))};
    fold_.run(std::exchange(script_, {}), arguments, evicted, std::exchange(stamps_, {}), context, out);
    slots_.clear();
  }

  [[nodiscard]] std::size_t pending() const override { return script_.steps.size(); }
  [[nodiscard]] std::uint64_t rows() const override { return stored_->rows(); }
  [[nodiscard]] std::uint64_t bytes() const override { return stored_->bytes() + fold_.bytes(); }
  void save_row(std::uint32_t id, state::SnapshotWriter& to) const override { stored_->save_row(id, to); }
  Result<void> load_row(KeptRow& row, state::SnapshotReader& from) override { return stored_->load_row(row, from); }
  void save(state::SnapshotWriter& to) const override { fold_.save(to); }
  Result<void> load(state::SnapshotReader& from) override { return fold_.load(from); }

 private:
  struct Released final : catalog::Emitter {
    void emit(data::Rows emitted) override { rows = std::move(emitted); }
    data::Rows rows;
  };

  [[nodiscard]] data::ColumnPtr keys_of_results(const WindowKeys& keys, std::span<const data::Value> spelled) const {
    if (spelled.empty()) return keys.keys_of(slots_);
    data::ColumnBuilder column;
    for (std::size_t i = 0; i < spelled.size(); ++i) column.value(i, spelled[i]);
    return column.finish(spelled.size());
  }

  std::unique_ptr<ClosedWindows> stored_ = released_windows(true, 0, nullptr);
  WindowFold fold_;
  // Since the last flush():
  catalog::WindowScript script_;
  std::vector<std::uint32_t> slots_;  // by result
  WindowStamps stamps_;
  data::Buffer<std::int64_t> start_, end_;
};

}  // namespace

std::unique_ptr<ClosedWindows> deferred_aggregates(std::shared_ptr<const AggregatePlan> plan, RootNumbers roots) {
  return std::make_unique<DeferredAggregates>(std::move(plan), roots);
}

}  // namespace varpulis::ops
