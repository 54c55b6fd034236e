#pragma once
#include <functional>
#include <optional>

#include "chaos/remedies.h"
#include "verify/disorder.h"
#include "verify/runs.h"

namespace varpulis::verify {

struct Recommendation {
  std::string_view setting;  // `per_key`, `out_of_order` or `max_delay`
  std::int64_t value_ns = 0;
  std::vector<chaos::Suggestion> edits;  // one without a stream is a line of the program
  std::uint64_t remaining = 0;           // alerts that still differ
  std::uint64_t side_effects = 0;        // alerts that it changes in event-time order, for example by aligning windows
};

struct Search {
  const whynot::Case& program;
  const compare::Version& version;
  const Runs& runs;
  const Disorder& disorder;
  std::int64_t harmful_delay = 0;  // the longest of an event that changed an alert
  /// True ends the search for a smaller value; null: never.
  std::function<bool()> is_out_of_time = nullptr;
};

/// The setting that leaves the fewest differences, with the smallest round value. None: no setting leaves fewer than
/// `found`. Cost: two runs for each tested value, of which there are about ten.
[[nodiscard]] Result<std::optional<Recommendation>> recommend(const Search& search, const compare::Difference& found);

}  // namespace varpulis::verify
