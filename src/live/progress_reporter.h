#pragma once
// Measures the progress of an independent task for one of its routes.
#include <functional>

#include "engine/output_time_probe.h"
#include "live/task_progress.h"

namespace varpulis::live {

/// Needs no checkpoint: each report follows from the engine's state, and replaces all earlier ones.
class ProgressReporter {
 public:
  struct Task {
    const engine::Engine* engine = nullptr;  // null: it is recovering
    engine::OutputTimeProbe* probe = nullptr;
    std::uint64_t bytes_read = 0;
    std::int64_t max_delay = 0;  // as in engine::EngineOptions
  };

  ProgressReporter(std::string route, std::function<Task()> task) : route_(std::move(route)), task_(std::move(task)) {}

  /// Between steps. None: no report is due. Times are those of Clock::now().
  [[nodiscard]] std::optional<TaskProgress> poll(std::int64_t now);
  /// When poll() has a report although no input arrives.
  [[nodiscard]] std::optional<std::int64_t> due_at() const { return due_at_; }

 private:
  void use_plan(const Task& task);
  void note_input(const Task& task, std::int64_t now);

  std::string route_;
  std::function<Task()> task_;
  const plan::Plan* plan_ = nullptr;
  std::vector<std::string> streams_;  // whose rows can take the route
  std::int64_t idle_timeout_ = 0;
  std::uint64_t position_ = 0, events_ = 0, bytes_read_ = 0;
  std::int64_t input_at_ = 0, next_report_at_ = INT64_MIN;
  std::optional<std::int64_t> due_at_;
  bool has_changed_ = false, was_idle_ = false;  // since and at the last report
};

}  // namespace varpulis::live
