#include "apps/varpulis/cli/commands.h"
#include "apps/varpulis/remote/remote_options.h"
#include "data/members.h"
#include "data/text.h"

namespace varpulis::app {
namespace {

using data::Value;

std::string shown(const Value* value) { return value == nullptr || value->is_absent() ? std::string("?") : one_line(data::display(*value)); }
/// 0 stands for none.
std::string limit(const Value* value) { return value != nullptr && value->is_number() && value->as_double() == 0 ? std::string("no limit") : shown(value); }

std::string text_of(const data::Map& usage) {
  std::string out = fmt::format("Tenant: {}\n  Events processed:      {}\n  Output events emitted: {}\n  Active pipelines:      {}\n", shown(usage.find("tenant_id")),
                                shown(usage.find("events_processed")), shown(usage.find("output_events_emitted")), shown(usage.find("active_pipelines")));
  if (const Value* const paused = usage.find("paused_pipelines"))
    out += fmt::format("  Paused pipelines:      {}\n", shown(paused));
  const Value* const found = usage.find("quota");
  if (found == nullptr || found->kind() != data::Kind::map) return out;
  const data::Map& quota = found->as_map();
  return out + fmt::format("Quota:\n  Max pipelines:            {}\n  Max events per second:    {}\n  Max streams per pipeline: {}\n", limit(quota.find("max_pipelines")),
                           limit(quota.find("max_events_per_second")), limit(quota.find("max_streams_per_pipeline")));
}

Result<int> run(const Invocation& invocation, Session& session) {
  VARPULIS_TRY(const Remote remote, open_remote(invocation, session));
  VARPULIS_TRY(const data::Map usage, remote.server->ask("GET", "/api/v1/usage"));
  if (usage.find("tenant_id") == nullptr) return remote.server->stranger();
  return print_result(session, invocation.has("json") ? data::json_lines_of({usage}) : text_of(usage));
}

}  // namespace

Command status_command() {
  return {.name = "status",
          .summary = "Show a tenant's usage and quota on a server",
          .examples = {{"show the current usage", "varpulis status"}},
          .options = with_remote_options({{.name = "json", .summary = "Print one JSON object"}}),
          .failure = "the request to the server failed",
          .run = &run};
}

}  // namespace varpulis::app
