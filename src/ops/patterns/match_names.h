#pragma once
#include <optional>
#include <string>
#include <vector>

#include "catalog/pattern.h"

namespace varpulis::ops {

/// A name that an operator after a pattern reads, and where the matcher has its value.
struct MatchName {
  enum class Source : std::uint8_t { step, value, partition };
  std::string name;
  Source source = Source::step;
  std::uint32_t number = 0;  // of the step or the value
  std::string field = {};    // of the step's last event
};

/// The names that an expression reads of a match. None: it reads something else too, or a name is ambiguous.
[[nodiscard]] std::optional<std::vector<MatchName>> names_read(const catalog::PatternDescription& pattern,
                                                               const catalog::Dependence& dependence);
[[nodiscard]] std::vector<std::string> texts_of(const std::vector<MatchName>& names);

}  // namespace varpulis::ops
