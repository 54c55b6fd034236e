#include "plan/key_routing.h"

#include <algorithm>

#include <fmt/format.h>

#include "catalog/carried_key.h"
#include "catalog/key_fields.h"
#include "data/any_case.h"
#include "plan/shown_operator.h"

namespace varpulis::plan {
namespace {

/// The places in `producer` at which rows of `type` leave, as the number of operators that they have passed.
std::vector<std::size_t> exits_of(const Stage& producer, std::string_view type) {
  if (!produces(producer, type)) return {};
  std::vector<std::size_t> exits = {producer.operators.size()};
  if (!producer.settings.event_time || producer.settings.event_time->late_to != type) return exits;
  exits.push_back(0);
  for (std::size_t op = 0; op < producer.operators.size(); ++op) {
    if (producer.operators[op].spec->needs_time()) exits.push_back(op);
  }
  return exits;
}

}  // namespace

std::vector<OperatorKey> usable_keys(const catalog::StateScope& scope) {
  std::vector<OperatorKey> keys;
  for (std::size_t index = 0; index < scope.keys.size(); ++index) {
    const catalog::BoundExpression& key = catalog::written_key(*scope.keys[index]);
    const bool is_hidden = catalog::is_hidden_key(*scope.keys[index]);
    const auto part = [&](const std::string& field) { return is_hidden ? catalog::hidden_key_part(field) : field; };
    if (const std::string field = catalog::traceable_field(key); !field.empty())
      keys.push_back(
          {.fields = {is_hidden ? std::string(catalog::key_column) : field}, .by_source = {}, .index = index});
    if (auto fields = catalog::fields_of_key(key); fields.size() > 1) {
      std::ranges::transform(fields, fields.begin(), part);
      keys.push_back({.fields = std::move(fields), .by_source = {}, .index = index});
    }
    if (scope.needs_whole_key) continue;
    for (std::size_t element = 0; element < key.elements().size(); ++element) {
      if (const std::string field = catalog::traceable_field(*key.elements()[element]); !field.empty())
        keys.push_back({.fields = {part(field)}, .by_source = {}, .index = index, .element = element});
    }
  }
  for (std::size_t index = 0; index < scope.join_keys.size(); ++index)
    keys.push_back({.fields = {}, .by_source = scope.join_keys[index], .index = index});
  return keys;
}

bool produces(const Stage& producer, std::string_view type) {
  return producer.name == type || std::ranges::find(producer.routes, type) != producer.routes.end();
}

PartitionObstacle operator_obstacle(const Stage& stage, std::size_t op, std::string_view predicate,
                                    std::string_view hint) {
  return {.stream = stage.name,
          .at = stage.operators[op].at,
          .reason = fmt::format("`.{}` of {} {}", shown_operator(stage.operators[op]), stage.name, predicate),
          .hint = std::string(hint)};
}

std::optional<PartitionObstacle> KeyRouting::add(const Plan& plan, const Stage& stage, std::size_t op,
                                                 OperatorKey key) {
  std::optional<PartitionObstacle> obstacle = trace(plan, stage, op, std::move(key));
  if (!obstacle || obstacle->at) return obstacle;
  return operator_obstacle(stage, op, obstacle->reason, obstacle->hint);
}

std::optional<PartitionObstacle> KeyRouting::trace(const Plan& plan, const Stage& stage, std::size_t op,
                                                   OperatorKey key) {
  // Only the reordering of `.watermark` can precede a join, and it changes no field.
  while (op > 0 && key.by_source.empty()) {
    if (auto obstacle = trace_operator(stage, --op, key)) return obstacle;
  }
  for (const catalog::SourceField& source : key.by_source) {
    if (auto obstacle = trace_input(plan, stage, source.type, {source.field})) return obstacle;
  }
  if (!key.by_source.empty()) return std::nullopt;
  for (const Input& input : stage.inputs) {
    if (auto obstacle = trace_input(plan, stage, input.type, key.fields)) return obstacle;
  }
  return std::nullopt;
}

std::optional<PartitionObstacle> KeyRouting::trace_operator(const Stage& stage, std::size_t op, OperatorKey& key) {
  for (std::string& field : key.fields) {
    std::optional<catalog::CarriedField> before = stage.operators[op].spec->carried(field);
    if (!before || (!before->by_source.empty() && key.fields.size() > 1)) {
      return operator_obstacle(
          stage, op,
          catalog::is_of_hidden_key(field)
              ? std::string("does not preserve the partition key")
              : fmt::format("does not preserve `{}`",
                            data::unmarked(field).substr(field.starts_with(catalog::qualified_mark) ? 1 : 0)),
          "pass one input field through unchanged and use it as the key of all stateful operators, "
          "or move the later operators to a separate program");
    }
    field = std::move(before->name);
    key.by_source = std::move(before->by_source);
    if (!before->instead.empty() && std::ranges::find(as_missing_, before->instead) == as_missing_.end())
      as_missing_.push_back(before->instead);
  }
  return std::nullopt;
}

std::optional<PartitionObstacle> KeyRouting::trace_input(const Plan& plan, const Stage& stage, const std::string& type,
                                                         const std::vector<std::string>& fields) {
  if (!traced_.emplace(stage.rank, type, fields).second) return std::nullopt;
  for (const std::string& field : fields) {
    if (field.starts_with(catalog::qualified_mark)) {
      return PartitionObstacle{
          .reason = fmt::format("has the key `{}`, which is not a top-level field of its input", field.substr(1)),
          .hint = "use a top-level field as the key; a join or pattern can provide one with `.select`"};
    }
    if (plan.globals.find(field) == nullptr) continue;
    return PartitionObstacle{.reason = fmt::format("has the key `{}`, which may be a variable", field),
                             .hint = "rename the top-level variable or constant"};
  }
  for (const std::uint32_t rank : stage.upstream) {
    for (const std::size_t op : exits_of(plan.stages[rank], type)) {
      if (auto obstacle = trace(plan, plan.stages[rank], op, {.fields = fields, .by_source = {}})) return obstacle;
    }
  }
  ShardKey key{.type = type, .fields = fields};
  const auto known = std::ranges::find(keys_, type, &ShardKey::type);
  if (known == keys_.end()) {
    keys_.push_back(std::move(key));
  } else if (known->fields != fields) {
    return PartitionObstacle{
        .reason =
            fmt::format("needs {} partitioned by `{}`, but another key requires `{}`", type, key.text(), known->text()),
        .hint = data::equal_in_any_case(key.text(), known->text())
                    ? "spell the key alike everywhere, and quote it in SQL, where an unquoted name matches any case"
                    : "use one key for each event type, or move the streams with the other key to a separate program"};
  }
  return std::nullopt;
}

}  // namespace varpulis::plan
