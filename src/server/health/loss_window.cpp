#include "server/health/loss_window.h"

#include <algorithm>

namespace varpulis::server {

void LossWindow::observe(Counts counts, std::int64_t date) {
  if (counts.lost < last_.lost || counts.total < last_.total) {
    last_ = {};
    increases_.clear();
  }
  if (counts == last_) return;
  std::erase_if(increases_, [date](const Increase& each) { return date - each.date >= width || each.date > date; });
  increases_.push_back({{.lost = counts.lost - last_.lost, .total = counts.total - last_.total}, date});
  last_ = counts;
}

std::optional<LossWindow::Counts> LossWindow::excess(std::int64_t date) const {
  Counts sum;
  for (const Increase& each : increases_) {
    if (date - each.date >= width && &each != &increases_.back()) continue;
    sum.lost += each.counts.lost;
    sum.total += each.counts.total;
  }
  if (sum.lost == 0 || static_cast<double>(sum.lost) < share_min * static_cast<double>(sum.total)) return std::nullopt;
  // A pattern can count one row several times, and a timer can drop rows without any input.
  if (sum.total == 0) sum.total = sum.lost;
  sum.lost = std::min(sum.lost, sum.total);
  return sum;
}

}  // namespace varpulis::server
