#pragma once
// The events that the recent input of a program stands for.
#include <cstdint>
#include <string>

#include "base/clock.h"
#include "catalog/catalog.h"
#include "journal/program_journal.h"
#include "plan/plan.h"

namespace varpulis::live {

/// Which events are asked for: the latest ones between these event times.
struct Stretch {
  std::int64_t from = INT64_MIN, until = INT64_MAX;  // both belong to it
  std::uint64_t events_max = 0, bytes_max = 0;
};

struct RecentEvents {
  std::string lines;  // `{"event_type", "timestamp", "data"}`, in the order in which they came
  std::uint64_t count = 0;
  std::int64_t first = 0, last = 0;  // the least and the greatest of their times
  bool is_cut = false;               // the stretch has more
};

/// Reads the messages as the program does, but with all types and fields. Bad records are passed over.
[[nodiscard]] Result<RecentEvents> recent_events(journal::ProgramJournal& input, const plan::Plan& plan,
                                                 const catalog::Catalog& catalog, Clock& clock, const Stretch& stretch);

}  // namespace varpulis::live
