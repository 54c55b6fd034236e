// Each window keeps its N best rows in a heap. Only rows whose sort keys are numbers, timestamps or durations compete;
// the others are all kept, because sorting them can raise warnings.
#include "ops/windows/ranked_window.h"

#include <algorithm>

#include "catalog/notice.h"
#include "data/compare.h"
#include "data/container_bytes.h"
#include "ops/rows/row_snapshot.h"
#include "ops/windows/released_window.h"
#include "ops/windows/window_span.h"
#include "state/keyed_items.h"

namespace varpulis::ops {
namespace {

class RankedWindow final : public WindowedOperator {
 public:
  RankedWindow(const std::shared_ptr<const WindowPlan>& plan, catalog::RowLimit limit)
      : WindowedOperator(plan, plan->tells_span), limit_(std::move(limit)), arriving_(limit_.keys.size()) {}

  [[nodiscard]] catalog::StateUsage usage() const override {
    const std::uint64_t ranking =
        data::array_bytes(sort_keys_) + data::nested_bytes(windows_, [](const Window& window) {
          return data::array_bytes(window.best) + data::array_bytes(window.others);
        });
    return {.keys = keys_in_use(), .rows = store_.size(), .bytes = windows_bytes() + store_.bytes() + ranking};
  }

  void save(state::SnapshotWriter& to) const override {
    WindowedOperator::save(to);
    std::vector<Member> members;
    state::put_slots(to, windows_, [&](const Window& window) {
      window.in_arrival_order(members);
      to.put(std::uint64_t{members.size()});
      for (const Member& member : members) save_row(store_, member.id, to);
    });
  }

  Result<void> load(state::SnapshotReader& from) override {
    VARPULIS_CHECK(WindowedOperator::load(from));
    windows_.clear();
    store_ = {};
    std::uint64_t count = 0;
    VARPULIS_CHECK(from.get(count));
    for (; count > 0; --count) VARPULIS_CHECK(load_window(windows_.emplace_back(), from));
    return {};
  }

 protected:
  void consume(const data::Rows& rows, WindowChanges& changes, catalog::OperatorContext& context,
               catalog::Emitter& out) override {
    using catalog::WindowStep;
    VARPULIS_ASSERT(changes.joining.empty() && changes.script.evicted == 0);
    if (changes.script.slots > windows_.size()) data::resize(windows_, changes.script.slots);
    const std::vector<const data::Column*> columns = key_columns(rows);
    std::vector<std::uint32_t> added, ids, released;
    std::vector<std::size_t> release_of;
    std::vector<Member> members;
    std::uint32_t row = 0;
    std::size_t emission = 0;
    for (const WindowStep& step : changes.script.steps) {
      Window& window = windows_[step.slot];
      if ((step.what & WindowStep::add) != 0) {
        for (std::size_t k = 0; k < columns.size(); ++k)
          arriving_[k] = columns[k] == nullptr ? data::Value() : columns[k]->value(rows.row(row));
        if (!is_outranked(window)) {
          added.push_back(row);
          ids.push_back(store_.reserve());
          admit(window, ids.back());
        }
        ++row;
      }
      if ((step.what & WindowStep::emit) != 0) {
        window.in_arrival_order(members);
        for (const Member& member : members) released.push_back(member.id);
        release_of.resize(released.size(), emission++);
      }
      if ((step.what & WindowStep::clear) != 0) clear(window);
    }
    store_.fill(rows, added, ids);
    if (!released.empty()) out.emit(release_rows(store_, released, release_of, changes, context));
    store_.end();
  }

 private:
  struct Member {
    std::uint64_t arrival = 0;
    std::uint32_t id = 0;
    // `.order_by` sorts each type within the positions that it occupies. In a window of mixed types, the first N rows
    // therefore stay even if they are outranked.
    bool is_pinned = false;
  };
  struct Window {
    std::vector<Member> best;    // a heap with the lowest rank in front
    std::vector<Member> others;  // those that do not compete, and pinned ones that left the heap

    void in_arrival_order(std::vector<Member>& members) const {
      members = best;
      members.insert(members.end(), others.begin(), others.end());
      std::ranges::sort(members, {}, &Member::arrival);
    }
  };

  [[nodiscard]] std::vector<const data::Column*> key_columns(const data::Rows& rows) const {
    std::vector<const data::Column*> columns(arriving_.size());
    for (std::size_t k = 0; k < columns.size() && !rows.empty(); ++k) {
      const std::size_t at = rows.batch->schema->find(limit_.keys[k].field);
      if (at != data::Schema::npos) columns[k] = rows.batch->columns[at].get();
    }
    return columns;
  }

  [[nodiscard]] const data::Value* sort_keys(const Member& member) const {
    return &sort_keys_[member.id * arriving_.size()];
  }

