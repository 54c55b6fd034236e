#include "cluster/releases.h"

#include <array>
#include <charconv>

namespace varpulis::cluster {

bool is_later_release(std::string_view one, std::string_view other) {
  const auto numbers_of = [](std::string_view text) {
    std::array<std::uint64_t, 3> numbers{};
    for (std::uint64_t& number : numbers) {
      std::from_chars(text.data(), text.data() + text.size(), number);
      const std::size_t point = text.find('.');
      text = point == std::string_view::npos ? std::string_view() : text.substr(point + 1);
    }
    return numbers;
  };
  return numbers_of(one) > numbers_of(other);
}

}  // namespace varpulis::cluster
