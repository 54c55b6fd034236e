#include "mqtt/id_ranges.h"

#include <charconv>

namespace varpulis::mqtt {

std::string ranges_of_ids(std::span<const std::uint16_t> ids) {
  std::string text;
  for (std::size_t first = 0, last = 0; first < ids.size(); first = ++last) {
    while (last + 1 < ids.size() && ids[last + 1] == ids[last] + 1) ++last;
    text += fmt::format("{}{}", first == 0 ? "" : ",", ids[first]);
    if (last > first) text += fmt::format("-{}", ids[last]);
  }
  return text;
}

std::vector<std::uint16_t> ids_of_ranges(std::string_view text) {
  std::vector<std::uint16_t> ids;
  const auto take = [&text](std::uint16_t& id) {
    const auto [behind, failure] = std::from_chars(text.data(), text.data() + text.size(), id);
    text.remove_prefix(static_cast<std::size_t>(behind - text.data()));
    return failure == std::errc();
  };
  const auto pass = [&text](char mark) { return text.starts_with(mark) && (text.remove_prefix(1), true); };
  do {
    std::uint16_t first = 0;
    if (!take(first) || (!ids.empty() && first <= ids.back())) break;
    std::uint16_t last = first;
    if (pass('-') && !take(last)) break;
    for (unsigned id = first; id <= last; ++id) ids.push_back(static_cast<std::uint16_t>(id));
  } while (pass(','));
  return ids;
}

}  // namespace varpulis::mqtt
