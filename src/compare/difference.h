#pragma once
#include <cstdint>
#include <optional>
#include <vector>

#include "compare/run.h"

namespace varpulis::compare {

enum class Fate : std::uint8_t { gained, lost, changed };
inline constexpr std::array<Fate, 3> fates = {Fate::gained, Fate::lost, Fate::changed};
[[nodiscard]] std::string_view name(Fate fate);

/// An alert that is not the same in two runs. At least one side is set.
struct Differing {
  std::optional<Alert> before, after;
  /// Gained or lost, while both runs have other effects of the same row.
  bool is_partial = false;

  [[nodiscard]] Fate fate() const { return !before ? Fate::gained : !after ? Fate::lost : Fate::changed; }
  /// As it is afterwards, if it is.
  [[nodiscard]] const Alert& alert() const { return after ? *after : *before; }
};

struct Difference {
  std::vector<Differing> alerts;  // by time
  std::uint64_t same = 0;

  [[nodiscard]] std::uint64_t count(Fate fate) const;
};

/// Alerts of one run for which the other one has given no equal so far, at about 1 KB each.
inline constexpr std::size_t unpaired_max = 1'000'000;

/// Takes both runs to their ends, side by side. Alerts that say the same are the same, as often as both have them; of
/// the others, those with one subject are compared effect by effect: an effect that only one has is gained or lost, and
/// the rest is one alert that is the same or has changed. Memory: the alerts that differ. Errors: those of the
/// runs, and more than unpaired_max.
[[nodiscard]] Result<Difference> difference(Run& before, Run& after, const Ignored& ignored);

}  // namespace varpulis::compare
