#include "ops/patterns/match_identity.h"

#include <algorithm>

#include "catalog/unknown_position.h"
#include "data/compare.h"
#include "data/fingerprint.h"

namespace varpulis::ops {

using data::Value;

namespace {

void add_event(MatchIdentity& identity, const pattern::MatchElements& elements, std::uint32_t element) {
  // Held back by `.watermark`, or changed on the way, an event still is the one that came in; rows that are none stand where they were made.
  const std::uint64_t root = elements.root_of(element);
  const bool is_input = (root & data::Keys::made_root) == 0;
  const std::uint64_t position = root == pattern::unknown_place ? catalog::unknown_position
                                 : is_input                     ? root
                                                                : elements.position_of(element);
  identity.events.push_back(
      {.position = position, .time = {elements.time_of(element)}, .step = elements.step_of(element), .fields = {}});
  identity.rows.push_back(elements.row_of(element));
}

}  // namespace

Value MatchIdentity::positions() const {
  data::Array positions;
  for (const catalog::MatchRecord::Event& event : events) {
    positions.push_back(event.position == catalog::unknown_position ? Value::null() : Value::integer(static_cast<std::int64_t>(event.position)));
  }
  return Value::array(std::move(positions));
}

MatchIdentity MatchIdentities::outline_of(const pattern::Match& match, const pattern::MatchElements& elements) {
  elements_.assign(1, match.first);
  const auto add = [this](std::uint32_t element) {
    if (element != pattern::none && std::ranges::find(elements_, element) == elements_.end())
      elements_.push_back(element);
  };
  std::ranges::for_each(match.of_step, add);
  add(match.last);
  std::ranges::stable_sort(elements_, {}, [&elements](std::uint32_t element) { return elements.position_of(element); });
  MatchIdentity identity;
  for (const std::uint32_t element : elements_) add_event(identity, elements, element);
  identity.left_out = match.events - elements_.size();
  return identity;
}

MatchIdentity MatchIdentities::of(const pattern::Match& match, const pattern::MatchElements& elements, const Value& partition) {
  MatchIdentity identity;
  std::string bytes;
  data::append_bytes(bytes, pattern_.rule);
  data::append_bytes(bytes, data::hash(partition));
  elements.elements_of(match, elements_);
  for (const std::uint32_t element : elements_) {
    add_event(identity, elements, element);
    data::append_bytes(bytes, std::uint64_t{identity.events.back().step});
    data::append_bytes(bytes, identity.events.back().position);
  }
  if (!pattern_.shares_positions) {
    identity.id = data::fingerprint(bytes);
    return identity;
  }
  for (const Value& value : elements.captured_of(match)) data::append_bytes(bytes, data::hash(value));
  identity.id = data::fingerprint(bytes);
  if (const std::uint64_t last = identity.events.back().position; last != last_position_) {
    last_position_ = last;
    given_.clear();
  }
  if (const std::uint64_t before = given_[identity.id]++; before > 0) {
    data::append_bytes(bytes, before);
    identity.id = data::fingerprint(bytes);
  }
  return identity;
}

}  // namespace varpulis::ops
