#include "apps/varpulis/run/run_inputs.h"

#include <set>

#include "apps/options/input_options.h"
#include "input/merge.h"
#include "input/ordering.h"
#include "input/sigma_input.h"
#include "live/row_filters.h"

namespace varpulis::app {
namespace {

constexpr int idle_wait_ms = 100;  // how soon a paused input notices Ctrl-C

/// Opening an input waits for its beginning, which tells the format. False: interrupted before standard input had any.
bool wait_for_input(const Session& session) {
  const std::unique_ptr<codec::ByteSource> input = codec::standard_input();
  while (!session.interrupted) {
    if (input->ready(idle_wait_ms)) return true;
  }
  return false;
}

/// These options count or show the events that a filter rejects, or may replace the filter.
bool observes_all_events(const Invocation& invocation) {
  static constexpr std::string_view observers[] = {"watch", "record", "metrics",    "stats",         "report",
                                                   "html",  "svg",    "provenance", "checkpoint-dir"};
  return std::ranges::any_of(observers, [&invocation](std::string_view option) { return invocation.has(option); });
}

void warn_of_hidden_types(const plan::Plan& plan, const Session& session) {
  std::set<std::string> types;
  for (const plan::Stage& stage : plan.stages) types.insert(stage.input_types.begin(), stage.input_types.end());
  for (const std::string& type : types) {
    if (type == codec::sigma_event_type || type.starts_with("Timer_")) continue;
    session.error.write(
        fmt::format("warning: all records are read as {0}, so streams that read {1} receive none. "
                    "Hint: read {0} there too, or use `varpulis detect`\n",
                    codec::sigma_event_type, type));
  }
}

}  // namespace

std::vector<std::string> event_paths(const Invocation& invocation) {
  return invocation.positionals.empty() ? std::vector<std::string>{"-"} : invocation.positionals;
}

bool is_live(const Invocation& invocation) {
  return event_paths(invocation) == std::vector<std::string>{"-"} && invocation.text("order") != "time";
}

bool sorts_input(const Invocation& invocation, const plan::Plan& plan) {
  if (invocation.has("order")) return invocation.text("order") == "time";
  return plan.sql.needs_time_order && (!is_live(invocation) || !plan.sql.finite_construct.empty());
}

Result<std::unique_ptr<codec::EventReader>> open_files(const Invocation& invocation, const plan::Plan& plan,
                                                       codec::BadRecords* bad_records, const Session& session,
                                                       const std::shared_ptr<const codec::ParallelReading>& parallel) {
  std::vector<codec::ReaderOptions> inputs;
  for (const std::string& path : event_paths(invocation)) {
    inputs.push_back(reader_options(invocation, path));
    use_declarations(inputs.back(), plan);
    inputs.back().bad_records = bad_records;
    inputs.back().table.may_change_projection = invocation.has("watch");
    if (!observes_all_events(invocation)) inputs.back().table.filters = live::row_filters(plan);
    inputs.back().parallel = parallel;
    if (path != "-") continue;
    inputs.back().idle_wait_ms = idle_wait_ms;
    if (!wait_for_input(session)) inputs.back().text = "";
  }
  if (plan.reads_sigma_events) warn_of_hidden_types(plan, session);
  if (sorts_input(invocation, plan))
    return codec::open_ordered_reader(inputs, {.temporary_directory = session.temporary_directory()});
  if (inputs.size() == 1) return codec::open_reader(inputs[0]);
  return codec::open_merged_reader(inputs);
}

live::Intake::Options intake_options_of(const Invocation& invocation) {
  live::Intake::Options options{.input = reader_options(invocation, "")};
  options.input.idle_wait_ms = idle_wait_ms;
  return options;
}

}  // namespace varpulis::app
