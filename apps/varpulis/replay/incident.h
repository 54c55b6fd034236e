#pragma once
// `varpulis replay FOLDER --export FILE`: a part of a recording in one file, to pass on.
#include <optional>

#include "apps/varpulis/replay/recording.h"

namespace varpulis::app {

struct IncidentOptions {
  std::string path;
  std::optional<std::int64_t> from, until;  // by when messages came; the program begins with the state that it had at `from`
  std::vector<std::string> masked;          // fields whose values others stand for
};

/// Writes the file and tells what is in it. `invocation`: with the options of the recording.
[[nodiscard]] Result<void> export_incident(Recording& recording, const IncidentOptions& options, const Invocation& invocation, Session& session);

}  // namespace varpulis::app
