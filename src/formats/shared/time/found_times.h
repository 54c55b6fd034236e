#pragma once
// What the sample of an input shows of where its times are, and what users are told of it.
#include <optional>
#include <string>
#include <vector>

#include "codec/log_time.h"
#include "formats/shared/time/event_sample.h"

namespace varpulis::codec {

/// Where the times are that the format's own rule does not find. Empty: that rule is all there is.
struct FoundTimes {
  std::string field;                                         // as --time-field names it
  std::vector<std::pair<std::string, std::string>> by_type;  // event types that lack it, and their own
  std::optional<LogTimeForm> in_line;

  [[nodiscard]] bool empty() const { return field.empty() && !in_line; }
  /// Makes decoders read times from there.
  void tell_decoders(DecodeOptions& options) const;
};

/// Judges by a complete sample, and says in a note what it found.
[[nodiscard]] FoundTimes find_times(const EventSample& sample, const DecodeOptions& options, Faults& faults);

/// Says that the events of the sample have no time, and which fields might be meant: before the first result, where the program asks for time.
void tell_lack_of_times(const EventSample& sample, const DecodeOptions& options, Faults& faults);

}  // namespace varpulis::codec
