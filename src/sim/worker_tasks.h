#pragma once
// The real task client and task service of a simulated worker.
#include "cluster/tasks/task_client.h"
#include "cluster/tasks/task_service.h"
#include "sim/site.h"

namespace varpulis::sim {

class WorkerTasks {
 public:
  /// `start` is unique for each process.
  WorkerTasks(Site& site, Process& process, cluster::Link& link, const std::string& start);

  /// As hosting::Host::tasks_of().
  [[nodiscard]] hosting::TaskSet tasks_of(const hosting::Assignment& program);
  /// As cluster::TaskService::serve().
  [[nodiscard]] bool serve(std::string_view name, std::string_view bytes,
                           const std::function<void(std::string)>& reply);
  [[nodiscard]] std::size_t sessions() const { return service_.sessions(); }

 private:
  [[nodiscard]] std::optional<cluster::TaskAddress> locate(const std::string& task);
  void run_delayed(std::function<void()> work);
  void maintain();

  Site& site_;
  Process& process_;
  hosting::MemoryBudget memory_;
  cluster::TaskClient client_;
  cluster::TaskService service_;
  std::map<std::string, std::optional<cluster::TaskAddress>> addresses_;
  bool is_maintained_ = false;
};

}  // namespace varpulis::sim
