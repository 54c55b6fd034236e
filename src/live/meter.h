#pragma once
// What is counted of a program for its metrics.
#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "base/histogram.h"
#include "data/batch.h"
#include "data/epoch_builder.h"

namespace varpulis::live {

struct Measured {
  static constexpr double step_bounds[] = {0.0001, 0.0005, 0.001, 0.005, 0.01, 0.05, 0.1, 0.5, 1};
  static constexpr double checkpoint_bounds[] = {0.001, 0.005, 0.01, 0.05, 0.1, 0.5, 1, 5, 10, 60};

  std::map<std::string, std::uint64_t, std::less<>> events, outputs;  // by type
  Histogram steps{step_bounds};                                       // seconds from reading events to passing on what came of them
  Histogram checkpoints{checkpoint_bounds};                           // seconds for saving one
  std::uint64_t task_fallbacks = 0;   // how often a remote task was rebuilt in this process
  std::uint64_t displaced_tasks = 0;  // that currently do not run on their assigned workers
};

class Meter {
 public:
  /// Before each epoch is fed. `read`: what the program reads; other types are counted as `_other`.
  void look_at(const data::Epoch& epoch, const data::Projection& read);
  /// Results that leave.
  void add_outputs(const data::Rows& rows, std::size_t begin, std::size_t count);
  /// A step that had events.
  void add_step(double seconds) { measured_.steps.add(seconds); }
  void add_checkpoint(std::int64_t ns) { measured_.checkpoints.add(static_cast<double>(ns) / 1e9); }
  void add_task_fallbacks(std::uint64_t count) { measured_.task_fallbacks += count; }
  void set_displaced_tasks(std::uint64_t count) { measured_.displaced_tasks = count; }
  [[nodiscard]] const Measured& measured() const { return measured_; }

 private:
  Measured measured_;
};

}  // namespace varpulis::live
