#include "compare/origins.h"

#include "catalog/carried_key.h"

namespace varpulis::compare {
namespace {

std::optional<EventTime> time_in(const data::Rows& rows, std::size_t i, std::string_view name) {
  const data::Column* const column = rows.batch->find(name);
  const data::Value value = column == nullptr ? data::Value() : column->value(rows.row(i));
  return value.kind() == data::Kind::timestamp ? std::optional(value.as_time()) : std::nullopt;
}

/// What the description of a window or an aggregate names as the key of its partitions; empty: it has none.
std::string partition_in(const catalog::OperatorSpec& spec) {
  constexpr std::string_view before_key = ") by ";
  const std::string text = spec.describe();
  const std::size_t at = text.rfind(before_key);
  if (at == std::string::npos) return {};
  const std::size_t begin = at + before_key.size();
  return text.substr(begin, text.find(' ', begin) - begin);
}

}  // namespace

Origins::Origins(const plan::Plan& plan) {
  for (const plan::Stage& stage : plan.stages) {
    for (std::size_t op = 0; op < stage.operators.size(); ++op) {
      const catalog::OperatorSpec& spec = *stage.operators[op].spec;
      if (makes_rows(stage.operators[op])) makers_[{stage.name, op}] = &spec;
      else if (spec.holds_rows() && !spec.pattern()) holds_rows_ = true;
    }
  }
}

void Origins::add(const catalog::MatchRecord& record) {
  keep(record.root, {.match = std::make_shared<const catalog::MatchRecord>(record), .made = nullptr});
}

void Origins::add(std::string_view stage, std::size_t op, const data::Rows& out) {
  const auto maker = makers_.find({stage, op});
  if (maker == makers_.end() || out.empty()) return;
  const catalog::OperatorSpec& spec = *maker->second;
  // What comes through an operator that makes rows of many is the key that they have in common.
  std::vector<std::pair<std::string, const data::Column*>> keys;
  // Joins and composite keys carry single fields too, but those do not identify a row.
  const catalog::StateScope scope = spec.state_scope();
  const bool carries_key = !spec.passes_event() && scope.join_keys.empty() && !partition_in(spec).starts_with('[');
  for (const std::string& name : out.batch->schema->names()) {
    if (name == catalog::key_column) continue;
    const std::optional<catalog::CarriedField> carried = carries_key ? spec.carried(name) : std::nullopt;
    if (carried)
      keys.emplace_back(catalog::is_of_hidden_key(carried->name) ? name : carried->name, out.batch->find(name));
  }
  // Operators that cannot be divided among shards do not say what comes through.
  const std::string partition = keys.empty() ? partition_in(spec) : std::string();
  if (const data::Column* const column = out.batch->find(partition)) keys.emplace_back(partition, column);
  const bool lacks_key = keys.empty() && (!partition.empty() || scope.key != nullptr);
  for (std::size_t i = 0; i < out.size(); ++i) {
    MadeRow made{.stage = std::string(stage),
                 .op = op,
                 .position = out.keys->first_position + out.position(i),
                 .start = time_in(out, i, "window_start"),
                 .end = time_in(out, i, "window_end"),
                 .lacks_key = lacks_key};
    if (out.deadline(i) != EventTime::max().ns) made.deadline = EventTime{out.deadline(i)};
    for (const auto& [name, column] : keys) made.key.set(name, column->value(out.row(i)));
    keep(out.root(i), {.match = nullptr, .made = std::make_shared<const MadeRow>(std::move(made))});
  }
}

void Origins::keep(std::uint64_t root, Origin origin) {
  if (by_root_.insert_or_assign(root, std::move(origin)).second) roots_.push_back(root);
}

Origin Origins::find(std::uint64_t root) const {
  const auto found = by_root_.find(root);
  return found == by_root_.end() ? Origin() : found->second;
}

void Origins::forget_old() {
  while (roots_.size() > (holds_rows_ ? kept_max : 0)) {
    by_root_.erase(roots_.front());
    roots_.pop_front();
    has_forgotten_ = holds_rows_;
  }
}

}  // namespace varpulis::compare