  /// Less: `a` ranks before `b`.
  [[nodiscard]] std::partial_ordering compare(const data::Value* a, const data::Value* b) const {
    for (std::size_t k = 0; k < arriving_.size(); ++k) {
      const auto order = limit_.keys[k].descending ? data::order(b[k], a[k]) : data::order(a[k], b[k]);
      if (std::is_neq(order)) return order;
    }
    return std::partial_ordering::equivalent;
  }

  /// Whether the arriving row is comparable with those in the heap.
  [[nodiscard]] bool competes(const Window& window) const {
    const data::Value* const rival = window.best.empty() ? arriving_.data() : sort_keys(window.best.front());
    for (std::size_t k = 0; k < arriving_.size(); ++k) {
      if (arriving_[k].kind() == data::Kind::text) return false;
      if (data::order(arriving_[k], rival[k]) == std::partial_ordering::unordered) return false;
    }
    return true;
  }

  /// Of the arriving row, which loses ties.
  [[nodiscard]] bool is_outranked(const Window& window) const {
    return window.best.size() == limit_.rows && competes(window) &&
           std::is_gteq(compare(arriving_.data(), sort_keys(window.best.front())));
  }

  /// Adds the arriving row, and discards the one that it displaces.
  void admit(Window& window, std::uint32_t id) {
    auto& [best, others] = window;
    // The first row of the heap is pinned too: it determines the type that competes, also after a restore.
    const bool is_pinned = !others.empty() && (best.empty() || best.size() + others.size() < limit_.rows);
    const Member member{.arrival = arrivals_++, .id = id, .is_pinned = is_pinned};
    if (!competes(window)) {
      if (others.empty()) {
        for (Member& each : best) each.is_pinned = true;
      }
      others.push_back(member);
      return;
    }
    const std::size_t first = id * arriving_.size();
    if (first >= sort_keys_.size()) data::resize(sort_keys_, first + arriving_.size());
    std::ranges::copy(arriving_, &sort_keys_[first]);
    const auto ranks_before = [this](const Member& a, const Member& b) {
      const auto order = compare(sort_keys(a), sort_keys(b));
      return std::is_eq(order) ? a.arrival < b.arrival : std::is_lt(order);
    };
    if (best.size() == limit_.rows) {
      std::ranges::pop_heap(best, ranks_before);
      if (best.back().is_pinned) others.push_back(best.back());
      else store_.erase(best.back().id);
      best.pop_back();
    }
    best.push_back(member);
    std::ranges::push_heap(best, ranks_before);
  }

  void clear(Window& window) {
    for (const Member& member : window.best) store_.erase(member.id);
    for (const Member& member : window.others) store_.erase(member.id);
    window.best.clear();
    window.others = std::vector<Member>();  // unbounded, so its memory is released
  }

  /// Ranks the rows again, because they may have been saved with a higher limit or none.
  Result<void> load_window(Window& window, state::SnapshotReader& from) {
    std::uint64_t count = 0;
    VARPULIS_CHECK(from.get(count));
    for (; count > 0; --count) {
      VARPULIS_TRY(const std::uint32_t id, load_row(store_, from));
      for (std::size_t k = 0; k < arriving_.size(); ++k)
        arriving_[k] = store_.gather(limit_.keys[k].field, {&id, 1})->value(0);
      if (is_outranked(window)) store_.erase(id);
      else admit(window, id);
      store_.end();
    }
    return {};
  }

  catalog::RowLimit limit_;
  data::KeptEvents store_;
  data::LargeVector<Window> windows_;         // by slot
  data::LargeVector<data::Value> sort_keys_;  // of the rows in heaps, by id
  std::vector<data::Value> arriving_;         // the sort keys of the arriving row
  std::uint64_t arrivals_ = 0;
};

/// Whether the name has the same value when a row is released as the row's column had on arrival.
bool is_known_on_arrival(const catalog::RowLimit::Key& key) {
  catalog::FieldUse use;
  use.fields.insert(key.field);
  return key.field != "timestamp" && key.field != "event_type" && !catalog::Notice::is_notice(key.field) &&
         !reads_window_span(use);
}

}  // namespace

bool can_rank_on_arrival(const catalog::RowLimit& limit) {
  return limit.rows > 0 && !limit.keys.empty() && std::ranges::all_of(limit.keys, is_known_on_arrival);
}

bool can_rank(const WindowPlan& plan, const catalog::RowLimit& limit) {
  // In a sliding window, an outranked row rises again when better ones expire (window_digest.h).
  return !plan.policy->slides() && can_rank_on_arrival(limit);
}

std::unique_ptr<catalog::Operator> make_ranked_window(const std::shared_ptr<const WindowPlan>& plan,
                                                      catalog::RowLimit limit) {
  return std::make_unique<RankedWindow>(plan, std::move(limit));
}

}  // namespace varpulis::ops
