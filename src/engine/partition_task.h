#pragma once
// The tasks of a partitioned program (EngineOptions::partitions), and the links through which the engine reaches them.
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "base/result.h"
#include "plan/plan.h"

namespace varpulis::engine {

struct TaskSpec {
  /// Another process compiles the same source with the same CompileOptions.
  std::shared_ptr<const plan::Plan> plan;
  std::uint32_t index = 0, count = 1;
  std::string settings;  // opaque: the protocol version, a fingerprint of the plan, and the engine's options
};

/// One shard of the keyed streams: a deterministic state machine. Not thread-safe.
class PartitionTask {
 public:
  /// An empty `snapshot` starts a new task. Rejects a plan or a protocol version that differs from the engine's.
  [[nodiscard]] static Result<std::unique_ptr<PartitionTask>> open(const TaskSpec& spec, std::string_view snapshot);
  ~PartitionTask();

  /// Returns the reply. Rejects corrupt bytes; the task must then be discarded.
  [[nodiscard]] Result<std::string> handle(std::string_view request);
  /// False between the requests of one epoch.
  [[nodiscard]] bool can_snapshot() const;
  /// Requires can_snapshot().
  [[nodiscard]] std::string snapshot() const;
  /// Approximate.
  [[nodiscard]] std::uint64_t state_bytes() const;

 private:
  struct Implementation;
  explicit PartitionTask(std::unique_ptr<Implementation> implementation);
  std::unique_ptr<Implementation> implementation_;
};

/// A link that loses its task rebuilds it from a snapshot and the later requests.
class TaskLink {
 public:
  virtual ~TaskLink() = default;
  /// Does not wait.
  virtual void send(std::string request) = 0;
  /// Blocks. There is one reply for each request, in order. Errors: the task cannot be rebuilt; see Engine::check().
  [[nodiscard]] virtual Result<std::string> receive() = 0;
};

class TaskLinker {
 public:
  virtual ~TaskLinker() = default;
  /// Starts a new task. During a reload, the links of both versions exist.
  [[nodiscard]] virtual std::unique_ptr<TaskLink> link(TaskSpec spec) = 0;
};

}  // namespace varpulis::engine
