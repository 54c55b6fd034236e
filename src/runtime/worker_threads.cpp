#include "runtime/worker_threads.h"

#include <algorithm>
#include <map>

#include "base/assert.h"
#include "os/thread.h"
#include "os/thread_storage.h"

namespace varpulis::runtime {

namespace {

class WorkerPlanner {
 public:
  WorkerPlanner(const plan::Plan& plan, const GraphOptions& options) : plan_(plan), options_(options) {}

  void add(const plan::Component& component, std::uint32_t shards) {
    if (shards > 1) return add_shards(component, shards);
    if (component.stepped || options_.step_everything || !component.tables.empty()) {
      // Its streams share a timeline or a table, so one thread runs it: the one of its first context.
      const auto first = std::ranges::find_if(component.stages, [&](std::uint32_t rank) { return !context_of(rank).empty(); });
      WorkerPlan& own = first == component.stages.end() ? idlest_worker() : context_worker(context_of(*first));
      for (const std::uint32_t rank : component.stages) own.work.push_back({.rank = rank});
      return;
    }
    std::vector<ShardOfStage> rest;
    for (const std::uint32_t rank : component.stages) {
      if (context_of(rank).empty()) rest.push_back({.rank = rank});
      else context_worker(context_of(rank)).work.push_back({.rank = rank});
    }
    if (rest.empty()) return;
    WorkerPlan& own = idlest_worker();
    own.work.insert(own.work.end(), rest.begin(), rest.end());
  }

  std::vector<WorkerPlan> take() {
    // A thread publishes for all its shards before it waits for any other thread.
    const auto order = [](const ShardOfStage& stage) { return std::make_pair(stage.rank, !stage.publishes); };
    for (WorkerPlan& own : plans_) std::ranges::stable_sort(own.work, {}, order);
    return std::move(plans_);
  }

 private:
  void add_shards(const plan::Component& component, std::uint32_t shards) {
    for (std::uint32_t shard = 0; shard < shards; ++shard) {
      WorkerPlan& own = worker(shard % std::max(workers_max(), options_.cores));
      for (const std::uint32_t rank : component.stages) {
        const bool exchanges = std::ranges::binary_search(component.division.exchanging, rank);
        if (exchanges) own.work.push_back({.rank = rank, .shard = shard, .publishes = true});
        own.work.push_back({.rank = rank, .shard = shard, .awaited_shards = exchanges ? shards : 0});
      }
    }
  }

  [[nodiscard]] std::size_t workers_max() const { return std::max<std::size_t>(options_.workers, 1); }
  [[nodiscard]] std::string context_of(std::uint32_t rank) const {
    return options_.use_contexts ? plan_.stages[rank].settings.context : std::string();
  }

  WorkerPlan& context_worker(const std::string& name) {
    const auto [entry, is_new] = by_context_.try_emplace(name, plans_.size());
    if (is_new) {
      plans_.push_back({.name = name, .cores = {}, .work = {}});
      const auto declared = std::ranges::find(plan_.contexts, name, &sema::BoundContext::name);
      if (declared != plan_.contexts.end()) plans_.back().cores = declared->cores;
    }
    return plans_[entry->second];
  }
  WorkerPlan& worker(std::size_t number) {
    while (workers_.size() <= number) {
      workers_.push_back(plans_.size());
      plans_.push_back({.name = fmt::format("worker {}", workers_.size()), .cores = {}, .work = {}});
    }
    return plans_[workers_[number]];
  }
  /// The worker with the fewest stages so far; a new one while there are fewer than may be.
  WorkerPlan& idlest_worker() {
    if (workers_.size() < workers_max()) return worker(workers_.size());
    return plans_[*std::ranges::min_element(workers_, {}, [&](std::size_t each) { return plans_[each].work.size(); })];
  }

