// `varpulis inspect`: the table rows, partial matches and open windows of a running pipeline.
#include "apps/options/text_table.h"
#include "apps/varpulis/cli/commands.h"
#include "apps/varpulis/remote/remote_options.h"
#include "base/digits.h"
#include "base/percent_escapes.h"
#include "data/members.h"

namespace varpulis::app {
namespace {

std::string state_path(const Pipeline& pipeline, const Invocation& invocation, std::uint64_t limit,
                       const std::string& after) {
  std::string path = pipeline.path(fmt::format("/state?limit={}", limit));
  if (invocation.positionals.size() > 1) path += "&stream=" + percent_escaped(invocation.positionals[1]);
  if (invocation.has("key")) path += "&key=" + percent_escaped(invocation.text("key"));
  return after.empty() ? path : path + "&after=" + after;
}

std::string totals_table(const std::vector<data::Map>& totals) {
  if (totals.empty()) return "the pipeline has no tables, patterns or windows\n";
  std::vector<TableColumn> columns{{.heading = "name"}, {.heading = "state"}};
  for (const data::Map& each : totals) {
    const std::string kind = text_member(each, "kind");
    const auto count = static_cast<std::uint64_t>(number_member(each, "count"));
    const std::string_view noun = kind == "match" ? "partial match" : kind == "window" ? "open window" : "row";
    const std::string_view plural = count == 1 ? "" : kind == "match" ? "es" : "s";
    add_row(columns, {one_line(text_member(each, "stream")), fmt::format("{} {}{}", grouped(count), noun, plural)});
  }
  return text_table(columns);
}

Result<int> list_entries(api_client::Client& server, const Pipeline& pipeline, const Invocation& invocation,
                         Session& session) {
  constexpr std::uint64_t page_entries_max = 100'000;
  const std::uint64_t limit = invocation.has("all")     ? UINT64_MAX
                              : invocation.has("limit") ? static_cast<std::uint64_t>(invocation.integer("limit"))
                                                        : 100;
  std::uint64_t listed = 0, total = 0;
  std::string after;
  do {
    VARPULIS_TRY(
        const data::Map page,
        server.ask("GET", state_path(pipeline, invocation, std::min(limit - listed, page_entries_max), after)));
    const std::vector<data::Map> entries = objects_member(page, "entries");
    session.out.write(data::json_lines_of(entries));
    listed += entries.size();
    total = 0;
    for (const data::Map& each : objects_member(page, "totals"))
      total += static_cast<std::uint64_t>(number_member(each, "count"));
    after = text_member(page, "next");
  } while (!after.empty() && listed < limit);
  session.out.flush();
  if (!after.empty())
    session.error.write(fmt::format("note: listed {} of {} entries. Hint: use --all, --limit or --key\n",
                                    grouped(listed), grouped(total)));
  else if (listed == 0) session.error.write("note: there are no such entries\n");
  return exit_fine;
}

Result<int> run(const Invocation& invocation, Session& session) {
  if (invocation.has("all") && invocation.has("limit"))
    return usage_error(session, "--all and --limit cannot be used together. Hint: remove one of them");
  VARPULIS_TRY(const Remote remote, open_remote(invocation, session));
  VARPULIS_TRY(const Pipeline pipeline, find_pipeline(*remote.server, invocation.positionals.front()));
  if (invocation.positionals.size() > 1 || invocation.has("key") || invocation.has("all") || invocation.has("limit"))
    return list_entries(*remote.server, pipeline, invocation, session);
  VARPULIS_TRY(const data::Map page, remote.server->ask("GET", state_path(pipeline, invocation, 0, {})));
  return print_result(session, totals_table(objects_member(page, "totals")));
}

}  // namespace

Command inspect_command() {
  return {
      .name = "inspect",
      .summary = "Show the table rows, partial matches and open windows of a running pipeline",
      .description =
          "Without a stream or an option, counts the entries of each stream and table. Otherwise, lists them as JSON "
          "Lines, ordered by key. The pipeline keeps running; the server reads a snapshot of its state.",
      .examples = {{"count the entries of each stream", "varpulis inspect rules"},
                   {"show the partial matches of one user", "varpulis inspect rules Guessed --key u42"},
                   {"show all that is known about one order", "varpulis inspect rules --key 4711"}},
      .positionals = {{.name = "PIPELINE", .kind = ValueKind::text, .summary = "Pipeline name or id", .required = true},
                      {.name = "STREAM", .kind = ValueKind::text, .summary = "Name of a stream or table"}},
      .options = with_remote_options(
          {text_option("key", "KEY", "List only the entries of this key. Write a composite key as `[a, b]`"),
           integer_option("limit", "N", "Maximum number of entries. Default: 100").within(1, INT64_MAX),
           {.name = "all", .summary = "List all entries"}}),
      .failure = "the pipeline is not running, or has no such stream",
      .run = &run};
}

}  // namespace varpulis::app
