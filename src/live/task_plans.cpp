#include "live/task_plans.h"

#include <algorithm>

#include <fmt/format.h>

#include "catalog/notice.h"
#include "client/task_share.h"
#include "data/member_paths.h"
#include "live/merge_policy.h"
#include "live/route_plan.h"
#include "live/source_partitions.h"
#include "plan/make_plan.h"
#include "sema/input_settings.h"

namespace varpulis::live {
namespace {

/// As the deleter of a reader's plan, it accompanies that plan through starts, reloads and moves.
struct ReaderPlanOwner {
  std::shared_ptr<const plan::Plan> owned;
  ReaderRole role;

  void operator()(const plan::Plan* /*plan*/) { owned.reset(); }
};

/// Checkpoints and journals store its id and names.
RouteSpec reader_route(const HashedPart& part, std::uint32_t reader, std::uint32_t task) {
  const bool is_outgoing = part.index >= part.tasks;
  const std::string from = fmt::format("{}#{}", part.pipeline, part.tasks + reader),
                    to = fmt::format("{}#{}", part.pipeline, task);
  return {.is_outgoing = is_outgoing,
          .id = fmt::format("{} to {}", from, to),
          .peer = is_outgoing ? to : from,
          .peer_name = is_outgoing ? fmt::format("#{}", task) : fmt::format("#reader{}", reader),
          .event_types = {"*"},
          .transport = "nats",
          .topic = fmt::format("varpulis.cluster.tasks.{}.{}.{}", part.pipeline, reader, task)};
}

/// By name, so that a reload never separates a connector from its offsets.
std::uint32_t reader_of_connector(std::string_view name, std::uint32_t readers) {
  std::uint32_t sum = 0;
  for (const char each : name) sum += static_cast<unsigned char>(each);
  return sum % readers;
}

std::vector<sema::BoundSource> sources_of_reader(const plan::Plan& program, std::uint32_t reader,
                                                 std::uint32_t readers) {
  const client::TaskShare share{.index = reader, .count = readers, .is_repartitioned = true};
  std::vector<sema::BoundSource> sources;
  for (const sema::BoundSource& source : program.sources) {
    if (source.type == "kafka")
      sources.emplace_back(source).parameters.emplace_back(client::TaskShare::setting, data::Value::text(share.text()));
    else if (reader_of_connector(source.connector, readers) == reader) sources.push_back(source);
  }
  return sources;
}

/// The next version may read other fields of the events that are on their way. The fields keep their names, because
/// these select the members of messages, such as `_key`.
data::Projection whole_events_of(const data::Projection& program) {
  data::Projection whole;
  for (const std::string& type : program.types()) {
    const data::Projection::Type& read = *program.find(type);
    whole.add_everything(type);
    for (const std::string& field : read.fields) {
      if (!data::is_member_path(field) && !catalog::Notice::of(field)) whole.add_field(type, field);
    }
    for (const auto& [field, extras] : read.extras) whole.add_extras(type, field, {.durations = extras.durations});
  }
  return whole;
}

Result<std::shared_ptr<const plan::Plan>> plan_of_reader(std::shared_ptr<const plan::Plan> program,
                                                         const HashedPart& part) {
  const std::uint32_t reader = part.index - part.tasks;
  plan::Plan own;
  own.projection = whole_events_of(program->projection);
  own.events = program->events;
  own.sources = sources_of_reader(*program, reader, part.readers);
  own.reads_sigma_events = program->reads_sigma_events;
  own.input = program->input;
  own.sql = program->sql;
  plan::add_any_case_tables(own.sql, own.projection);
  own.fast_paths = program->fast_paths;
  std::vector<RouteSpec> routes;
  routes.reserve(part.tasks);
  for (std::uint32_t task = 0; task < part.tasks; ++task) routes.push_back(reader_route(part, reader, task));
  VARPULIS_TRY(const std::shared_ptr<const plan::Plan> routed, with_routes(own, routes, nullptr));
  ReaderPlanOwner owner{.owned = routed, .role = {.program = std::move(program), .readers = part.readers}};
  return std::shared_ptr<const plan::Plan>(routed.get(), std::move(owner));
}

/// A task waits for a reader, and trusts its timestamps, as one process would for the connectors.
void inherit_source_settings(sema::BoundSource& route, const plan::Plan& program) {
  if (program.sources.empty()) return;
  const bool trusts_clocks = std::ranges::all_of(program.sources, [&](const sema::BoundSource& source) {
    return sema::input_settings_of(source.connector, program.sources, program.input).trust_clocks;
  });
  std::int64_t wait_max = 0;
  for (const MergePolicy& policy : merge_policies(program)) wait_max = std::max(wait_max, policy.wait_max);
  route.parameters.emplace_back("trust_clocks", data::Value::boolean(trusts_clocks));
  route.parameters.emplace_back("max_wait", data::Value::duration(static_cast<std::uint64_t>(wait_max)));
}

Result<std::shared_ptr<const plan::Plan>> plan_of_hashed_task(const plan::Plan& program, const HashedPart& part) {
  std::vector<RouteSpec> routes;
  routes.reserve(part.readers);
  for (std::uint32_t reader = 0; reader < part.readers; ++reader)
    routes.push_back(reader_route(part, reader, part.index));
  // Only the sources are taken from it: readers send peer marks instead of the time marks of other routes.
  VARPULIS_TRY(const std::shared_ptr<const plan::Plan> routed, with_routes(plan::Plan(), routes, nullptr));
  auto own = std::make_shared<plan::Plan>(program);
  own->sources = routed->sources;
  for (sema::BoundSource& route : own->sources) inherit_source_settings(route, program);
  return std::shared_ptr<const plan::Plan>(std::move(own));
}

}  // namespace

Result<std::shared_ptr<const plan::Plan>> hashed_part_plan(std::shared_ptr<const plan::Plan> program,
                                                           const HashedPart& part) {
  VARPULIS_CHECK(check_readers(*program, part.readers));
  if (part.index < part.tasks) return plan_of_hashed_task(*program, part);
  return plan_of_reader(std::move(program), part);
}

const ReaderRole* reader_role(const std::shared_ptr<const plan::Plan>& plan) {
  const auto* const owner = std::get_deleter<ReaderPlanOwner>(plan);
  return owner == nullptr ? nullptr : &owner->role;
}

}  // namespace varpulis::live
