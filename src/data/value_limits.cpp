#include "data/value_limits.h"

#include <utility>

namespace varpulis::data {
namespace {

thread_local std::optional<ValueLimit> exceeded_limit;

/// Adds a lower bound of the written length to `bytes`, and stops beyond the limit.
bool adds_up_to_limit(const Value& value, LimitedText::Write write, std::string& scratch, std::size_t& bytes) {
  const auto fits = [&](std::size_t punctuation, const Value& part) {
    bytes += punctuation;
    return adds_up_to_limit(part, write, scratch, bytes);
  };
  if (value.kind() == Kind::array)
    return std::ranges::all_of(value.as_array(), [&](const Value& each) { return fits(2, each); }) &&
           bytes <= computed_text_bytes_max;
  if (value.kind() == Kind::map)
    return std::ranges::all_of(value.as_map().entries(),
                               [&](const Map::Entry& each) { return fits(each.first.size() + 2, each.second); }) &&
           bytes <= computed_text_bytes_max;
  scratch.clear();
  write(scratch, value);
  bytes += scratch.size();
  return bytes <= computed_text_bytes_max;
}

}  // namespace

Value exceeding(ValueLimit limit) {
  exceeded_limit = limit;
  return {};
}

Value exceeding(ValueSize size) {
  return exceeding(size.depth > computed_depth_max ? ValueLimit::depth : ValueLimit::bytes);
}

std::optional<ValueLimit> take_exceeded_limit() { return std::exchange(exceeded_limit, std::nullopt); }

bool LimitedText::cannot_fit(const Value& container, Write write) const {
  // A small value is written at once, and measured afterwards.
  if (size_of(container).bytes <= computed_text_bytes_max / 8) return false;
  std::string scratch;
  std::size_t bytes = text_.size();
  return !adds_up_to_limit(container, write, scratch, bytes);
}

}  // namespace varpulis::data
