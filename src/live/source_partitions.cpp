#include "live/source_partitions.h"

#include <algorithm>

#include "catalog/table.h"
#include "client/changelog.h"
#include "client/task_share.h"
#include "data/any_case.h"
#include "data/text.h"
#include "live/merge_policy.h"
#include "plan/partitioning.h"
#include "plan/table_links.h"

namespace varpulis::live {
namespace {

constexpr std::uint32_t readers_max = 4;
/// A task notices a failed reader after about 2 s, and processes the events of the other readers meanwhile.
constexpr std::uint64_t reader_skew_seconds = 5;

std::string source_setting(const sema::BoundSource& source, std::string_view name) {
  for (const auto& [known, value] : source.parameters) {
    if (known == name) return data::display(value);
  }
  return {};
}

std::string declared_key(const sema::BoundSource& source) { return source_setting(source, "partitioned_by"); }

Error needs_shuffle(std::string_view cause, std::string_view remedy) {
  return {ErrorCode::invalid_argument, fmt::format("the tasks cannot read the source partitions directly: {}. Hint: "
                                                   "{}, or remove `partitioned_by` to shuffle the events",
                                                   cause, remedy)};
}

Result<void> check_divisible(const sema::BoundSource& source, const sema::BoundSource& first) {
  const std::string name = fmt::format("`{}.from({})`", source.event, source.connector);
  if (source.type != "kafka" && (source.type != "nats" || source_setting(source, "stream").empty()))
    return needs_shuffle(name + " has no partitions", "read from Kafka or a JetStream `stream`");
  if (declared_key(source).empty()) return needs_shuffle(name + " has no `partitioned_by`", "add it to every source");
  if (source.type != first.type)
    return needs_shuffle("Kafka and JetStream hash keys differently", "read all events from one of them");
  if (source.type == "nats" && source_setting(source, "partitions").empty())
    return needs_shuffle(name + " has no `partitions`", "set it to the number of partitions in the subjects");
  for (const std::string_view selector : {"partition", "durable"}) {
    if (!source_setting(source, selector).empty())
      return needs_shuffle(fmt::format("{} sets `{}`", name, selector), fmt::format("remove `{}`", selector));
  }
  return {};
}

Result<void> check_divisible_sources(const plan::Plan& plan) {
  const auto is_whole = [&](const sema::BoundSource& source) { return plan::is_read_whole(plan, source); };
  const auto first = std::ranges::find_if_not(plan.sources, is_whole);
  for (const sema::BoundSource& source : plan.sources) {
    if (!is_whole(source)) VARPULIS_CHECK(check_divisible(source, *first));
  }
  return {};
}

Result<void> check_copied_tables(const plan::Plan& plan, const plan::Partitioning& partitioning) {
  for (const std::uint32_t rank : partitioning.copied) {
    for (const std::string& type : plan.stages[rank].input_types) {
      const auto is_its = [&](const sema::BoundSource& source) { return source.event == catalog::changed_type(type); };
      const auto is_divided = [&](const sema::BoundSource& source) {
        return is_its(source) && !plan::is_read_whole(plan, source);
      };
      if (std::ranges::any_of(plan.sources, is_its) && std::ranges::none_of(plan.sources, is_divided)) continue;
      return needs_shuffle(fmt::format("every task needs all rows of table {}", plan.stages[rank].name),
                           "fill it from a Kafka topic whose `.from` has no `partitioned_by`");
    }
  }
  return {};
}

/// Any part of a composite key keeps its rows together, if all sources use the same part.
Result<void> check_declared_keys(const plan::Plan& plan, const std::vector<plan::ShardKey>& keys) {
  std::optional<std::ptrdiff_t> part;
  for (const sema::BoundSource& source : plan.sources) {
    const auto key = std::ranges::find(keys, source.event, &plan::ShardKey::type);
    if (key == keys.end() || plan::is_read_whole(plan, source)) continue;
    const auto field = std::ranges::find_if(
        key->fields, [&](const std::string& name) { return data::name_matches(name, declared_key(source)); });
    if (!part) part = field - key->fields.begin();
    if (field == key->fields.end() || *part != field - key->fields.begin()) {
      return needs_shuffle(fmt::format("{} is partitioned by `{}`, but the program needs {}", source.event,
                                       declared_key(source), plan::input_keys_text(plan, keys)),
                           "partition the input by that key");
    }
  }
  return {};
}

Error not_independent(std::string_view cause, std::string_view remedy) {
  return {ErrorCode::invalid_argument,
          fmt::format("the program cannot run as independent tasks: {}. Hint: {}", cause, remedy)};
}

std::uint32_t initial_readers(const plan::Plan& plan, std::uint32_t tasks) {
  if (plan.sources.empty()) return 0;
  const bool has_partitions = std::ranges::any_of(plan.sources, [](const sema::BoundSource& source) {
    return source.type == "kafka" && source_setting(source, "partition").empty();
  });
  // A mere filter without a sink is likely to feed the rules of another pipeline, which may depend on order.
  const bool is_filter = plan.sinks.empty() && first_sensitive_to_disorder(plan, UINT64_MAX) == nullptr;
  return has_partitions && !is_filter && check_readers(plan, readers_max) ? std::min(tasks, readers_max) : 1;
}

}  // namespace

Result<IndependentInput> independent_input(const plan::Plan& plan, std::uint32_t tasks) {
  const plan::Partitioning partitioning = plan::independent_partitioning(plan);
  if (!partitioning.possible()) {
    const plan::PartitionObstacle& obstacle = partitioning.obstacles.front();
    return not_independent(
        obstacle.reason, obstacle.hint + "; if the stream combines keys, move it to a downstream pipeline of a group");
  }
  if (const auto file = std::ranges::find(plan.sinks, "file", &sema::BoundSink::type); file != plan.sinks.end())
    return not_independent(fmt::format("every task would write the file of connector {}", file->connector),
                           "send the rows to a broker, a database or a downstream pipeline of a group");
  if (std::ranges::all_of(plan.sources, &std::string::empty, declared_key))
    return IndependentInput{.is_hashed = true, .readers = initial_readers(plan, tasks)};
  VARPULIS_CHECK(check_divisible_sources(plan));
  VARPULIS_CHECK(check_declared_keys(plan, partitioning.keys));
  VARPULIS_CHECK(check_copied_tables(plan, partitioning));
  return IndependentInput();
}

Result<void> check_readers(const plan::Plan& plan, std::uint32_t readers) {
  if (plan.sources.empty() || readers == 1) return {};
  if (readers == 0)
    return Error(ErrorCode::invalid_argument,
                 fmt::format("the pipeline has no reader for connector {}, because it was deployed without sources. "
                             "Hint: deploy the program as a new pipeline",
                             plan.sources.front().connector));
  const plan::Stage* const stage = first_sensitive_to_disorder(plan, reader_skew_seconds * std::uint64_t{ns_per_s});
  if (stage == nullptr) return {};
  return Error(ErrorCode::invalid_argument,
               fmt::format("stream {} depends on the order of its events, which arrive through {} readers. Hint: give "
                           "it `.watermark(out_of_order: {}s)` or more, or deploy the program as a new pipeline",
                           stage->name, readers, reader_skew_seconds));
}

Result<bool> is_source_partitioned(const plan::Plan& plan) {
  if (std::ranges::all_of(plan.sources, &std::string::empty, declared_key)) return false;
  VARPULIS_CHECK(check_divisible_sources(plan));
  const plan::Partitioning partitioning = plan::partitioning(plan);
  if (!partitioning.possible())
    return needs_shuffle(partitioning.obstacles.front().reason, partitioning.obstacles.front().hint);
  if (!partitioning.exchanging_streams.empty()) {
    return needs_shuffle(
        fmt::format("in stream {}, an event affects other keys", partitioning.exchanging_streams.front()),
        "add `.watermark` to a join or `.distinct(within:)`, and compare the key in each negation");
  }
  VARPULIS_CHECK(check_declared_keys(plan, partitioning.keys));
  VARPULIS_CHECK(check_copied_tables(plan, partitioning));
  const auto file = std::ranges::find(plan.sinks, "file", &sema::BoundSink::type);
  if (file == plan.sinks.end()) return true;
  return needs_shuffle(fmt::format("every task would write the file of connector {}", file->connector),
                       "send the rows to a broker or a database");
}

std::shared_ptr<const plan::Plan> with_source_share(const plan::Plan& plan, std::optional<std::uint32_t> task,
                                                    std::uint32_t tasks) {
  auto own = std::make_shared<plan::Plan>(plan);
  if (!task) {
    own->sources.clear();
    return own;
  }
  const client::TaskShare share{.index = *task, .count = tasks};
  for (sema::BoundSource& source : own->sources) {
    std::erase_if(source.parameters, [](const auto& each) { return each.first == client::TaskShare::setting; });
    source.parameters.emplace_back(client::TaskShare::setting, data::Value::text(share.text()));
    if (plan::is_read_whole(plan, source))
      source.parameters.emplace_back(client::all_partitions_setting, data::Value::boolean(true));
  }
  return own;
}

}  // namespace varpulis::live
