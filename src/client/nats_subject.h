#pragma once
// Subjects of NATS: words between points, of which `*` stands for one and `>` for all that follow.
#include <algorithm>
#include <string_view>

namespace varpulis::client {

/// Whether messages under `subject` come to subscribers of `filter`.
[[nodiscard]] constexpr bool matches_nats_subject(std::string_view filter, std::string_view subject) {
  while (!filter.empty() && !subject.empty()) {
    if (filter == ">") return true;
    const std::string_view wanted = filter.substr(0, filter.find('.')), word = subject.substr(0, subject.find('.'));
    if (wanted != "*" && wanted != word) return false;
    filter.remove_prefix(std::min(filter.size(), wanted.size() + 1));
    subject.remove_prefix(std::min(subject.size(), word.size() + 1));
  }
  return filter.empty() && subject.empty();
}

}  // namespace varpulis::client
