#pragma once
#include <algorithm>
#include <vector>

#include "base/time.h"
#include "data/key_class.h"
#include "state/keyed_items.h"

namespace varpulis::state {

/// The greatest end of a window that closed, or deadline of a run that went, for each class of keys: what a row of a key that may have been forgotten
/// is compared with to tell that it is out of order. 8 KB from the first one on.
class ClosedEnds {
 public:
  void add(std::uint32_t key_class, std::int64_t end) {
    if (ends_.empty()) ends_.resize(data::key_classes, EventTime::min().ns);
    ends_[key_class] = std::max(ends_[key_class], end);
    greatest_ = std::max(greatest_, end);
  }
  [[nodiscard]] std::int64_t until(std::uint32_t key_class) const { return ends_.empty() ? EventTime::min().ns : ends_[key_class]; }
  /// Some window that closed ended after `time`.
  [[nodiscard]] bool any_after(std::int64_t time) const { return time < greatest_; }

  void save(SnapshotWriter& to) const {
    if (to.outline() != nullptr) return save_all_classes(to);
    const auto is_set = [](std::int64_t end) { return end != EventTime::min().ns; };
    to.put(static_cast<std::uint64_t>(std::ranges::count_if(ends_, is_set)));
    for (std::uint32_t each = 0; each < ends_.size(); ++each) {
      if (!is_set(ends_[each])) continue;
      to.put(std::uint64_t{each});
      to.put(ends_[each]);
    }
  }
  [[nodiscard]] Result<void> load(SnapshotReader& from) {
    ends_.clear();
    greatest_ = EventTime::min().ns;
    std::uint64_t size = 0;
    VARPULIS_CHECK(from.get(size));
    for (std::uint64_t i = 0; i < size; ++i) {
      std::uint64_t key_class = 0;
      std::int64_t end = 0;
      VARPULIS_CHECK(from.get(key_class));
      VARPULIS_CHECK(from.get(end));
      if (key_class >= data::key_classes)
        return Error(ErrorCode::invalid_data, "corrupt snapshot: a window has an invalid key class");
      add(static_cast<std::uint32_t>(key_class), end);
    }
    return {};
  }

 private:
  /// Every new shard gets all classes: a string that replaces a missing key is not routed by its own class.
  void save_all_classes(SnapshotWriter& to) const {
    const std::uint32_t classes = in_any_shard(to, !ends_.empty()) ? data::key_classes : 0;
    to.put(std::uint64_t{classes});
    for (std::uint32_t each = 0; each < classes; ++each) {
      to.put(std::uint64_t{each});
      put_max(to, until(each));
    }
  }

  std::vector<std::int64_t> ends_;  // by class; empty: no window closed
  std::int64_t greatest_ = EventTime::min().ns;
};

}  // namespace varpulis::state
