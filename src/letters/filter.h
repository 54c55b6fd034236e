#pragma once
#include <optional>
#include <string>
#include <vector>

#include "base/result.h"
#include "base/time.h"
#include "letters/letter.h"

namespace varpulis::letters {

/// Which letters the user means. What is empty is not asked.
struct Filter {
  std::vector<std::string> ids;
  std::string connector;                 // or the source
  std::string cause;                     // a part of it
  std::optional<EventTime> from, until;  // when they were kept: from this time on, and before that one

  [[nodiscard]] bool is_empty() const { return ids.empty() && connector.empty() && cause.empty() && !from && !until; }
  [[nodiscard]] bool takes(const Letter& letter) const;
};

/// A filter out of texts: ids with commas between them, times as RFC 3339. Errors name the text that is wrong.
struct FilterTexts {
  std::string ids = {}, connector = {}, cause = {}, from = {}, until = {};
};
[[nodiscard]] Result<Filter> filter_of(const FilterTexts& texts);

}  // namespace varpulis::letters
