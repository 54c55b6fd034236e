#include "apps/options/engine_options.h"

#include "apps/options/thread_options.h"
#include "catalog/budget_account.h"
#include "os/processors.h"

namespace varpulis::app {

std::vector<Option> plain_engine_options() {
  return {
      {.name = "batch-size",
       .kind = ValueKind::integer,
       .summary = "Maximum number of events per batch, which never affects results. Default: 8192, higher for programs "
                  "with many streams and "
                  "lower when there is a lot of output",
       .minimum = 1,
       .maximum = 1'000'000},
      {.name = "seed",
       .kind = ValueKind::integer,
       .default_value = "0",
       .summary = "Seed for uuid() and random() in the program"},
      {.name = "fuel",
       .kind = ValueKind::integer,
       .default_value = "10000000",
       .summary = "Maximum number of instructions per call of a user-defined function",
       .minimum = 1},
      {.name = "max-matches",
       .kind = ValueKind::integer,
       .default_value = "10000",
       .summary = "Maximum number of matches of a pattern that one event can emit. Above it, the last emitted match is "
                  "marked and the omitted "
                  "matches are counted",
       .minimum = 1},
      {.name = "max-state-memory",
       .kind = ValueKind::integer,
       .value_name = "MB",
       .summary =
           "Approximate memory limit for the partial matches of each pattern (default: none), and for the joins, "
           ".correlate, .distinct and .throttle "
           "of the program together (default: 1000). Above it, the oldest entries are evicted, counted and reported",
       .minimum = 1,
       .maximum = 1'000'000'000},
      {.name = "workers",
       .letter = 'w',
       .kind = ValueKind::integer,
       .default_value = "1",
       .summary = "Number of threads that run independent streams and partitioned rows (see `varpulis explain`), which "
                  "never affects results. If set, it is also the default of --threads; if not, `.concurrent` can "
                  "request more",
       .minimum = 1,
       .maximum = 1024},
      threads_option(),
      {.name = "idle-timeout",
       .kind = ValueKind::duration,
       .value_name = "TIME",
       .default_value = "30s",
       .summary = "Time without events after which a stream is idle, so that its time advances with the other streams "
                  "or the clock"},
      {.name = "max-delay",
       .kind = ValueKind::duration,
       .value_name = "TIME",
       .summary = "How long the input may hold events back, for example to send them in batches. Idle time counts only "
                  "after that"},
  };
}

engine::EngineOptions engine_options_of(const Invocation& invocation) {
  engine::EngineOptions options;
  options.seed = static_cast<std::uint64_t>(invocation.integer("seed"));
  options.idle_timeout = invocation.duration_ns("idle-timeout");
  if (invocation.has("max-delay")) options.max_delay = invocation.duration_ns("max-delay");
  options.workers = static_cast<std::size_t>(invocation.integer("workers"));
  if (!invocation.has("workers")) options.cores = os::available_processors();
  options.matches_max = static_cast<std::uint64_t>(invocation.integer("max-matches"));
  if (invocation.has("max-state-memory"))
    options.memory_budget = options.state_max =
        static_cast<std::uint64_t>(invocation.integer("max-state-memory")) * 1'000'000;
  options.function_limits.fuel = static_cast<std::uint64_t>(invocation.integer("fuel"));
  return options;
}

engine::EpochSize epoch_size_of(const Invocation& invocation, std::size_t streams, std::size_t most) {
  if (!invocation.has("batch-size")) return engine::EpochSize::for_streams(streams).at_most(most);
  // The option overrides the limits that save memory, but not the one that keeps evictions deterministic.
  return engine::EpochSize::fixed(static_cast<std::size_t>(invocation.integer("batch-size")))
      .at_most(std::max<std::size_t>(most, catalog::BudgetAccount::lag_positions));
}

}  // namespace varpulis::app
