#include "apps/varpulis/cluster/storage_options.h"

#include "apps/varpulis/backup/backup_store.h"
#include "apps/varpulis/server/server_settings.h"
#include "cluster/transport/jetstream_store.h"
#include "connect/bucket_store.h"

namespace varpulis::app {

std::vector<Option> storage_options() {
  return {
      text_option("checkpoint-store", "LOCATION",
                  "Checkpoint location: a directory mounted at the same path on all nodes, s3://BUCKET/PREFIX or "
                  "`jetstream`. Journals are then "
                  "stored in JetStream, so pipelines keep their state when a node fails")
          .or_variable("VARPULIS_CHECKPOINT_STORE"),
      integer_option(
          "checkpoint-store-size", "MB",
          "With --checkpoint-store jetstream: total space for checkpoints, of which each pipeline stores up to three")
          .or_default("16384")
          .within(1, 100'000'000),
      s3_option(),
      integer_option("journal-size", "MB",
                     "Total space in JetStream for the journals of all pipelines. Backpressure starts at 80% usage")
          .or_default("4096")
          .within(8, 100'000'000),
      file_option("nats-server",
                  "Path of the nats-server executable that provides JetStream. Default: the one in the package "
                  "varpulis-cluster")
          .or_variable("VARPULIS_NATS_SERVER"),
      integer_option("nats-port", "N",
                     "Port of the coordinator's nats-server, which listens on the --bind address and requires a client "
                     "certificate")
          .or_default("9122")
          .within(1, 65535),
      text_option("nats", "URLS",
                  "Comma-separated URLs of external NATS servers (2.11 or later, with `sync_interval: always`). The "
                  "coordinator then runs no "
                  "nats-server of its own")
          .or_variable("VARPULIS_NATS"),
      integer_option("nats-replicas", "N", "Number of journal replicas on the --nats servers")
          .or_default("1")
          .within(1, 5)};
}

Result<void> check_storage_options(const Invocation& invocation) {
  for (const std::string_view name : {"nats", "nats-server", "nats-port", "nats-replicas", "journal-size"}) {
    if (invocation.gave(name) && !invocation.has("checkpoint-store"))
      return misused(
          fmt::format("--{} requires --checkpoint-store. Hint: set --checkpoint-store to a directory shared by all "
                      "nodes, s3://BUCKET/PREFIX or jetstream",
                      name));
  }
  if (invocation.gave("checkpoint-store-size") && invocation.text("checkpoint-store") != cluster::jetstream_place)
    return misused("--checkpoint-store-size requires --checkpoint-store jetstream");
  for (const std::string_view name : {"nats-server", "nats-port"}) {
    if (invocation.gave(name) && invocation.has("nats"))
      return misused(
          fmt::format("--{} configures the coordinator's own nats-server, which does not run with --nats. Hint: omit "
                      "one of the two options",
                      name));
  }
  if (invocation.integer("nats-replicas") > 1 && !invocation.has("nats"))
    return misused(
        "--nats-replicas greater than 1 requires external NATS servers. Hint: list one server per replica in --nats");
  if (invocation.has("checkpoint-store") && !invocation.has("state-dir"))
    return misused(
        "--checkpoint-store requires --state-dir, because checkpoints are unusable if the coordinator loses its "
        "pipelines on restart");
  return {};
}

node::StorageSettings storage_settings_of(const Invocation& invocation) {
  return {.is_replicated = invocation.has("checkpoint-store"),
          .checkpoints = invocation.text("checkpoint-store"),
          .s3_url = invocation.text("s3-url"),
          .checkpoint_bytes_max = static_cast<std::uint64_t>(invocation.integer("checkpoint-store-size")) << 20U,
          .journal_bytes_max = static_cast<std::uint64_t>(invocation.integer("journal-size")) << 20U,
          .servers = invocation.has("nats") ? std::optional(listed(invocation, "nats")) : std::nullopt,
          .replicas = static_cast<std::uint64_t>(invocation.integer("nats-replicas")),
          .program = invocation.text("nats-server"),
          .bind = invocation.text("bind"),
          .port = static_cast<std::uint16_t>(invocation.integer("nats-port")),
          .open_store = &open_checkpoint_store};
}

Result<std::unique_ptr<ObjectStore>> open_checkpoint_store(const std::string& place, const std::string& s3_url,
                                                           std::function<bool()> is_cancelled) {
  // Short, because the callers retry too, and check in between whether they still own the pipeline.
  return connect::open_object_store(
      place, s3_url, {.budget = std::chrono::seconds(10), .attempts_min = 2, .is_cancelled = std::move(is_cancelled)});
}

}  // namespace varpulis::app
