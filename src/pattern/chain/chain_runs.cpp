#include "pattern/chain/chain_runs.h"

#include <algorithm>

#include "data/array_growth.h"
#include "data/resident_bytes.h"
#include "pattern/chain/serial_order.h"

namespace varpulis::pattern {

/// A run that was never in use.
std::uint32_t ChainRuns::add() {
  const auto run = static_cast<std::uint32_t>(runs_.size());
  if (runs_.size() < runs_.capacity()) runs_.emplace_back();
  else data::resize_releasing(runs_, run + 1);
  if (more_values_each_ > 0) data::resize_releasing(more_values_, more_values_.size() + more_values_each_);
  if (more_rows_each_ > 0) data::resize_releasing(more_rows_, more_rows_.size() + more_rows_each_);
  if (more_numbers_each_ > 0) data::resize_releasing(more_numbers_, more_numbers_.size() + more_numbers_each_);
  if (origins_each_ > 0) data::resize_releasing(origins_, origins_.size() + origins_each_);
  return run;
}

void ChainRuns::reserve(std::size_t runs) {
  runs_.reserve(2 * runs);
  more_values_.reserve(2 * runs * more_values_each_);
  more_rows_.reserve(2 * runs * more_rows_each_);
  more_numbers_.reserve(2 * runs * more_numbers_each_);
  origins_.reserve(2 * runs * origins_each_);
}

void ChainRuns::clear() {
  runs_.clear();
  more_values_.clear();
  more_rows_.clear();
  more_numbers_.clear();
  origins_.clear();
  lists_.clear();
  free_ = none;
  live_ = 0;
}

std::vector<std::uint32_t> ChainRuns::in_order() const {
  std::vector<std::uint32_t> runs;
  runs.reserve(live_);
  for (std::uint32_t run = 0; run < runs_.size(); ++run) {
    if (runs_[run].step != 0) runs.push_back(run);
  }
  sort_by_serial(runs, [this](std::uint32_t run) { return runs_[run].serial; });
  return runs;
}

std::uint64_t ChainRuns::bytes() const {
  if (runs_.empty()) return 0;
  const std::uint64_t keys = data::sampled_bytes(runs_.size(), [this](std::size_t run) {
    return runs_[run].is_packed() ? 0 : data::owned_bytes(runs_[run].unpacked());
  });
  return data::array_bytes(runs_) + keys + data::array_bytes(more_values_) + data::owned_bytes(more_values_) +
         data::array_bytes(more_rows_) + data::array_bytes(more_numbers_) + data::array_bytes(origins_) +
         lists_.bytes();
}

// ---- Lists ----

void ChainRuns::leave(std::uint32_t run, std::uint32_t place) {
  ChainRun& own = runs_[run];
  own.waits = false;
  const std::uint32_t first = lists_.first(place);
  if (run != first) {
    runs_[own.previous].next = own.next;
    runs_[own.next == none ? first : own.next].previous = own.previous;
  } else if (own.next == none) {
    lists_.erase(place);
  } else {
    lists_.set_first(place, own.next);
    runs_[own.next].previous = own.previous;
  }
}

}  // namespace varpulis::pattern
