// The digest of a window before `.top` or `.order_by .limit`. It releases the N best rows for those operators to sort.
// As in ranked_window.cpp, only numbers, timestamps and durations compete, and all other rows are released.
#include <cmath>
#include <set>

#include "data/compare.h"
#include "data/container_bytes.h"
#include "ops/windows/window_digest.h"
#include "pattern/truncatable_deque.h"

namespace varpulis::ops {
namespace {

using catalog::WindowStep;

class RankDigest final : public WindowDigest {
 public:
  explicit RankDigest(const DigestPlan& plan) : WindowDigest(plan), limit_(plan.limit) {}

  Release run(const catalog::WindowScript& script, std::span<const std::uint32_t> joining) override {
    while (windows_.size() < script.slots) windows_.emplace_back(this);
    Release release;
    std::size_t joined = 0, emission = 0;
    for (const WindowStep& step : script.steps) {
      Window& window = windows_[step.slot];
      if ((step.what & WindowStep::add) != 0) add(window, joining[joined++]);
      for (std::uint32_t i = 0; i < step.evictions; ++i) evict(window);
      if ((step.what & WindowStep::emit) != 0) {
        emit(window, release.ids);
        release.emission.resize(release.ids.size(), emission++);
      }
      if ((step.what & WindowStep::clear) != 0) window = Window(this);
    }
    return release;
  }

  [[nodiscard]] std::uint64_t bytes() const override {
    constexpr std::uint64_t node_bytes = 64;
    return data::array_bytes(keys_) + data::nested_bytes(windows_, [](const Window& each) {
             return each.members.bytes() + each.others.bytes() + each.ranking.size() * node_bytes;
           });
  }

 protected:
  void note(const data::Rows& rows, std::span<const std::uint32_t> ids, catalog::OperatorContext&) override {
    const std::size_t width = limit_.keys.size();
    keys_.resize(std::max(keys_.size(), (std::ranges::max(ids) + std::size_t{1}) * width));
    for (std::size_t k = 0; k < width; ++k) {
      const data::Column* const column = rows.batch->find(limit_.keys[k].field);
      for (std::size_t i = 0; i < ids.size(); ++i)
        keys_[ids[i] * width + k] = column == nullptr ? data::Value() : column->value(rows.row(i));
    }
  }

 private:
  struct Rival {
    std::uint64_t number = 0;  // in Window::members
    std::uint32_t id = 0;
    std::uint32_t kinds = 0;  // see kinds_of()
  };
  struct RanksBefore {
    const RankDigest* digest;
    bool operator()(const Rival& a, const Rival& b) const {
      if (a.kinds != b.kinds) return a.kinds < b.kinds;
      const std::partial_ordering order = digest->compare(a.id, b.id);
      return std::is_eq(order) ? a.number < b.number : std::is_lt(order);
    }
  };
  using Ranking = std::set<Rival, RanksBefore>;
  struct Member {
    std::uint32_t id = 0;
    bool is_ranked = false;
    Ranking::iterator place = {};
  };
  struct Window {
    explicit Window(const RankDigest* digest) : ranking(RanksBefore{digest}) {}
    pattern::TruncatableDeque<Member> members;
    pattern::TruncatableDeque<std::uint64_t> others;  // the members that have passed and do not compete
    Ranking ranking;
    std::size_t pruned = 0;  // the size of `ranking` after the last prune()
  };

  [[nodiscard]] const data::Value& key(std::uint32_t id, std::size_t k) const {
    return keys_[id * limit_.keys.size() + k];
  }

  /// Less: `a` ranks before `b`.
  [[nodiscard]] std::partial_ordering compare(std::uint32_t a, std::uint32_t b) const {
    for (std::size_t k = 0; k < limit_.keys.size(); ++k) {
      const auto order =
          limit_.keys[k].descending ? data::order(key(b, k), key(a, k)) : data::order(key(a, k), key(b, k));
      if (std::is_neq(order)) return order;
    }
    return std::partial_ordering::equivalent;
  }

