#include "server/health/memory_issue.h"

#include <fmt/format.h>

#include "report/number_text.h"

namespace varpulis::server {
namespace {

struct MemoryScopeText {
  std::string_view subject, option;
};

MemoryScopeText memory_scope_text(hosting::MemoryPressure::Scope scope) {
  using Scope = hosting::MemoryPressure::Scope;
  if (scope == Scope::pipeline) return {"the pipeline's state uses", "--max-program-memory"};
  if (scope == Scope::tenant) return {"the tenant's pipelines use", "--max-tenant-memory"};
  return {"the server uses", "derived from --max-memory"};
}

}  // namespace

HealthIssue memory_issue(const hosting::MemoryPressure& pressure) {
  using report::bytes_text;
  const MemoryScopeText scope = memory_scope_text(pressure.scope);
  const std::int64_t rate = pressure.stream.growth_bytes_per_minute;
  const std::string growth =
      rate > 0 ? fmt::format("grows by {} per minute", bytes_text(static_cast<std::uint64_t>(rate))) : "is not growing";
  std::string message =
      fmt::format("{} {} of memory, and the pipeline stops above {} ({}); its largest stream, `{}`, uses {} and {}",
                  scope.subject, bytes_text(pressure.used_bytes), bytes_text(pressure.limit_bytes), scope.option,
                  pressure.stream.name, bytes_text(pressure.stream.bytes), growth);
  if (!pressure.task.empty()) message = fmt::format("task {}: {}", pressure.task, message);
  if (pressure.is_shuffled) message += fmt::format(". Hint: bound the state, or {}", hosting::shuffle_memory_remedy);
  return {.cause = {.code = "memory_near_limit",
                    .message = message,
                    .limit_bytes = pressure.limit_bytes,
                    .used_bytes = pressure.used_bytes,
                    .growth_bytes_per_minute = rate},
          .stream = pressure.stream.name};
}

}  // namespace varpulis::server
