#pragma once
// What really happened: the times at which a rule should have alerted.
#include <optional>
#include <string>
#include <vector>

#include "codec/reader.h"

namespace varpulis::backtest {

struct Incident {
  EventTime start, end;                         // both belong to it
  std::vector<std::optional<std::string>> key;  // by column; none: any value
};

struct Incidents {
  std::vector<std::string> columns;  // beside `start` and `end`
  std::vector<Incident> all;

  void remove_column(std::size_t column);
};

/// Reads a table with the columns `start` and `end` as events are read, and more than once; `options` say how
/// times are written. Errors: a column is missing, a record is bad, a time cannot be read, an incident ends before it
/// starts, there is none.
[[nodiscard]] Result<Incidents> read_incidents(codec::ReaderOptions options);

}  // namespace varpulis::backtest
