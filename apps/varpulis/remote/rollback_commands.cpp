// `varpulis versions` and `varpulis rollback`.
#include <set>

#include "apps/options/text_table.h"
#include "apps/varpulis/cli/commands.h"
#include "apps/varpulis/remote/remote_options.h"
#include "apps/varpulis/remote/state_report.h"
#include "base/json_writer.h"
#include "base/split.h"
#include "data/members.h"

namespace varpulis::app {
namespace {

std::multiset<std::string_view> lines_of_version(std::string_view text) {
  const std::vector<std::string_view> lines = split_at(text, '\n');
  return {lines.begin(), lines.end()};
}

/// `+3 -1`
std::string changed_lines(std::string_view before, std::string_view after) {
  const std::multiset<std::string_view> old = lines_of_version(before), now = lines_of_version(after);
  std::vector<std::string_view> same;
  std::ranges::set_intersection(old, now, std::back_inserter(same));
  return fmt::format("+{} -{}", now.size() - same.size(), old.size() - same.size());
}

std::string versions_table(const std::vector<data::Map>& versions) {
  std::vector<TableColumn> columns{{.heading = "version", .is_number = true},
                                   {.heading = "deployed"},
                                   {.heading = "lines", .is_optional = true},
                                   {.heading = ""}};
  for (auto at = versions.begin(); at != versions.end(); ++at) {
    const std::string source = text_member(*at, "source");
    const std::int64_t time = parse_time(text_member(*at, "created_at")).value_or(EventTime()).ns;
    const auto same = std::find_if(versions.begin(), at,
                                   [&](const data::Map& each) { return text_member(each, "source") == source; });
    std::vector<std::string> remarks;
    if (truth_member(*at, "current")) remarks.emplace_back("current");
    if (same != at) remarks.push_back(fmt::format("same as version {}", number_member(*same, "version")));
    add_row(columns, {std::to_string(number_member(*at, "version")), format_time(EventTime{time - time % ns_per_s}),
                      at == versions.begin() ? "" : changed_lines(text_member(at[-1], "source"), source),
                      fmt::format("{}", fmt::join(remarks, ", "))});
  }
  return text_table(columns);
}

Result<std::string> versions_text(const Invocation& invocation, const std::string& wanted, Session& session) {
  VARPULIS_TRY(const Remote remote, open_remote(invocation, session));
  VARPULIS_TRY(const Pipeline program, find_pipeline(*remote.server, wanted));
  VARPULIS_TRY(const data::Map answer, remote.server->ask("GET", program.path("/versions")));
  const std::vector<data::Map> versions = objects_member(answer, "versions");
  if (!invocation.has("show")) return invocation.has("json") ? json_lines_of(versions) : versions_table(versions);
  for (const data::Map& each : versions) {
    if (number_member(each, "version") == invocation.integer("show")) return text_member(each, "source");
  }
  return Error(ErrorCode::not_found,
               fmt::format("pipeline {0} has no version {1}. Hint: `varpulis versions {0}` lists the retained versions",
                           wanted, invocation.integer("show")));
}

Result<int> run_versions(const Invocation& invocation, Session& session) {
  if (invocation.argument_or("pipeline-id") && invocation.has("show") && invocation.has("json"))
    return usage_error(session, "--show and --json cannot be used together. Hint: remove one of them");
  return on_named_pipeline(&versions_text)(invocation, session);
}

Result<std::string> roll_back(const Invocation& invocation, const std::string& wanted, Session& session) {
  VARPULIS_TRY(const Remote remote, open_remote(invocation, session));
  VARPULIS_TRY(const Pipeline program, find_pipeline(*remote.server, wanted));
  const std::string path = program.path("/rollback");
  const auto to = invocation.has("to") ? std::optional(invocation.integer("to")) : std::nullopt;
  VARPULIS_TRY(const data::Map planned,
               remote.server->ask("POST", path, JsonObject().set("version", to).set("dry_run", true).text()));
  const std::int64_t version = number_member(planned, "version"), from = number_member(planned, "from_version");
  const StateReport report = StateReport::of(planned, program);
  session.out.write(
      fmt::format("Rollback from version {} of {} to version {}:\n{}", from, wanted, version, report.table()));
  session.out.flush();
  if (invocation.has("dry-run")) return std::string();
  if (!agrees_to(report, invocation, session))
    return Error(ErrorCode::cancelled, "rollback canceled; nothing was changed");
  VARPULIS_TRY(const data::Map done,
               remote.server->ask("POST", path, JsonObject().set("version", version).set("from_version", from).text()));
  session.error.write(StateReport::of(done, program).warnings(program));
  return fmt::format("Pipeline {} rolled back to version {}.\n", wanted, version);
}

}  // namespace

Command versions_command() {
  return {
      .name = "versions",
      .summary = "List the last ten versions of a pipeline on a server",
      .examples = {{"show the deployment history", "varpulis versions rules"},
                   {"compare version 1 with a local file", "varpulis versions rules --show 1 | diff - rules.vpl"}},
      .positionals = {{.name = "PIPELINE", .kind = ValueKind::text, .summary = "Pipeline name or id"}},
      .options = with_pipeline_options({{.name = "show",
                                         .kind = ValueKind::integer,
                                         .summary = "Print the program source of this version",
                                         .minimum = 1},
                                        {.name = "json", .summary = "Print JSON Lines, including the program source"}}),
      .failure = "the pipeline or version does not exist",
      .run = &run_versions};
}

Command rollback_command() {
  return {
      .name = "rollback",
      .summary = "Roll back a pipeline on a server to an earlier version",
      .description =
          "Shows the effect on the state of each stream, as `plan` does, and on a terminal asks for confirmation "
          "before discarding state. The "
          "earlier program is deployed as a new version and uses the current state: events are not reprocessed, and "
          "output that was already sent "
          "is not retracted.",
      .examples = {{"undo the last deployment", "varpulis rollback rules"},
                   {"preview a rollback", "varpulis rollback rules --to 1 --dry-run"}},
      .positionals = {{.name = "PIPELINE", .kind = ValueKind::text, .summary = "Pipeline name or id"}},
      .options = with_pipeline_options(
          {integer_option("to", "N", "Version to roll back to, as listed by `versions`. Default: the previous version")
               .within(1, INT64_MAX),
           {.name = "dry-run", .summary = "Show the effect on the state without rolling back"},
           yes_option()}),
      .failure = "the pipeline or version does not exist, or that version can no longer run",
      .run = on_named_pipeline(&roll_back)};
}

}  // namespace varpulis::app
