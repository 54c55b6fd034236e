#include "ops/windows/released_window.h"

#include <deque>

#include "data/container_bytes.h"
#include "data/kept_events.h"
#include "ops/rows/row_snapshot.h"
#include "ops/windows/window_span.h"
#include "state/keyed_items.h"

namespace varpulis::ops {
namespace {

using namespace catalog;

class ReleasedWindow final : public WindowedOperator {
 public:
  ReleasedWindow(const std::shared_ptr<const WindowPlan>& plan, DigestPlanPtr digest)
      : WindowedOperator(plan, plan->tells_span),
        marks_of_rows_(plan->marks_of_rows),
        digest_plan_(std::move(digest)) {}

  [[nodiscard]] StateUsage usage() const override {
    const std::uint64_t ids =
        data::nested_bytes(windows_, [](const std::deque<std::uint32_t>& window) { return data::deque_bytes(window); });
    return {.keys = keys_in_use(),
            .rows = store_.size(),
            .bytes = windows_bytes() + store_.bytes() + ids + (digest_ ? digest_->bytes() : 0)};
  }

  void save(state::SnapshotWriter& to) const override {
    WindowedOperator::save(to);
    state::put_slots(to, windows_, [&](const auto& window) {
      to.put(std::uint64_t{window.size()});
      for (const std::uint32_t id : window) save_row(store_, id, to);
    });
  }
  Result<void> load(state::SnapshotReader& from) override {
    VARPULIS_CHECK(WindowedOperator::load(from));
    windows_.clear();
    store_ = {};
    digest_.reset();
    std::uint64_t slots = 0;
    VARPULIS_CHECK(from.get(slots));
    for (std::uint64_t slot = 0; slot < slots; ++slot) {
      std::uint64_t size = 0;
      VARPULIS_CHECK(from.get(size));
      auto& window = windows_.emplace_back();
      for (std::uint64_t i = 0; i < size; ++i) {
        VARPULIS_TRY(const std::uint32_t id, load_row(store_, from));
        window.push_back(id);
      }
    }
    return {};
  }

 protected:
  void consume(const data::Rows& rows, WindowChanges& changes, OperatorContext& context, Emitter& out) override {
    if (changes.script.slots > windows_.size()) windows_.resize(changes.script.slots);
    if (digest_plan_ && !digest_) begin_digest(context);
    std::vector<std::uint32_t> released, left, joining;  // ids
    std::vector<std::uint32_t> added, ids;      // indices and ids of rows that are kept
    std::vector<std::size_t> release_of;        // by released row: which emission
    std::size_t joined = 0, emission = 0;
    for (const WindowStep& step : changes.script.steps) {
      std::deque<std::uint32_t>& window = windows_[step.slot];
      bool again = false;
      if ((step.what & WindowStep::add) != 0) {
        const std::uint32_t row = changes.joining.empty() ? static_cast<std::uint32_t>(joined) : changes.joining[joined];
        ++joined;
        again = row == WindowChanges::rotated;
        if (!again) {
          added.push_back(row);
          ids.push_back(store_.reserve());
        }
        window.push_back(again ? window.front() : ids.back());
        if (digest_) joining.push_back(window.back());
      }
      for (std::uint32_t i = 0; i < step.evictions; ++i) {
        if (!again) left.push_back(window.front());
        window.pop_front();
      }
      if ((step.what & WindowStep::emit) != 0 && !digest_) {
        released.insert(released.end(), window.begin(), window.end());
        release_of.resize(released.size(), emission++);
      }
      if ((step.what & WindowStep::clear) != 0) {
        left.insert(left.end(), window.begin(), window.end());
        window.clear();
      }
    }
    store_.fill(rows, added, ids);
    if (digest_) {
      if (!added.empty())
        digest_->admit(added.size() == rows.size() && std::ranges::is_sorted(added) ? rows : picked(rows, added), ids,
                       context);
      WindowDigest::Release release = digest_->run(changes.script, joining);
      released = std::move(release.ids);
      release_of = std::move(release.emission);
    }
    if (!released.empty()) {
      data::Rows results = release_rows(store_, released, release_of, changes, context, marks_of_rows_);
      if (digest_) digest_->complete(results, context);
      out.emit(std::move(results));
    }
    store_.erase(left);
    store_.end();
  }

 private:
  /// Also after load(), with the rows that are in windows.
  void begin_digest(const OperatorContext& context) {
    digest_ = make_digest(*digest_plan_);
    WindowScript script{.steps = {}, .slides = {}, .slots = static_cast<std::uint32_t>(windows_.size())};
    std::vector<std::uint32_t> ids;
    for (std::uint32_t slot = 0; slot < windows_.size(); ++slot) {
      ids.insert(ids.end(), windows_[slot].begin(), windows_[slot].end());
      script.steps.resize(ids.size(), {.slot = slot, .evictions = 0, .what = WindowStep::add});
    }
    digest_->admit_loaded(store_, ids, context);
    static_cast<void>(digest_->run(script, ids));
  }

  static data::Rows picked(const data::Rows& rows, std::span<const std::uint32_t> indices) {
    data::Buffer<std::uint32_t> selection;
    for (const std::uint32_t i : indices) selection.push_back(rows.row(i));
    data::Rows some = rows;
    some.selection = data::Selection::of(std::move(selection));
    return compact(some);
  }

  std::uint8_t marks_of_rows_;
  DigestPlanPtr digest_plan_;  // null: all rows are released
  std::unique_ptr<WindowDigest> digest_;
  data::KeptEvents store_;
  std::vector<std::deque<std::uint32_t>> windows_;  // by slot: rows in the order of arrival
};

}  // namespace

data::Rows release_rows(const data::KeptEvents& store, std::span<const std::uint32_t> ids,
                        std::span<const std::size_t> release_of, const WindowChanges& changes,
                        const OperatorContext& context, std::uint8_t marks_of_rows) {
  data::KeptEvents::Gathered gathered = store.gather(ids);
  data::Keys& to = *gathered.keys;
  to.first_position = context.epoch.first_position;
  for (std::uint8_t& marks : to.flags) marks &= marks_of_rows;
  to.list.resize(ids.size());
  if (changes.any_deadline) to.deadline.resize(ids.size());
  if (changes.any_flags) to.flags.resize(ids.size(), 0);
  for (std::size_t i = 0; i < ids.size(); ++i) {
    const std::size_t emission = release_of[i];
    to.position[i] = changes.position[emission];
    to.list[i] = changes.list[emission];
    if (changes.any_deadline) to.deadline[i] = changes.deadline[emission];
    if (changes.any_flags) to.flags[i] |= changes.flags[emission];
  }
  if (changes.tells_spans) {
    data::Buffer<std::int64_t> start(ids.size()), end(ids.size());
    for (std::size_t i = 0; i < ids.size(); ++i) {
      start[i] = changes.start[release_of[i]];
      end[i] = changes.end[release_of[i]];
    }
    const WindowSpan span{.start = time_column(std::move(start)), .end = time_column(std::move(end))};
    gathered.rows.batch = with_window_span(std::move(gathered.rows.batch), span);
  }
  return gathered.rows;
}

std::unique_ptr<Operator> make_released_window(const std::shared_ptr<const WindowPlan>& plan, DigestPlanPtr digest) {
  return std::make_unique<ReleasedWindow>(plan, std::move(digest));
}

}  // namespace varpulis::ops
