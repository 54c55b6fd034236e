#include "apps/options/text_table.h"
#include "apps/varpulis/cli/commands.h"
#include "apps/varpulis/remote/partition_options.h"
#include "data/members.h"

namespace varpulis::app {
namespace {

std::string top_keys_text(const data::Map& task) {
  constexpr std::size_t keys_shown = 3;
  std::vector<std::string> keys;
  for (const data::Map& each : objects_member(task, "top_keys")) {
    if (keys.size() < keys_shown)
      keys.push_back(fmt::format("{} (~{})", one_line(text_member(each, "key")), number_member(each, "events")));
  }
  return fmt::format("{}", fmt::join(keys, ", "));
}

std::string task_load_table(const std::vector<data::Map>& tasks, const std::string& busiest) {
  double total = 0;
  for (const data::Map& task : tasks) total += static_cast<double>(number_member(task, "events"));
  std::vector<TableColumn> columns{{.heading = "task"},
                                   {.heading = "worker", .is_optional = true},
                                   {.heading = "events", .is_number = true},
                                   {.heading = "share", .is_number = true},
                                   {.heading = "top keys", .is_optional = true}};
  std::string skew;
  for (const data::Map& task : tasks) {
    const std::string name = text_member(task, "name");
    const std::int64_t events = number_member(task, "events");
    const std::string share = total > 0 ? fmt::format("{:.0f}%", 100 * static_cast<double>(events) / total) : "-";
    add_row(columns, {one_line(name), one_line(text_member(task, "worker_id")),
                      total > 0 ? std::to_string(events) : "-", share, top_keys_text(task)});
    if (name == busiest)
      skew = fmt::format("The busiest task, {}, processed {} of the events.\n", one_line(name), share);
  }
  return text_table(columns) + skew;
}

std::string independent_workers_text(const data::Map& scaling) {
  const std::int64_t workers = number_member(scaling, "workers"), most = number_member(scaling, "max_workers");
  std::string text =
      fmt::format("Its tasks are independent. Workers: {}.\n", workers == 0 ? "all" : std::to_string(workers));
  if (most > 0)
    text += fmt::format("Automatic scaling from {} to {} workers: {}\n", number_member(scaling, "min_workers"), most,
                        one_line(text_member(scaling, "reason")));
  return text;
}

std::string reader_table(const std::vector<data::Map>& readers) {
  std::vector<TableColumn> columns{{.heading = "reader"}, {.heading = "worker", .is_optional = true}};
  for (const data::Map& reader : readers)
    add_row(columns, {one_line(text_member(reader, "name")), one_line(text_member(reader, "worker_id"))});
  return text_table(columns);
}

std::string scaling_text(const data::Map& scaling) {
  const std::int64_t count = number_member(scaling, "partitions"), most = number_member(scaling, "max_partitions");
  std::string text = fmt::format("Pipeline {} has {} partition{}.\n", one_line(text_member(scaling, "name")), count,
                                 count == 1 ? "" : "s");
  if (text_member(scaling, "mode") == "independent") text += independent_workers_text(scaling);
  if (const std::string cause = text_member(scaling, "degraded"); !cause.empty())
    text += fmt::format("Degraded: {}\n", one_line(cause));
  if (most > 0)
    text += fmt::format("Automatic scaling from {} to {}: {}\n", number_member(scaling, "min_partitions"), most,
                        one_line(text_member(scaling, "reason")));
  if (const std::string change = text_member(scaling, "last_change"); !change.empty())
    text += fmt::format("{}: {}\n", one_line(text_member(scaling, "last_change_at")), one_line(change));
  if (const auto tasks = objects_member(scaling, "tasks"); !tasks.empty())
    text += task_load_table(tasks, text_member(scaling, "busiest_task"));
  if (const auto readers = objects_member(scaling, "readers"); !readers.empty()) text += reader_table(readers);
  return text;
}

Result<std::string> scale_pipeline(const Invocation& invocation, const std::string& wanted, Session& session) {
  VARPULIS_TRY(const Remote remote, open_remote(invocation, session));
  VARPULIS_TRY(const Pipeline pipeline, find_pipeline(*remote.server, wanted));
  VARPULIS_CHECK(apply_partition_options(*remote.server, pipeline, invocation));
  VARPULIS_TRY(const data::Map scaling, remote.server->ask("GET", pipeline.path("/scaling")));
  return invocation.has("json") ? data::json_lines_of({scaling}) : scaling_text(scaling);
}

}  // namespace

Command scale_command() {
  return {.name = "scale",
          .summary = "Show or change the number of partitions of a pipeline",
          .description =
              "The pipeline keeps running and preserves its state. Without options, shows the load and the top keys of "
              "each task. --partitions without --max-partitions turns automatic scaling off. The number of independent "
              "tasks is fixed: --workers and --max-workers scale such a pipeline by moving its tasks.",
          .examples = {{"run a pipeline as eight tasks", "varpulis scale rules --partitions 8"},
                       {"scale automatically by lag", "varpulis scale rules --min-partitions 2 --max-partitions 16"},
                       {"spread independent tasks over four workers", "varpulis scale rules --workers 4"},
                       {"check for skew", "varpulis scale rules"}},
          .positionals = {{.name = "PIPELINE", .kind = ValueKind::text, .summary = "Pipeline name or id"}},
          .options = with_pipeline_options(with_partition_options({{.name = "json", .summary = "Print JSON"}})),
          .failure = "the pipeline does not exist or cannot be partitioned",
          .run = on_named_pipeline(&scale_pipeline)};
}

}  // namespace varpulis::app