  /// Equal for rows whose keys can be compared, with two bits for each key. 0: the row does not compete.
  [[nodiscard]] std::uint32_t kinds_of(std::uint32_t id) const {
    constexpr std::size_t keys_max = 16;
    std::uint32_t kinds = 0;
    for (std::size_t k = 0; k < limit_.keys.size(); ++k) {
      const data::Value& value = key(id, k);
      const bool is_number = value.is_number() && (value.kind() == data::Kind::integer || !std::isnan(value.as_real()));
      const std::uint32_t kind = is_number                               ? 1
                                 : value.kind() == data::Kind::timestamp ? 2
                                 : value.kind() == data::Kind::duration  ? 3
                                                                         : 0;
      if (kind == 0 || k == keys_max) return 0;
      kinds = kinds << 2U | kind;
    }
    return kinds;
  }

  void add(Window& window, std::uint32_t id) {
    constexpr std::size_t slack = 8;
    const std::uint64_t number = window.members.end();
    window.members.push_back({.id = id});
    if (!has_passed(id)) return;
    const std::uint32_t kinds = kinds_of(id);
    if (kinds == 0) return window.others.push_back(number);
    window.members.back().is_ranked = true;
    window.members.back().place = window.ranking.insert({.number = number, .id = id, .kinds = kinds}).first;
    if (window.ranking.size() > 2 * window.pruned + slack) prune(window);
  }

  /// Drops the rows that N newer ones outrank: they leave the window before those do.
  void prune(Window& window) {
    std::uint32_t kinds = 0;
    for (auto each = window.ranking.begin(); each != window.ranking.end();) {
      // `numbers_` is a heap of the N newest rows so far, with the oldest in front.
      if (std::exchange(kinds, each->kinds) != each->kinds) numbers_.clear();
      if (numbers_.size() == limit_.rows && each->number < numbers_.front()) {
        window.members[each->number].is_ranked = false;
        each = window.ranking.erase(each);
        continue;
      }
      numbers_.push_back((each++)->number);
      std::ranges::push_heap(numbers_, std::greater<>());
      if (numbers_.size() <= limit_.rows) continue;
      std::ranges::pop_heap(numbers_, std::greater<>());
      numbers_.pop_back();
    }
    window.pruned = window.ranking.size();
  }

  static void evict(Window& window) {
    const Member& member = window.members.front();
    if (member.is_ranked) window.ranking.erase(member.place);
    if (!window.others.empty() && window.others.front() == window.members.begin()) window.others.pop_front();
    window.members.pop_front();
  }

  void emit(const Window& window, std::vector<std::uint32_t>& ids) {
    numbers_.clear();
    for (auto each = window.ranking.begin(); each != window.ranking.end() && numbers_.size() < limit_.rows; ++each)
      numbers_.push_back(each->number);
    for (std::uint64_t at = window.others.begin(); at < window.others.end(); ++at)
      numbers_.push_back(window.others[at]);
    // `.order_by` sorts each type within the positions that it occupies, so the types of the first N rows matter.
    // Where several types compete, all rows do.
    const bool is_mixed = !window.ranking.empty() && window.ranking.begin()->kinds != window.ranking.rbegin()->kinds;
    std::uint64_t wanted = is_mixed ? UINT64_MAX : window.others.empty() ? 0 : limit_.rows;
    for (std::uint64_t at = window.members.begin(); at < window.members.end() && wanted > 0; ++at) {
      if (!has_passed(window.members[at].id)) continue;
      numbers_.push_back(at);
      --wanted;
    }
    std::ranges::sort(numbers_);
    numbers_.erase(std::ranges::unique(numbers_).begin(), numbers_.end());
    for (const std::uint64_t number : numbers_) ids.push_back(window.members[number].id);
  }

  catalog::RowLimit limit_;
  std::vector<data::Value> keys_;  // by id and sort key
  std::vector<Window> windows_;    // by slot
  std::vector<std::uint64_t> numbers_;
};

}  // namespace

std::unique_ptr<WindowDigest> make_rank_digest(const DigestPlan& plan) { return std::make_unique<RankDigest>(plan); }

}  // namespace varpulis::ops
