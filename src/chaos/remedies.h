#pragma once
// Changes of a program that may make it proof against a fault, as edits of its text. Whether they do, a run tells.
#include <set>
#include <string>
#include <vector>

#include "compare/version.h"

namespace varpulis::chaos {

struct Suggestion {
  std::string stream;
  std::string text;  // `.watermark(out_of_order: 300ms)`
};

struct Remedy {
  std::vector<Suggestion> suggestions;  // none: there is no place for it
  std::vector<whynot::Edit> edits;
};

/// Of the stages of `Version::plan`, as compare::stages_behind() gives them.
using Stages = std::set<std::string, std::less<>>;

/// A watermark of `bound` ns for those that keep something between events, or have a shorter one.
[[nodiscard]] Remedy with_watermark(const compare::Version& version, const Stages& stages, std::int64_t bound);
/// The same with a time per key.
[[nodiscard]] Remedy with_key_time(const compare::Version& version, const Stages& stages, std::int64_t bound);
/// `more` ns for the patterns among them that have a time limit.
[[nodiscard]] Remedy with_more_time(const compare::Version& version, const Stages& stages, std::int64_t more);
/// Of events with the same time and fields only the first one reaches them; `within` ns: for how long it is remembered.
[[nodiscard]] Remedy with_distinct(const compare::Version& version, const Stages& stages, std::int64_t within);

}  // namespace varpulis::chaos
