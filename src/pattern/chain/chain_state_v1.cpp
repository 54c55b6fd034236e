// A chain's runs as release 0.1 wrote them. What it wrote opens for ever.
#include "pattern/chain/chain.h"

namespace varpulis::pattern {

Result<void> Chain::load_v1(state::SnapshotReader& from, std::span<const std::uint32_t> rows) {
  VARPULIS_CHECK(expired_.load(from));
  std::uint64_t next_serial = 0, most = 0, count = 0;
  VARPULIS_CHECK(from.get(next_serial));
  VARPULIS_CHECK(from.get(most));
  VARPULIS_CHECK(from.get(count));
  std::size_t row = 0;
  for (std::uint64_t i = 0; i < count; ++i) {
    std::uint64_t serial = 0, step = 0;
    VARPULIS_CHECK(from.get(serial));
    if (serial >= next_serial) return impossible_runs();
    const std::uint32_t run = runs_.open(serial);
    ChainRun& own = runs_[run];
    VARPULIS_CHECK(from.get(own.start));
    VARPULIS_CHECK(from.get(own.position));
    VARPULIS_CHECK(from.get(step));
    if (step == 0 || step >= steps_.size()) return impossible_runs();
    own.step = static_cast<std::uint8_t>(step);
    for (std::size_t v = 0; v < values_; ++v) {
      data::Value value;
      VARPULIS_CHECK(from.get(value));
      runs_.set_value(run, v, std::move(value));
    }
    for (std::uint32_t s = 0; s < own.step; ++s) {
      if (records_) {
        const std::uint64_t position = s == 0 ? own.position : unknown_place;
        runs_.origin(run, s) = {
            .time = own.start, .position = position, .root = program_.has_other_roots ? unknown_place : position};
        runs_.set_row(run, steps_[s].place, none);
      }
      if (!shows(s)) continue;
      if (row == rows.size()) return impossible_runs();
      runs_.set_row(run, steps_[s].place, rows[row++]);
    }
    taken_ += step;
    own.hash = hash_of_values(run);
    join(run);
    enter_expiry(run);
  }
  if (row != rows.size()) return impossible_runs();
  holds_rows_ = row > 0;
  runs_.restore(next_serial, most);
  return {};
}

}  // namespace varpulis::pattern
