#pragma once
// What is known of a program that runs, for metrics.
#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "codec/bad_record.h"
#include "engine/engine.h"
#include "live/intake_statistics.h"
#include "live/meter.h"
#include "live/sink_ports.h"
#include "live/source_quality.h"
#include "telemetry/issue_labels.h"

namespace varpulis::telemetry {

/// Its way in and out: connectors, checkpoints.
struct LiveStatistics {
  live::IntakeStatistics input;
  std::vector<live::SinkStatistics> sinks;
  std::optional<journal::Journal::Statistics> journal;  // none: there is no journal
  std::optional<std::int64_t> sync_age;                 // ns since it was last synced; none: it was not yet
  std::optional<std::int64_t> checkpoint_age;           // ns, of the newest one; none: there is none
  std::vector<live::SourceQuality> quality = {};
};

/// A program as it was between two steps.
struct ProgramNumbers {
  std::string program;              // its name, without folder and ending: `pipeline` where a metric always has that label
  std::string pipeline, tenant_id;  // labels of all its metrics; empty: left out. Together they tell it from the others
  engine::Statistics engine;
  codec::ReadCounts read;
  LiveStatistics live;
  std::map<std::string, std::string> connector_types;  // by name of the connector
  live::Measured measured;
  std::optional<double> queue_pressure;  // how full the queue in front of it is, 0 to 1; none: it has none
  std::optional<bool> is_up;             // whether it runs, where it should; none: it need not, or is all that the process does
  bool is_paused = false;
  std::optional<bool> is_stalled;       // none outside a server
  std::optional<bool> is_healthy = {};  // likewise, and if it is inactive
  std::vector<IssueLabels> issues = {};
  std::chrono::steady_clock::time_point taken;
};

}  // namespace varpulis::telemetry
