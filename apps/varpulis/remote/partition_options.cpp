#include "apps/varpulis/remote/partition_options.h"

#include "data/members.h"

namespace varpulis::app {

std::vector<Option> with_partition_options(std::vector<Option> own) {
  own.push_back(
      integer_option("partitions", "N", "Number of tasks that share the pipeline's keys").within(1, INT64_MAX));
  own.push_back(text_option("partition-key", "FIELD", "Reject the program unless it is partitioned by this field"));
  own.push_back(
      integer_option("min-partitions", "N", "Lower bound for automatic scaling. Default: 1").within(1, INT64_MAX));
  own.push_back(integer_option("max-partitions", "N", "Scale automatically by lag, up to this number of tasks")
                    .within(2, INT64_MAX));
  own.push_back(integer_option("workers", "N", "Number of workers that independent tasks occupy, or 0 for all")
                    .within(0, INT64_MAX));
  own.push_back(integer_option("min-workers", "N", "Lower bound for --max-workers. Default: 1").within(1, INT64_MAX));
  own.push_back(
      integer_option("max-workers", "N", "Scale independent tasks automatically, up to this number of workers")
          .within(2, INT64_MAX));
  return own;
}

JsonObject partition_settings(const Invocation& invocation) {
  JsonObject settings;
  if (invocation.has("partitions")) settings.set("partitions", invocation.integer("partitions"));
  if (invocation.has("partition-key")) settings.set("partition_key", invocation.text("partition-key"));
  if (invocation.has("min-partitions")) settings.set("min_partitions", invocation.integer("min-partitions"));
  if (invocation.has("max-partitions")) settings.set("max_partitions", invocation.integer("max-partitions"));
  if (invocation.has("partition-mode")) settings.set("partition_mode", invocation.text("partition-mode"));
  if (invocation.has("workers")) settings.set("workers", invocation.integer("workers"));
  if (invocation.has("min-workers")) settings.set("min_workers", invocation.integer("min-workers"));
  if (invocation.has("max-workers")) settings.set("max_workers", invocation.integer("max-workers"));
  return settings;
}

bool lacks_independent_mode(const data::Map& scaling, const Invocation& invocation) {
  const bool is_needed = (invocation.has("partition-mode") && invocation.text("partition-mode") == "independent") ||
                         invocation.has("workers") || invocation.has("min-workers") || invocation.has("max-workers");
  return is_needed && text_member(scaling, "mode") != "independent";
}

Result<void> apply_partition_options(api_client::Client& server, const Pipeline& pipeline,
                                     const Invocation& invocation) {
  const JsonObject settings = partition_settings(invocation);
  if (settings.empty()) return {};
  // An earlier release would ignore the options of independent mode, and apply the others.
  if (const auto scaling = server.ask("GET", pipeline.path("/scaling"));
      scaling && lacks_independent_mode(*scaling, invocation))
    return Error(ErrorCode::invalid_argument,
                 fmt::format("{} has no independent tasks, and its mode is fixed at deployment. Hint: scale it with "
                             "--partitions, or deploy a new pipeline with --partition-mode independent",
                             one_line(pipeline.name)));
  VARPULIS_CHECK(server.ask("POST", pipeline.path("/scale"), settings.text()));
  return {};
}

}  // namespace varpulis::app
