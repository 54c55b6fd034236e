// Stage order, consumers and projection. Streams are the nodes; an edge leads from a stream to every stream that reads its name or a
// type under which it routes rows.
#include "plan/make_plan.h"

#include <algorithm>
#include <map>
#include <set>
#include <span>
#include <unordered_map>

#include "base/assert.h"
#include "catalog/look_ahead.h"
#include "catalog/notice.h"
#include "catalog/rewrite.h"
#include "catalog/row_limit.h"
#include "data/any_case.h"
#include "data/compare.h"
#include "plan/chain_order.h"
#include "plan/column_extras.h"
#include "plan/components.h"
#include "plan/division.h"
#include "plan/nested_projection.h"
#include "plan/table_links.h"
#include "sema/input_settings.h"

namespace varpulis::plan {
namespace {

using sema::BoundProgram;
using sema::BoundStream;

bool reads(const BoundStream& consumer, std::string_view type) {
  return std::ranges::any_of(consumer.inputs, [&](const sema::BoundInput& input) { return input.type == type; });
}

/// `stream T = T.from(...)` reads the raw type T, not itself.
bool feeds(const BoundStream& producer, const BoundStream& consumer) {
  if (&producer == &consumer) return false;
  return reads(consumer, producer.name) ||
         std::ranges::any_of(producer.routes, [&](const std::string& route) {
           return reads(consumer, route) && !producer.routes_left_out.contains({route, consumer.name});
         });
}

/// Streams by the names under which they offer their rows: their own and those of their routes.
class Offers {
 public:
  template <typename Routes>
  void add(std::uint32_t stream, const std::string& name, const Routes& routes) {
    streams_[name].push_back(stream);
    for (const std::string& route : routes) {
      if (route != name) streams_[route].push_back(stream);
    }
  }
  [[nodiscard]] std::span<const std::uint32_t> of(const std::string& name) const {
    const auto found = streams_.find(name);
    if (found == streams_.end()) return {};
    return found->second;
  }
  /// Without the stream of this name, which leaves the input events of the type and the routes to it.
  [[nodiscard]] Offers without_stream(const std::string& name, const std::vector<Stage>& stages) const {
    Offers rest = *this;
    std::erase_if(rest.streams_[name], [&](std::uint32_t rank) { return stages[rank].name == name; });
    return rest;
  }

