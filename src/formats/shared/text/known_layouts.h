#pragma once
#include <algorithm>
#include <array>
#include <cstdint>
#include <utility>

namespace varpulis::codec {

/// Whether it is worth to look for the layout of a line: an input whose lines are all different soon costs next to nothing.
class LayoutCredit {
 public:
  /// The line that was found is to be read the general way all the same.
  void refuse() {
    credit_ -= cost_of_miss;
    if (credit_ >= 0) return;
    credit_ = 16 * cost_of_miss;
    pause_ = pause_lines;
  }
  /// Whether the layout of another line is worth to be kept.
  [[nodiscard]] bool wants_more() const { return pause_ == 0; }

 protected:
  /// Once for each line.
  [[nodiscard]] bool may_look() {
    if (pause_ == 0) return true;
    --pause_;
    return false;
  }
  void count_hit() {
    if (credit_ < credit_max) ++credit_;
  }

 private:
  // Each line found pays for a look at one that is not.
  static constexpr int credit_max = 4096, cost_of_miss = 8;
  static constexpr std::uint32_t pause_lines = 4096;

  int credit_ = 64 * cost_of_miss;
  std::uint32_t pause_ = 0;  // lines that are not looked at
};

/// A few layouts of an input's lines, which are tried in turn.
template <class Layout>
class KnownLayouts : public LayoutCredit {
 public:
  static constexpr std::size_t layouts_max = 8;

  /// The first layout for which `fits(layout)` is true, from the latest one on; null: there is none.
  template <class Fits>
  [[nodiscard]] Layout* find_if(Fits fits) {
    if (count_ == 0 || !may_look()) return nullptr;
    for (std::size_t i = 0, which = latest_; i < count_; ++i, which = which + 1 == count_ ? 0 : which + 1) {
      if (!fits(layouts_[which])) continue;
      latest_ = which;
      count_hit();
      return &layouts_[which];
    }
    refuse();
    return nullptr;
  }
  /// Keeps one more, in the place of the oldest where there are many.
  void add(Layout layout) {
    latest_ = count_ < layouts_max ? count_++ : oldest_++ % layouts_max;
    layouts_[latest_] = std::move(layout);
  }
  /// Rows are written elsewhere from now on.
  void forget_types() {
    for (std::size_t i = 0; i < count_; ++i) layouts_[i].fields.forget_type();
  }

 private:
  std::array<Layout, layouts_max> layouts_;
  std::size_t count_ = 0, latest_ = 0, oldest_ = 0;
};

}  // namespace varpulis::codec
