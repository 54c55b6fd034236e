#pragma once
// A version of a program, compiled so that each of its alerts can be traced to its events.
#include <set>
#include <string>
#include <vector>

#include "whynot/setting.h"

namespace varpulis::compare {

/// Of a longer match the first event and the last one of each step are known.
inline constexpr std::uint32_t match_events_max = 200;

struct Version {
  engine::Compilation written;             // as its author has it: for places and texts
  std::shared_ptr<const plan::Plan> plan;  // that runs; its windows also tell when they began and ended

  [[nodiscard]] static Result<Version> of(const whynot::Case& program);
};

/// The plan of the program with these edits of `version.written`, which do not overlap; null: that is no program.
[[nodiscard]] std::shared_ptr<const plan::Plan> edited_plan(const whynot::Case& program, const Version& version,
                                                            const std::vector<whynot::Edit>& edits);

/// The stages whose rows come out under that type, with all that they read, by name. Where none
/// says so itself, those whose functions or branches may give any type.
[[nodiscard]] std::set<std::string, std::less<>> stages_behind(const plan::Plan& plan, std::string_view type);
/// The stream of the program that a stage is, or is a part of.
[[nodiscard]] std::string_view stream_of(std::string_view stage);

}  // namespace varpulis::compare
