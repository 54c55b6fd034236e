#pragma once
// The parts of a comparison in words, as all renderings have them. Texts of events and programs stand in them as they are.
#include <string>

#include "compare/comparison.h"

namespace varpulis::compare {

/// "2 gained, 1 lost, 0 changed"
[[nodiscard]] std::string fates_text(const Difference& difference);
/// "16 events · 2 gained, 1 lost, 0 changed, 5 the same"
[[nodiscard]] std::string summary_text(const Comparison& comparison);
/// Its message, its fields and its receivers.
[[nodiscard]] std::string alert_text(const Alert& alert);
/// "lost only the delivery to Archive; ..."; empty: the difference is not partial.
[[nodiscard]] std::string partial_text(const Differing& alert);
/// `celsius: 91 → 91.5  unit: (none) → "C"`
[[nodiscard]] std::string values_text(const Differing& changed, const Ignored& ignored);
/// "`.within(2m)` → `.within(5m)`", "added `.limit(1)`"; long texts are cut.
[[nodiscard]] std::string change_text(const Change& change);
/// "new.vpl:3"
[[nodiscard]] std::string place_text(const Change& change);
/// "old: stopped by `where(celsius > 90)` of Hot: 88 is 2 below 90"; empty: none was seen.
[[nodiscard]] std::string hindrance_text(const Differing& alert, const Explanation& explanation);
/// What the events of its timeline are to the alert: "its window, 3 events".
[[nodiscard]] std::string timeline_title(const Alert& alert, const catalog::MatchRecord& timeline);
/// For each change: "2 gained, 1 lost", or "no alert differs".
[[nodiscard]] std::vector<std::string> effects_of_changes(const Comparison& comparison);

}  // namespace varpulis::compare
