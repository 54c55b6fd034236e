#include "apps/options/text_table.h"
#include "apps/varpulis/cli/commands.h"
#include "apps/varpulis/remote/remote_options.h"
#include "data/members.h"
#include "data/text.h"

namespace varpulis::app {
namespace {

std::string plain_listing(const std::vector<Pipeline>& programs) {
  std::string out = fmt::format("Pipelines ({} total):\n", programs.size());
  for (const Pipeline& each : programs)
    out += fmt::format("  {} | {} | {}\n", one_line(each.id), one_line(each.name), one_line(each.status));
  return programs.empty() ? out + "  (none)\n" : out;
}

std::string table(const std::vector<Pipeline>& programs) {
  if (programs.empty()) return "no pipelines yet. Deploy one with `varpulis deploy rules.vpl`\n";
  std::vector<TableColumn> columns{
      {.heading = "name"}, {.heading = "status"}, {.heading = "deployed"}, {.heading = "id"}};
  for (const Pipeline& each : programs) {
    add_row(columns, {one_line(each.name), one_line(each.status),
                      fmt::format("{} ago", data::format_duration(static_cast<std::uint64_t>(
                                                std::max<std::int64_t>(each.uptime, 0) * ns_per_s))),
                      one_line(each.id)});
  }
  return text_table(columns);
}

Result<int> run(const Invocation& invocation, Session& session) {
  if (invocation.has("plain") && invocation.has("json"))
    return usage_error(session, "--plain and --json cannot be used together. Hint: remove one of them");
  VARPULIS_TRY(const Remote remote, open_remote(invocation, session));
  VARPULIS_TRY(const std::vector<Pipeline> programs, list_pipelines(*remote.server));
  const bool is_plain = invocation.has("plain") || !session.out.is_terminal();
  if (!invocation.has("json")) return print_result(session, is_plain ? plain_listing(programs) : table(programs));
  for (const Pipeline& each : programs) session.out.write(data::json_text_of(data::Value::map(each.all)) + "\n");
  return exit_fine;
}

}  // namespace

Command pipelines_command() {
  return {
      .name = "pipelines",
      .summary = "List the pipelines on a server",
      .examples = {{"list the deployed pipelines", "varpulis pipelines"},
                   {"print only the names, for scripts", "varpulis pipelines --json | jq -r .name"}},
      .options = with_remote_options({{.name = "plain",
                                       .summary = "Print one `id | name | status` line per pipeline, which is the "
                                                  "default when the output is not a terminal"},
                                      {.name = "json", .summary = "Print JSON Lines, including the program source"}}),
      .failure = "the request to the server failed",
      .run = &run};
}

}  // namespace varpulis::app
