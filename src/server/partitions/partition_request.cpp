#include "server/partitions/partition_request.h"

#include <algorithm>

#include <fmt/format.h>

namespace varpulis::server {
namespace {

bool has_any_field(const Body& body, std::initializer_list<std::string_view> names) {
  return std::ranges::any_of(names, [&body](std::string_view name) {
    const std::string value = body.json(name);
    return !value.empty() && value != "null";
  });
}

bool has_worker_fields(const Body& body) { return has_any_field(body, {"workers", "min_workers", "max_workers"}); }

Result<std::uint32_t> partition_count_in(const Body& body, std::string_view name, std::uint32_t fallback,
                                         std::int64_t least = 1) {
  VARPULIS_TRY(const std::optional<std::int64_t> count, body.number_if_given(name));
  if (!count) return fallback;
  if (*count >= least && *count <= tenancy::partitions_max) return static_cast<std::uint32_t>(*count);
  return Error(ErrorCode::invalid_argument, fmt::format("`{}` is out of range: {}. Hint: use {} to {}", name, *count,
                                                        least, tenancy::partitions_max));
}

Result<tenancy::Partitioning> with_partition_fields(const Body& body, tenancy::Partitioning current) {
  if (current.is_independent && has_any_field(body, {"min_partitions", "max_partitions"}))
    return Error(ErrorCode::invalid_argument,
                 "`min_partitions` and `max_partitions` do not apply to independent tasks, whose number is fixed. "
                 "Hint: scale with --workers, or automatically with --min-workers and --max-workers");
  VARPULIS_TRY(const std::optional<std::string> key, body.text_if_given("partition_key"));
  if (key) current.key = *key;
  VARPULIS_TRY(current.count_max, partition_count_in(body, "max_partitions", 0));
  VARPULIS_TRY(current.count_min, partition_count_in(body, "min_partitions", current.is_automatic() ? 1 : 0));
  if (current.is_automatic()) current.count = std::max(current.count_min, std::min(current.count, current.count_max));
  VARPULIS_TRY(current.count, partition_count_in(body, "partitions", current.count));
  if (current.is_automatic() || current.count_min == 0) return current;
  return Error(
      ErrorCode::invalid_argument,
      "`min_partitions` requires `max_partitions`. Hint: set both for automatic scaling, or only `partitions`");
}

/// With bounds but no `workers`, the number is the one within them that is nearest to `occupied`.
Result<tenancy::Partitioning> with_worker_fields(const Body& body, tenancy::Partitioning current,
                                                 std::uint32_t occupied, bool has_cluster) {
  if (!has_worker_fields(body)) return current;
  if (!current.is_independent)
    return Error(ErrorCode::invalid_argument,
                 "`workers`, `min_workers` and `max_workers` apply only to independent tasks. Hint: use --partitions, "
                 "or deploy a new pipeline with --partition-mode independent");
  if (!has_cluster)
    return Error(ErrorCode::invalid_argument,
                 "`workers`, `min_workers` and `max_workers` require a cluster, but this is a single server. Hint: "
                 "omit them, or deploy to a cluster");
  VARPULIS_TRY(current.workers_max, partition_count_in(body, "max_workers", 0));
  VARPULIS_TRY(current.workers_min, partition_count_in(body, "min_workers", current.workers_max > 0 ? 1 : 0));
  const std::uint32_t nearest = std::max(current.workers_min, std::min(occupied, current.workers_max));
  VARPULIS_TRY(current.workers, partition_count_in(body, "workers", nearest, 0));
  if (current.workers_max > 0 || current.workers_min == 0) return current;
  return Error(ErrorCode::invalid_argument,
               "`min_workers` requires `max_workers`. Hint: set both for automatic scaling, or only `workers`");
}

}  // namespace

Result<tenancy::Partitioning> requested_partitioning(const Body& body, bool has_cluster) {
  VARPULIS_TRY(const std::optional<std::string> mode, body.text_if_given("partition_mode"));
  VARPULIS_TRY(const tenancy::Partitioning wanted,
               with_partition_fields(body, {.is_independent = mode == "independent"}));
  if (wanted.is_independent && !has_any_field(body, {"partitions"}))
    return Error(ErrorCode::invalid_argument,
                 "independent mode requires `partitions`, because the number of tasks cannot change later. Hint: set "
                 "--partitions to a multiple of the number of workers that you expect");
  return with_worker_fields(body, wanted, 0, has_cluster);
}

Result<tenancy::Partitioning> requested_scaling(const Body& body, const tenancy::Partitioning& current,
                                                bool has_cluster) {
  VARPULIS_TRY(const std::optional<std::string> mode, body.text_if_given("partition_mode"));
  if (mode && (*mode == "independent") != current.is_independent)
    return Error(ErrorCode::invalid_argument, fmt::format("cannot change the partition mode to {}: it is fixed at "
                                                          "deployment. Hint: deploy the program as a new pipeline",
                                                          *mode));
  VARPULIS_TRY(const tenancy::Partitioning wanted, with_partition_fields(body, current));
  if (has_worker_fields(body) || has_any_field(body, {"partitions", "max_partitions"}))
    return with_worker_fields(body, wanted, current.workers == 0 ? current.count : current.workers, has_cluster);
  if (mode && wanted.key == current.key) return current;
  return Error(
      ErrorCode::invalid_argument,
      current.is_independent
          ? "the number of workers is missing. Hint: set `workers`, or `max_workers` for automatic scaling"
          : "the number of partitions is missing. Hint: set `partitions`, or `max_partitions` for automatic scaling");
}

}  // namespace varpulis::server
