#pragma once
#include <algorithm>
#include <array>
#include <cstdint>
#include <vector>

namespace varpulis::state {

/// A cache of about 1,000 keys whose deadlines passed last, which tells harmful disorder from harmless disorder. It is
/// not saved and differs between shards, so only monitoring may depend on it. Takes 16 KB after the first add().
class ExpiredKeys {
 public:
  void add(std::uint64_t hash, std::int64_t deadline) {
    if (sets_.empty()) sets_.resize(set_count);
    latest_ = std::max(latest_, deadline);
    Set& set = sets_[hash % set_count];
    auto entry = std::ranges::find(set, hash, &Entry::hash);
    if (entry == set.end()) entry = std::ranges::min_element(set, {}, &Entry::deadline);
    if (entry->deadline < deadline) *entry = {.hash = hash, .deadline = deadline};
  }

  [[nodiscard]] bool any_since(std::int64_t time) const { return !sets_.empty() && time <= latest_; }

  /// Whether the key had a deadline at `time` or later. If it may have been evicted, a delay of a tenth of the rule's
  /// `window` decides, so that jitter on a busy stream does not count.
  [[nodiscard]] bool expired_since(std::uint64_t hash, std::int64_t time, std::uint64_t window) const {
    if (!any_since(time)) return false;
    const Set& set = sets_[hash % set_count];
    if (const auto entry = std::ranges::find(set, hash, &Entry::hash); entry != set.end())
      return time <= entry->deadline;
    return time <= std::ranges::min_element(set, {}, &Entry::deadline)->deadline &&
           static_cast<std::uint64_t>(latest_) - static_cast<std::uint64_t>(time) >= window / 10;
  }

 private:
  struct Entry {
    std::uint64_t hash = 0;
    std::int64_t deadline = INT64_MIN;
  };
  using Set = std::array<Entry, 4>;
  static constexpr std::size_t set_count = 256;

  std::vector<Set> sets_;
  std::int64_t latest_ = INT64_MIN;
};

}  // namespace varpulis::state
