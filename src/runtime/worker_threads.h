#pragma once
// Streams on threads. A worker is a thread with some of the stages, or shards of them, which it runs for one epoch after the other; a stage
// waits for those of other workers that feed it. So results cannot depend on workers: every stage sees the same rows as on one thread.
#include <condition_variable>
#include <deque>
#include <exception>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <thread>
#include <vector>

#include "base/mutex.h"
#include "runtime/batch_scheduler.h"
#include "runtime/chain/chain_scheduler.h"
#include "runtime/epoch_task.h"
#include "runtime/graph_state.h"

namespace varpulis::runtime {

/// A stage in one of the shards of its component.
struct ShardOfStage {
  std::uint32_t rank = 0;
  std::uint32_t shard = 0;
  bool publishes = false;            // only collects the input of a stage whose shards exchange rows
  std::uint32_t awaited_shards = 0;  // that must have published their input first
};

/// What one thread runs.
struct WorkerPlan {
  std::string name;                     // of the context, or of the worker
  std::vector<std::int64_t> cores;      // that it may run on; empty: any
  std::vector<ShardOfStage> work;       // by rank, ascending; stages of stepped components never share one with another worker
};

/// Divides the stages among threads: one for each context that has streams, and the other streams by component and shard among at most
/// GraphOptions::workers. `shards`: of each component. One thread means that everything runs on the calling thread.
[[nodiscard]] std::vector<WorkerPlan> plan_workers(const plan::Plan& plan, std::span<const std::uint32_t> shards, const GraphOptions& options);

class WorkerThreads {
 public:
  /// Epochs on their way at once; a caller that feeds more waits.
  static constexpr std::size_t epochs_in_flight_max = 4;
  /// Runs one stage of a task in one shard.
  using RunStage = std::function<void(ShardOfStage stage, EpochTask& task)>;

  /// Starts the threads. `plan` outlives the workers.
  WorkerThreads(const plan::Plan& plan, std::vector<WorkerPlan> workers, RunStage run_stage);
  ~WorkerThreads();
  WorkerThreads(const WorkerThreads&) = delete;
  WorkerThreads& operator=(const WorkerThreads&) = delete;

  /// Hands a task over. Requires that fewer than epochs_in_flight_max are on their way.
  void submit(std::unique_ptr<EpochTask> task);
  /// The oldest task if it is done; waits for it if `wait`. Null when there is none, or it is not done.
  /// Rethrows the exception of a worker that ran out of memory or could not start.
  [[nodiscard]] std::unique_ptr<EpochTask> take_done(bool wait);
  [[nodiscard]] std::size_t in_flight() const { return in_flight_; }
  [[nodiscard]] std::uint64_t positions_in_flight() const { return positions_in_flight_; }
  /// What could not be had: cores that this machine lacks.
  [[nodiscard]] const std::vector<std::string>& notes() const { return notes_; }
  [[nodiscard]] std::size_t count() const { return workers_.size(); }

 private:
  struct Task {
    std::unique_ptr<EpochTask> work;
    std::vector<bool> done;      // by shard and rank
    std::vector<std::uint32_t> published;  // by rank: the number of shards
    std::size_t left = 0;        // stages not done, in all shards
  };
  struct Worker {
    WorkerPlan plan;
    std::uint64_t next = 0;      // number of the task that it takes next
    std::thread thread;
  };
  void start(Worker& worker);
  /// Stops all workers, and keeps the current exception for take_done().
  void forward_exception();
  void run_worker(Worker& worker);
  void pin(Worker& worker);

  const plan::Plan& plan_;
  std::size_t shards_ = 1;          // of the component that has most
  std::size_t work_ = 0;            // of all workers
  RunStage run_stage_;
  std::size_t in_flight_ = 0;  // the size of tasks_, for the thread that submits and takes them
  std::uint64_t positions_in_flight_ = 0;
  Mutex mutex_;
  std::condition_variable changed_;
  std::deque<Task> tasks_ VARPULIS_GUARDED_BY(mutex_);   // the oldest first; elements stay where they are
  std::uint64_t first_ VARPULIS_GUARDED_BY(mutex_) = 0;  // number of tasks_.front()
  bool stopping_ VARPULIS_GUARDED_BY(mutex_) = false;
  std::exception_ptr failure_ VARPULIS_GUARDED_BY(mutex_);
  std::deque<Worker> workers_;
  std::vector<std::string> notes_;
};

}  // namespace varpulis::runtime