 private:
  std::unordered_map<std::string, std::vector<std::uint32_t>> streams_;
};

/// Longest distance of each stream from the inputs. The program is acyclic, so this ends.
std::vector<std::uint32_t> depths(const BoundProgram& program) {
  const std::size_t count = program.streams.size();
  Offers offers;
  for (std::uint32_t producer = 0; producer < count; ++producer) offers.add(producer, program.streams[producer].name, program.streams[producer].routes);
  std::vector<std::vector<std::size_t>> producers(count);
  for (std::size_t consumer = 0; consumer < count; ++consumer) {
    for (const sema::BoundInput& input : program.streams[consumer].inputs) {
      for (const std::uint32_t producer : offers.of(input.type)) {
        if (feeds(program.streams[producer], program.streams[consumer])) producers[consumer].push_back(producer);
      }
    }
    for (const std::size_t table : tables_read_by(program.streams[consumer])) {
      const auto stream = std::ranges::find(program.streams, std::optional(table), &BoundStream::table);
      producers[consumer].push_back(static_cast<std::size_t>(stream - program.streams.begin()));
    }
  }
  std::vector<std::uint32_t> depth(count, 0);
  for (std::size_t round = 0, changed = 1; changed != 0; ++round) {
    VARPULIS_ASSERT(round <= count);  // a cycle would have been refused
    changed = 0;
    for (std::size_t consumer = 0; consumer < count; ++consumer) {
      for (const std::size_t producer : producers[consumer]) {
        // What prepares the rows of a stream stands where the stream does.
        const std::uint32_t least = depth[producer] + (program.streams[producer].part_of.empty() ? 1 : 0);
        if (depth[consumer] < least) {
          depth[consumer] = least;
          changed = 1;
        }
      }
    }
  }
  return depth;
}

void unite(catalog::FieldUse& into, const catalog::FieldUse& from) {
  into.everything = into.everything || from.everything;
  into.fields.insert(from.fields.begin(), from.fields.end());
  into.passes_everything = into.passes_everything || from.passes_everything;
  into.passed.insert(from.passed.begin(), from.passed.end());
  into.searched.insert(from.searched.begin(), from.searched.end());
}

/// What a stream reads of its input, given what its consumers read of its output. Its operators are narrowed to what is read of them.
catalog::FieldUse fields_read(Stage& stage, catalog::FieldUse of_output) {
  catalog::FieldUse use = std::move(of_output);
  if (stage.outputs_final) use.everything = use.passes_everything = true;
  for (std::size_t i = stage.operators.size(); i-- > 0;) {
    catalog::OperatorSpecPtr& spec = stage.operators[i].spec;
    // An operator that narrows itself compares exact names.
    if (std::ranges::any_of(use.fields, data::is_any_case) && spec->with_projection(use)) use.everything = true;
    if (catalog::OperatorSpecPtr changed = spec->with_projection(use)) spec = std::move(changed);
    use = spec->fields_read(std::move(use));
  }
  // Late rows leave the engine as they come.
  if (stage.settings.event_time && !stage.settings.event_time->late_to.empty()) use.everything = true;
  return use;
}

/// Notices that have no owner yet are the stage's.
void take_notices(catalog::FieldUse& use, const Stage& stage) {
  std::vector<catalog::Notice> own;
  for (const std::string& name : use.fields) {
    if (std::optional<catalog::Notice> notice = catalog::Notice::of(name); notice && notice->stream.empty()) own.push_back(std::move(*notice));
  }
  for (catalog::Notice& notice : own) {
    use.fields.erase(notice.as_field());
    notice.stream = stage.name;
    use.fields.insert(notice.as_field());
  }
}

void add_to(data::Projection& projection, std::string_view type, const catalog::FieldUse& use) {
  projection.add_type(type);
  if (use.everything) projection.add_everything(type);
  for (const std::string& field : use.fields) {
    projection.add_field(type, field);
    // To see that it comes, it has to be read.
    const std::optional<catalog::Notice> notice = catalog::Notice::of(field);
    if (!notice) continue;
    projection.add_field(type, notice->field);
    if (use.fields.contains(notice->field)) continue;
    projection.add_field(type, catalog::Notice{.kind = catalog::Notice::Kind::unread, .field = notice->field, .stream = {}}.as_field());
  }
}

/// Also narrows operators to what is read of them.
data::Projection make_projection(std::vector<Stage>& stages, bool fast_paths) {
  data::Projection projection;
  FieldsRead wanted;  // of all consumers seen so far
  for (std::size_t i = stages.size(); i-- > 0;) {
    Stage& stage = stages[i];
    catalog::FieldUse of_output;
    if (const auto found = wanted.find(stage.name); found != wanted.end()) unite(of_output, found->second);
    for (const std::string& route : stage.routes) {
      if (const auto found = wanted.find(route); found != wanted.end()) unite(of_output, found->second);
    }
    const catalog::FieldUse use = fields_read(stage, std::move(of_output));
    for (const Input& input : stage.inputs) {
      catalog::FieldUse of_input = use;
      if (input.filter) input.filter->collect_fields(of_input);
      take_notices(of_input, stage);
      unite(wanted[input.type], of_input);
    }
  }
  for (const auto& [type, use] : wanted) add_to(projection, type, use);
  if (fast_paths) add_extras(projection, wanted, stages);
  if (fast_paths) add_member_paths(projection, stages);
  return projection;
}

std::vector<std::string> raw_types(const Stage& stage, const std::vector<Stage>& earlier, const Offers& offers) {
  std::set<std::string> types;
  for (const Input& input : stage.inputs) {
    types.insert(input.type);
    for (const std::uint32_t producer : offers.of(input.type)) types.insert(earlier[producer].raw_types.begin(), earlier[producer].raw_types.end());
  }
  return {types.begin(), types.end()};
}

/// All stages from which rows can reach this one.
std::vector<std::uint32_t> upstream(const Stage& stage, const std::vector<Stage>& earlier, const Offers& offers) {
  std::set<std::uint32_t> ranks;
  for (const Input& input : stage.inputs) {
    for (const std::uint32_t producer : offers.of(input.type)) {
      ranks.insert(producer);
      ranks.insert(earlier[producer].upstream.begin(), earlier[producer].upstream.end());
    }
  }
  return {ranks.begin(), ranks.end()};
}

/// The T of `stream U = T.from(...)` in a program that also has `stream T = T.from(...)`; otherwise null.
const std::string* shadowed_source(const BoundStream& stream, const BoundProgram& program) {
  for (const sema::BoundSource& source : program.sources) {
    const auto is_between = [&](const BoundStream& other) {
      return other.part_of.empty() && other.at.file == source.at.file && other.at.begin > stream.at.begin &&
             other.at.begin < source.at.begin;
    };
    const auto shadows = [&](const BoundStream& other) {
      return other.name == source.event && reads(other, other.name);
    };
    if (source.at.file == stream.at.file && source.at.begin > stream.at.begin && reads(stream, source.event) &&
        std::ranges::none_of(program.streams, is_between) && std::ranges::any_of(program.streams, shadows))
      return &source.event;
  }
  return nullptr;
}

/// The largest bound that any stream under `.watermark` declares for a name counts for all that read it.
void share_bounds(std::vector<Stage>& stages) {
  std::map<std::string, std::uint64_t> bounds;
  for (const Stage& stage : stages) {
    if (!stage.settings.event_time) continue;
    for (const Input& input : stage.inputs) {
      std::uint64_t& bound = bounds[input.type];
      bound = std::max(bound, stage.settings.event_time->out_of_order);
    }
  }
  for (Stage& stage : stages) {
    for (Input& input : stage.inputs) {
      if (const auto found = bounds.find(input.type); found != bounds.end()) input.out_of_order = found->second;
    }
  }
}

/// A message may name its own type, so any source may deliver a type that has no `.from`.
std::int64_t max_delay_of(const Stage& stage, const BoundProgram& program) {
  const bool has_undeclared_type = std::ranges::any_of(stage.input_types, [&](const std::string& type) {
    return std::ranges::count(program.sources, type, &sema::BoundSource::event) == 0;
  });
  std::int64_t delay = program.input.max_delay;
  for (const sema::BoundSource& source : program.sources) {
    if (has_undeclared_type || std::ranges::binary_search(stage.raw_types, source.event))
      delay = std::max(delay, sema::input_settings_of(source.connector, program.sources, program.input).max_delay);
  }
  return delay;
}

}  // namespace

void add_any_case_tables(const sema::SqlInput& sql, data::Projection& projection) {
  for (const sema::SqlTable& table : sql.tables) {
    if (table.any_case) projection.add_any_case_type(table.type);
  }
}

std::shared_ptr<const Plan> make_plan(BoundProgram program, bool fast_paths) {
  return make_plan(std::move(program), PlanOptions{.fast_paths = fast_paths});
}

std::shared_ptr<const Plan> make_plan(BoundProgram program, const PlanOptions& options) {
  auto plan = std::make_shared<Plan>();
  plan->fast_paths = options.fast_paths;
  for (sema::BoundTable& table : program.tables)
    plan->tables.push_back({.name = std::move(table.name), .file = std::move(table.file), .stage = std::nullopt});
  for (BoundStream& stream : program.streams) {
    if (!program.tables.empty()) defer_filters_with_lookups(stream);
  }
  const std::vector<std::uint32_t> depth = depths(program);
  std::vector<std::uint32_t> order(program.streams.size());
  for (std::uint32_t i = 0; i < order.size(); ++i) order[i] = i;
  std::ranges::stable_sort(order, {}, [&](std::uint32_t i) { return depth[i]; });
  Offers offers;  // of the stages so far
  const bool has_shadowed_type =
      std::ranges::any_of(program.streams, [](const BoundStream& stream) { return reads(stream, stream.name); });
  for (const std::uint32_t i : order) {
    BoundStream& stream = program.streams[i];
    Stage stage;
    stage.name = stream.name;
    stage.version = std::move(stream.version);
    stage.rank = static_cast<std::uint32_t>(plan->stages.size());
    stage.depth = depth[i];
    stage.declaration = i;
    for (sema::BoundInput& input : stream.inputs) stage.inputs.push_back({.type = input.type, .filter = std::move(input.filter), .conjuncts = std::move(input.conjuncts), .out_of_order = 0});
    stage.is_merge = stream.is_merge;
    stage.is_table = stream.table.has_value();
    if (stream.table) plan->tables[*stream.table].stage = stage.rank;
    stage.operators = catalog::rewrite(std::move(stream.operators), stage.settings, options.fast_paths);
    if (options.fast_paths && !options.explains) catalog::push_down_limits(stage.operators);
    if (!options.explains) catalog::look_ahead(stage.operators, program.globals, options.fast_paths);
    stage.outputs_final = stream.outputs_final;
    stage.routes.assign(stream.routes.begin(), stream.routes.end());
    std::optional<Offers> unshadowed;
    if (const std::string* type = has_shadowed_type ? shadowed_source(stream, program) : nullptr)
      unshadowed = offers.without_stream(*type, plan->stages);
    const Offers& visible = unshadowed ? *unshadowed : offers;
    stage.raw_types = raw_types(stage, plan->stages, visible);
    std::ranges::copy_if(stage.raw_types, std::back_inserter(stage.input_types),
                         [&](const std::string& type) { return visible.of(type).empty(); });
    stage.upstream = upstream(stage, plan->stages, visible);
    stage.max_delay = max_delay_of(stage, program);
    if (stream.timer) {
      plan->timers.push_back({.stage = stage.rank,
                              .type = fmt::format("Timer_{}", stage.name),
                              .period = stream.timer->period,
                              .delay = stream.timer->delay,
                              .version = stream.timer->version});
    }
    offers.add(stage.rank, stage.name, stage.routes);
    plan->stages.push_back(std::move(stage));
  }
  share_bounds(plan->stages);
  link_tables(*plan);
  order_chains(*plan, program);
  plan->components = components(*plan);
  plan->projection = make_projection(plan->stages, options.fast_paths);
  add_durations(plan->projection, std::move(program.duration_fields), plan->stages);
  plan->globals = std::move(program.globals);
  plan->events = std::move(program.events);
  plan->sources = std::move(program.sources);
  identify_changelogs(*plan);
  plan->sinks = std::move(program.sinks);
  plan->lookups = std::move(program.lookups);
  plan->files = std::move(program.files);
  plan->contexts = std::move(program.contexts);
  plan->reads_sigma_events = program.reads_sigma_events;
  plan->input = program.input;
  plan->sql = std::move(program.sql);
  add_any_case_tables(plan->sql, plan->projection);
  for (const sema::SqlTable& table : plan->sql.tables) {
    // Rows without the column are processed in arrival order.
    if (table.is_time_optional && plan->projection.find(table.type) != nullptr)
      plan->projection.add_field(table.type, table.time_column);
  }
  for (Component& component : plan->components) component.division = division(*plan, {&component, 1});
  return plan;
}

}  // namespace varpulis::plan
