#include "apps/options/thread_options.h"

#include "engine/precompute.h"
#include "os/processors.h"

namespace varpulis::app {

Option threads_option() {
  return {.name = "threads",
          .kind = ValueKind::integer,
          .summary =
              "Number of threads that decode large files, which never affects results. Default: all available "
              "cores",
          .minimum = 1,
          .maximum = 1024};
}

std::size_t threads_of(const Invocation& invocation) {
  for (const std::string_view option : {"threads", "workers"}) {
    if (invocation.has(option)) return static_cast<std::size_t>(invocation.integer(option));
  }
  return os::available_processors();
}

std::shared_ptr<const codec::ParallelReading> parallel_reading(std::size_t threads, std::size_t streams,
                                                               std::shared_ptr<const plan::Plan> plan) {
  auto parallel = std::make_shared<codec::ParallelReading>();
  parallel->pool = std::make_shared<os::ThreadPool>(threads);
  parallel->epoch_events_min *= streams;
  if (plan && threads > 1) parallel->precompute = engine::make_precompute(std::move(plan));
  return parallel;
}

std::shared_ptr<const codec::ParallelReading> parallel_reading(const Invocation& invocation,
                                                               const std::shared_ptr<const plan::Plan>& plan) {
  // Workers evaluate the expressions on their own shares of the rows.
  return parallel_reading(threads_of(invocation), plan->stages.size(),
                          invocation.integer("workers") > 1 ? nullptr : plan);
}

}  // namespace varpulis::app
