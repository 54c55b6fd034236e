// Events that are kept for `.selection` as release 0.1 wrote them. What it wrote opens for ever.
#include <algorithm>
#include <iterator>

#include "pattern/combinations/enumerator.h"

namespace varpulis::pattern {

using data::Value;

Result<void> Enumerator::load_v1(state::SnapshotReader& from, std::span<const std::uint32_t> rows, Events& events) {
  const auto damaged = [] {
    return Error(ErrorCode::invalid_data, "corrupt snapshot: the stored events are inconsistent with the pattern");
  };
  VARPULIS_CHECK(from.get(serial_));
  VARPULIS_CHECK(expired_.load(from));
  VARPULIS_CHECK(from.get(most_));
  std::uint64_t keys = 0;
  VARPULIS_CHECK(from.get(keys));
  const bool keyed = program_.partitioned || !program_.shared_key.empty();
  for (std::uint64_t k = 0; k < keys; ++k) {
    Value value;
    VARPULIS_CHECK(from.get(value));
    const std::uint32_t key = keyed ? keys_.find_or_add(std::span<const Value>(&value, 1)).id : 0;
    if ((key + 1) * places_.size() > logs_.size()) logs_.resize((key + 1) * places_.size());
    for (std::size_t p = 0; p < places_.size(); ++p) {
      CandidateLog& own = log(key, p);
      std::uint64_t size = 0;
      VARPULIS_CHECK(from.get(size));
      for (std::uint64_t i = 0; i < size; ++i) {
        Candidate candidate;
        std::uint64_t flags = 0;
        Value row;
        VARPULIS_CHECK(from.get(candidate.serial));
        VARPULIS_CHECK(from.get(candidate.position));
        VARPULIS_CHECK(from.get(candidate.root));
        VARPULIS_CHECK(from.get(candidate.time));
        VARPULIS_CHECK(from.get(flags));
        VARPULIS_CHECK(from.get(row));
        if (!own.empty() && own[own.end() - 1].serial >= candidate.serial) return damaged();
        candidate.may_open = (flags & 1U) != 0;
        candidate.has_matched = (flags & 2U) != 0;
        if (!row.is_missing()) {
          if (row.kind() != data::Kind::integer || static_cast<std::uint64_t>(row.as_integer()) >= rows.size()) return damaged();
          candidate.row = rows[static_cast<std::size_t>(row.as_integer())];
          events.add_reference(candidate.row);
        }
        values_.resize(places_[p].width);
        for (Value& each : values_) VARPULIS_CHECK(from.get(each));
        numbers_.clear();
        if (places_[p].numbers > 0) ranges_->read_numbers(p, values_, numbers_);
        std::ranges::copy(values_, std::back_inserter(own.push(candidate, numbers_)));
        ++candidates_;
      }
    }
  }
  go_on();
  return {};
}

}  // namespace varpulis::pattern