  const plan::Plan& plan_;
  const GraphOptions& options_;
  std::vector<WorkerPlan> plans_;
  std::map<std::string, std::size_t> by_context_;
  std::vector<std::size_t> workers_;  // in plans_
};

}  // namespace

std::vector<WorkerPlan> plan_workers(const plan::Plan& plan, std::span<const std::uint32_t> shards, const GraphOptions& options) {
  WorkerPlanner planner(plan, options);
  for (std::size_t c = 0; c < plan.components.size(); ++c) planner.add(plan.components[c], shards[c]);
  return planner.take();
}

WorkerThreads::WorkerThreads(const plan::Plan& plan, std::vector<WorkerPlan> workers, RunStage run_stage) : plan_(plan), run_stage_(std::move(run_stage)) {
  for (WorkerPlan& each : workers) {
    work_ += each.work.size();
    for (const ShardOfStage& stage : each.work) shards_ = std::max<std::size_t>(shards_, stage.shard + std::size_t{1});
    Worker& worker = workers_.emplace_back();
    worker.plan = std::move(each);
  }
  // Leaving the constructor by an exception would destroy running threads.
  try {
    for (Worker& worker : workers_) start(worker);
  } catch (const std::exception&) { forward_exception(); }
}

void WorkerThreads::start(Worker& worker) {
  bool has_storage = false;
  worker.thread = std::thread([this, &worker, &has_storage] {
    os::allocate_thread_storage();
    {
      const MutexLock lock(mutex_);
      has_storage = true;
    }
    changed_.notify_all();
    try {
      run_worker(worker);
    } catch (const std::bad_alloc&) { forward_exception(); }
  });
  {
    // Otherwise the caller or another worker could exhaust the memory before this thread first runs.
    MutexLock lock(mutex_);
    changed_.wait(lock, [&has_storage] { return has_storage; });
  }
  pin(worker);
}

void WorkerThreads::forward_exception() {
  {
    const MutexLock lock(mutex_);
    failure_ = std::current_exception();
    stopping_ = true;
  }
  changed_.notify_all();
}

WorkerThreads::~WorkerThreads() {
  {
    const MutexLock lock(mutex_);
    stopping_ = true;
  }
  changed_.notify_all();
  for (Worker& worker : workers_) {
    if (worker.thread.joinable()) worker.thread.join();
  }
}

void WorkerThreads::pin(Worker& worker) {
  if (worker.plan.cores.empty()) return;
  if (!os::pin_thread(worker.thread, worker.plan.cores)) {
    notes_.push_back(
        fmt::format("context {}: this host has none of the cores {}, so the thread is not pinned. Hint: list available "
                    "cores in the context's `cores`",
                    worker.plan.name, fmt::join(worker.plan.cores, ", ")));
  }
}

void WorkerThreads::submit(std::unique_ptr<EpochTask> task) {
  VARPULIS_ASSERT(in_flight_ < epochs_in_flight_max);
  const std::uint32_t positions = task->epoch.positions;
  // Allocated first, so that workers never see an incomplete task.
  Task entry;
  entry.work = std::move(task);
  entry.done.assign(plan_.stages.size() * shards_, false);
  entry.published.assign(plan_.stages.size(), 0);
  entry.left = work_;
  {
    const MutexLock lock(mutex_);
    tasks_.push_back(std::move(entry));
  }
  ++in_flight_;
  positions_in_flight_ += positions;
  changed_.notify_all();
}

std::unique_ptr<EpochTask> WorkerThreads::take_done(bool wait) {
  MutexLock lock(mutex_);
  if (tasks_.empty()) return nullptr;
  if (wait) changed_.wait(lock, [this]() VARPULIS_REQUIRES(mutex_) { return stopping_ || tasks_.front().left == 0; });
  if (failure_) std::rethrow_exception(failure_);
  if (tasks_.front().left > 0) return nullptr;
  std::unique_ptr<EpochTask> task = std::move(tasks_.front().work);
  tasks_.pop_front();
  ++first_;
  --in_flight_;
  positions_in_flight_ -= task->epoch.positions;
  return task;
}

void WorkerThreads::run_worker(Worker& worker) {
  MutexLock lock(mutex_);
  for (;;) {
    changed_.wait(lock, [&]() VARPULIS_REQUIRES(mutex_) { return stopping_ || worker.next < first_ + tasks_.size(); });
    if (stopping_) return;
    // A deque keeps its elements in place while others come and go at its ends, and this one stays until its stages are done.
    Task& task = tasks_[static_cast<std::size_t>(worker.next - first_)];
    for (const ShardOfStage stage : worker.plan.work) {
      const std::size_t first = stage.shard * plan_.stages.size();
      changed_.wait(lock, [&]() VARPULIS_REQUIRES(mutex_) {
        if (task.published[stage.rank] < stage.awaited_shards) return stopping_;
        return stopping_ ||
               std::ranges::all_of(plan_.stages[stage.rank].upstream, [&](std::uint32_t producer) { return task.done[first + producer]; });
      });
      if (stopping_) return;
      lock.unlock();
      run_stage_(stage, *task.work);
      lock.lock();
      if (stage.publishes) ++task.published[stage.rank];
      else task.done[first + stage.rank] = true;
      --task.left;
      changed_.notify_all();
    }
    ++worker.next;
  }
}

}  // namespace varpulis::runtime
