#pragma once
// The events that the recent input of a program stands for.
#include <cstdint>
#include <string>

#include "base/clock.h"
#include "catalog/catalog.h"
#include "codec/reader.h"
#include "journal/program_journal.h"
#include "live/recent_input.h"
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

/// The recent input as it was journaled, with the settings that a replay in another process needs.
struct RecordedInput {
  std::string entries = {};                        // in the format of recording_file.h
  bool is_complete = true;                         // they begin with the pipeline's first input
  std::vector<std::string> protected_inputs = {};  // as Intake::protected_inputs()
  std::int64_t idle_timeout = 0, max_delay = 0;

  static auto wire_members(auto& of) {
    return std::tie(of.entries, of.is_complete, of.protected_inputs, of.idle_timeout, of.max_delay);
  }
  /// Takes the latest entries of up to `bytes_max`.
  void set_entries(const RecentInput& input, std::size_t bytes_max);
  /// Puts the entries into `journal`, which outlives the reader, and replays them.
  [[nodiscard]] Result<std::unique_ptr<codec::EventReader>> read(RecentInput& journal, const plan::Plan& plan,
                                                                 const catalog::Catalog& catalog, Clock& clock) const;
};

}  // namespace varpulis::live
