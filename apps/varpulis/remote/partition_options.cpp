#include "apps/varpulis/remote/partition_options.h"

namespace varpulis::app {

std::vector<Option> with_partition_options(std::vector<Option> own) {
  own.push_back(
      integer_option("partitions", "N", "Number of tasks that share the pipeline's keys").within(1, INT64_MAX));
  own.push_back(text_option("partition-key", "FIELD", "Reject the program unless it is partitioned by this field"));
  own.push_back(
      integer_option("min-partitions", "N", "Lower bound for automatic scaling. Default: 1").within(1, INT64_MAX));
  own.push_back(integer_option("max-partitions", "N", "Scale automatically by lag, up to this number of tasks")
                    .within(2, INT64_MAX));
  return own;
}

JsonObject partition_settings(const Invocation& invocation) {
  JsonObject settings;
  if (invocation.has("partitions")) settings.set("partitions", invocation.integer("partitions"));
  if (invocation.has("partition-key")) settings.set("partition_key", invocation.text("partition-key"));
  if (invocation.has("min-partitions")) settings.set("min_partitions", invocation.integer("min-partitions"));
  if (invocation.has("max-partitions")) settings.set("max_partitions", invocation.integer("max-partitions"));
  return settings;
}

Result<void> apply_partition_options(api_client::Client& server, const Pipeline& pipeline,
                                     const Invocation& invocation) {
  const JsonObject settings = partition_settings(invocation);
  if (!settings.empty()) VARPULIS_CHECK(server.ask("POST", pipeline.path("/scale"), settings.text()));
  return {};
}

}  // namespace varpulis::app
