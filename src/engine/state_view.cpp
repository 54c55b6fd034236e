#include "engine/state_view.h"

#include <algorithm>
#include <cctype>
#include <charconv>

#include "catalog/discarded_effects.h"
#include "catalog/table.h"
#include "engine/state_pager.h"
#include "plan/partitioning.h"
#include "plan/state_parts.h"
#include "plan/table_links.h"
#include "runtime/divide_rows.h"
#include "table/table.h"

namespace varpulis::engine {
namespace {

/// An operator whose state can be shown, or a table from a file.
struct ShownPart {
  std::uint32_t number = 0;  // among all parts of the plan
  std::string stream;
  std::string_view kind;
  const table::Table* file = nullptr;
  const plan::Stage* stage = nullptr;
  std::size_t op = 0;
};

/// Empty: its state cannot be shown.
std::string_view kind_of_state(const plan::Stage& stage, std::size_t op) {
  const catalog::OperatorSpec& spec = *stage.operators[op].spec;
  if (stage.is_table && op + 1 == stage.operators.size()) return "row";
  if (const catalog::PatternPtr pattern = spec.pattern(); pattern && stage.operators[op].name == "->")
    return pattern->selection == catalog::MatchSelection::next ? "match" : "";
  return stage.operators[op].name == "window" ? "window" : "";
}

std::vector<ShownPart> shown_parts(const plan::Plan& plan) {
  std::vector<ShownPart> parts;
  const auto add = [&](ShownPart part) {
    part.number = static_cast<std::uint32_t>(parts.size());
    parts.push_back(std::move(part));
  };
  for (const plan::DeclaredTable& table : plan.tables) {
    if (table.file) add({.stream = table.name, .kind = "row", .file = table.file.get()});
  }
  const std::size_t files = parts.size();
  for (const plan::Stage& stage : plan.stages) {
    if (std::ranges::count(std::span(parts).first(files), stage.name, &ShownPart::stream) > 0) continue;
    for (std::size_t op = 0; op < stage.operators.size(); ++op) {
      if (const std::string_view kind = kind_of_state(stage, op); !kind.empty())
        add({.stream = stage.name, .kind = kind, .stage = &stage, .op = op});
    }
  }
  return parts;
}

Error nothing_to_show(const plan::Plan& plan, const std::string& stream, const std::vector<ShownPart>& parts) {
  std::vector<std::string_view> names;
  for (const ShownPart& each : parts) {
    if (names.empty() || names.back() != each.stream) names.push_back(each.stream);
  }
  const std::string hint = names.empty() ? "no stream of this pipeline has such state"
                                         : fmt::format("choose one of {}", fmt::join(names, ", "));
  if (std::ranges::count(plan.stages, stream, &plan::Stage::name) == 0)
    return {ErrorCode::not_found, fmt::format("the pipeline has no stream or table `{}`. Hint: {}", stream, hint)};
  return {
      ErrorCode::invalid_argument,
      fmt::format("cannot inspect `{}`: only tables, windows and patterns without `.selection` can be listed. Hint: {}",
                  stream, hint)};
}

/// The text of a key does not show its type, so each value that it can stand for counts.
bool may_own_key(const std::string& key, const StateShare& share) {
  const auto owns = [&](data::Value value) {
    return runtime::shard_of_key({std::move(value)}, {}, share.tasks) == share.task;
  };
  std::int64_t number = 0;
  const auto [end, error] = std::from_chars(key.data(), key.data() + key.size(), number);
  if (error == std::errc() && end == key.data() + key.size())
    return owns(data::Value::integer(number)) || owns(data::Value::text(key));
  const bool is_only_text = !key.empty() && std::isalpha(static_cast<unsigned char>(key.front())) != 0 &&
                            key != "true" && key != "false" && key != "inf" && key != "NaN";
  return !is_only_text || owns(data::Value::text(key));
}

bool is_read_by_every_task(const plan::Plan& plan, const plan::Stage& stage) {
  return stage.is_table && std::ranges::any_of(plan.sources, [&](const sema::BoundSource& source) {
           return std::ranges::binary_search(stage.raw_types, source.event) && plan::is_read_whole(plan, source);
         });
}

/// The parts of the query that this task has to show.
Result<std::vector<ShownPart>> parts_to_show(const plan::Plan& plan, const StateQuery& query, const StateShare& share) {
  const std::vector<ShownPart> all = shown_parts(plan);
  std::vector<ShownPart> parts = all;
  std::erase_if(parts, [&](const ShownPart& each) { return !query.stream.empty() && each.stream != query.stream; });
  if (parts.empty() && !query.stream.empty()) return nothing_to_show(plan, query.stream, all);
  if (share.tasks <= 1) return parts;
  const plan::Partitioning partitioning = plan::independent_partitioning(plan);
  const bool is_foreign_key = share.is_hashed && query.key && !may_own_key(*query.key, share);
  std::erase_if(parts, [&](const ShownPart& each) {
    const bool is_copy = each.file != nullptr || std::ranges::count(partitioning.copied, each.stage->rank) > 0 ||
                         (!share.is_hashed && is_read_by_every_task(plan, *each.stage));
    return is_copy ? share.task != 0 : is_foreign_key;
  });
  return parts;
}

void show_table(const table::Table& rows, bool has_times, StatePager& pager) {
  rows.keys().for_each([&](std::uint32_t id) {
    const table::Row& row = rows.current(id);
    if (!row.exists() || !pager.wants(rows.key(id), 0)) return;
    data::Map details;
    if (has_times) details.set("timestamp", data::Value::timestamp({row.time}));
    if (const std::int64_t expiry = rows.expires_at(row); expiry != INT64_MAX)
      details.set("deadline", data::Value::timestamp({expiry}));
    details.set("fields", data::Value::map(rows.fields(id, row)));
    pager.add(std::move(details));
  });
}

/// Null if the operator cannot describe its state.
catalog::ShowsState* as_shown(catalog::Operator& shard) { return dynamic_cast<catalog::ShowsState*>(&shard); }

/// An empty shard of the operator that can describe its state.
std::unique_ptr<catalog::Operator> make_shard(const ShownPart& part) {
  const catalog::OperatorSpecPtr& spec = part.stage->operators[part.op].spec;
  std::unique_ptr<catalog::Operator> shard = spec->make();
  // All matchers save one format, but only the general one describes it.
  if (part.kind == "match" && as_shown(*shard) == nullptr) return spec->without_fast_paths()->make();
  return shard;
}

Result<void> show_operator(const plan::Plan& plan, const ShownPart& part, catalog::Operator& shard, StatePager& pager) {
  catalog::ShowsState* const shown = as_shown(shard);
  if (shown == nullptr)
    return Error(ErrorCode::invalid_argument,
                 fmt::format("cannot list the state of `{}` in stream {}. Hint: inspect another stream",
                             part.stage->operators[part.op].spec->describe(), part.stream));
  data::Epoch epoch;
  epoch.clock.push_back(0);
  catalog::DiscardedEffects effects;
  catalog::EvaluationContext evaluation{.epoch = &epoch, .stream = part.stream, .globals = &plan.globals};
  std::uint32_t lists = 0;
  catalog::OperatorContext context{
      .effects = effects, .evaluation = evaluation, .epoch = epoch, .stream = part.stream, .next_list = lists};
  shown->show_state(pager, context);
  return {};
}

Result<void> show_shard(const plan::Plan& plan, const ShownPart& part, const state::Blob& blob, StatePager& pager) {
  const std::unique_ptr<catalog::Operator> shard = make_shard(part);
  state::SnapshotReader from(blob.bytes, blob.name.version);
  VARPULIS_CHECK(shard->load(from));
  if (part.kind != "row") return show_operator(plan, part, *shard, pager);
  show_table(dynamic_cast<catalog::TableOperator&>(*shard).rows(), true, pager);
  return {};
}

}  // namespace

Result<bool> needs_state(const plan::Plan& plan, const StateQuery& query, const StateShare& share) {
  VARPULIS_TRY(const std::vector<ShownPart> parts, parts_to_show(plan, query, share));
  return std::ranges::any_of(parts, [](const ShownPart& each) { return each.file == nullptr; });
}

Result<StatePage> view_state(const plan::Plan& plan, const state::SavedState* saved, const StateQuery& query,
                             const StateShare& share) {
  VARPULIS_TRY(const std::vector<ShownPart> parts, parts_to_show(plan, query, share));
  StatePager pager(query);
  for (const ShownPart& part : parts) {
    pager.begin_part(part.number, part.stream, part.kind);
    if (part.file != nullptr) {
      show_table(*part.file, false, pager);
      continue;
    }
    const std::string name = plan::state_parts(*part.stage)[part.op + 1].part;
    for (const std::uint32_t number : saved->of_stream(part.stream)) {
      if (const state::Blob& blob = saved->blobs()[number]; blob.name.part == name)
        VARPULIS_CHECK(show_shard(plan, part, blob, pager));
    }
  }
  return pager.finish();
}

}  // namespace varpulis::engine
