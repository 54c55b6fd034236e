#pragma once
// What really happened: the times at which a rule should have alerted.
#include <optional>
#include <string>
#include <vector>

#include "backtest/time_notation.h"
#include "input/reader.h"

namespace varpulis::backtest {

struct Incident {
  EventTime start, end;                         // both belong to it
  std::vector<std::optional<std::string>> key;  // by column; none: any value
};

struct Incidents {
  std::vector<std::string> columns;  // beside `start` and `end`
  std::vector<Incident> all;
  std::string path;                // for messages
  std::vector<std::string> times;  // as written: the start and the end of each incident

  void remove_column(std::size_t column);
};

/// Reads a table with the columns `start` and `end`. The times stay texts until parse_incident_times(), because only the
/// events show how to read them. Errors: a column or a time is missing, a record is bad, there is no incident.
[[nodiscard]] Result<Incidents> read_incidents(codec::ReaderOptions options);

/// Sets the start and the end of all incidents; an end without a time of day includes that day. Returns the date order
/// that was used, if any. Errors: a time cannot be read, an incident ends before it starts.
[[nodiscard]] Result<DateOrder> parse_incident_times(Incidents& incidents, const TimeNotation& notation,
                                                     std::vector<std::string>& warnings);

}  // namespace varpulis::backtest
