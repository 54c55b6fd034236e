#pragma once
// Whether the rows, alerts and dead letters of a program are those of a server that never crashed.
#include "sim/clients.h"
#include "sim/other_sides.h"

namespace varpulis::sim {

/// What was seen of one program from outside. The caller has all of it.
struct Record {
  const std::map<std::int64_t, Clients::Sent>& sent;
  const std::vector<std::string>& rows;
  const OtherSides& others;
  std::vector<std::string> alerts;   // as alerts_of() describes them
  std::vector<std::string> letters;  // their records
};

/// The first thing that is wrong; empty: nothing is.
///
/// The cluster is free to choose the order of events that were under way together, and which answer of the service
/// counts. The rows say what it has chosen; all else follows from the model.
[[nodiscard]] std::string verdict_on(const Record& record);

}  // namespace varpulis::sim
