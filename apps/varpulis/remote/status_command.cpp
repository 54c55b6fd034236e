#include "apps/varpulis/cli/commands.h"
#include "apps/varpulis/cli/session.h"
#include "apps/varpulis/remote/health_text.h"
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
  VARPULIS_TRY(data::Map usage, remote.server->ask("GET", "/api/v1/usage"));
  if (usage.find("tenant_id") == nullptr) return remote.server->stranger();
  VARPULIS_TRY(const api_client::Client::Answer overview, remote.server->call("GET", "/api/v1/overview?limit=1", {}));
  // A server without the route still has a usage to show.
  if (overview.is_refusal() && overview.status != 404) return overview.refusal();
  for (const std::string_view member : {"level", "issues", "issue_count", "coverage"}) {
    if (const Value* const value = overview.body.find(member)) usage.set(member, *value);
  }
  session.out.write(invocation.has("json") ? data::json_lines_of({usage})
                                           : text_of(usage) + health_text("Health", usage));
  return invocation.has("check") && !passes_health_check(usage) ? exit_found : exit_fine;
}

}  // namespace

Command status_command() {
  return {
      .name = "status",
      .summary = "Show a tenant's health, usage and quota on a server",
      .examples = {{"show the current usage", "varpulis status"},
                   {"fail unless all pipelines are healthy", "varpulis status --check"}},
      .options = with_remote_options({{.name = "json", .summary = "Print one JSON object"},
                                      {.name = "check", .summary = "Exit with status 3 if there is a health issue"}}),
      .failure = "the request to the server failed",
      .found = "with --check: there is a health issue",
      .run = &run};
}

}  // namespace varpulis::app
