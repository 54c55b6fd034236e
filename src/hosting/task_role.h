#pragma once
// What a program does as a stateful task of a partitioned pipeline.
#include "hosting/worker_values.h"

namespace varpulis::hosting {

/// All false for a reader, and for a program that is not a task.
struct TaskRole {
  bool reads_partitions = false;  // its sources declare `partitioned_by`
  bool is_hashed = false;         // readers and gateways send it the events of its keys
  bool has_peers = false;         // it is one of several independent tasks

  [[nodiscard]] static TaskRole of(const Assignment& program) {
    if (!program.has_stateful_tasks || !program.task || *program.task >= program.partitions) return {};
    return {.reads_partitions = !program.is_hashed,
            .is_hashed = program.is_hashed,
            .has_peers = program.is_independent && program.partitions > 1};
  }
  [[nodiscard]] bool gets_marks() const { return is_hashed || has_peers; }
  /// No sender sees the input of all tasks, so each reports its own event times.
  [[nodiscard]] bool reports_times() const { return reads_partitions && has_peers; }
};

}  // namespace varpulis::hosting
