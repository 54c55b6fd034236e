#pragma once
// The table of metrics, from which all texts about them come. In parts: one for each source of numbers.
#include <span>

#include "telemetry/process_numbers.h"
#include "telemetry/program_numbers.h"
#include "telemetry/samples.h"

namespace varpulis::telemetry {

/// The process and all programs in it.
struct Everything {
  const ProcessNumbers& process;
  std::span<const ProgramNumbers> programs;
  std::size_t summed = 0;  // programs at the end that have no series of their own
};

struct Metric {
  std::string_view group, name;
  MetricKind kind;
  std::string_view labels, help;
  void (*of_program)(const ProgramNumbers& run, Samples& samples) = nullptr;  // null: it is one of the process
  Together together = Together::sum;
  void (*of_process)(const Everything& all, Samples& samples) = nullptr;
};

[[nodiscard]] std::span<const Metric> program_metrics();
[[nodiscard]] std::span<const Metric> server_metrics();
[[nodiscard]] std::span<const Metric> cluster_metrics();
[[nodiscard]] std::span<const Metric> process_metrics();

}  // namespace varpulis::telemetry
