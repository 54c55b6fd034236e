#include "plan/key_checks.h"

#include <algorithm>

#include "catalog/carried_key.h"
#include "catalog/pattern_forms.h"
#include "catalog/rewrite.h"
#include "data/any_case.h"
#include "expr/build.h"

namespace varpulis::plan {
namespace {

std::string source_name(const KeySource& source) {
  return fmt::format("{} of {}", data::unmarked(source.path()), source.input.type);
}

/// Equal for keys that are made of the same input values.
std::string topic_of_key(std::span<const KeySource> sources) {
  std::set<std::string> names;
  for (const KeySource& source : sources) {
    if (!source.input.is_stream)
      names.insert(fmt::format("{} {}", source_name(source), static_cast<int>(source.conversion)));
  }
  return fmt::format("key types: {}", fmt::join(names, ", "));
}

/// The fields whose samples show all types of the side. Empty if the side may have other values.
std::vector<InputField> plain_origins(const KeyTrace& side) {
  const auto is_plain = [](const KeySource& source) {
    return source.members.empty() && source.conversion == KeySource::Conversion::none;
  };
  if (!side.is_complete || !std::ranges::all_of(side.sources, is_plain)) return {};
  std::vector<InputField> origins(side.sources.size());
  std::ranges::transform(side.sources, origins.begin(), &KeySource::input);
  return origins;
}

/// The rank of the stage, or of one before it, with which `noted` has the text.
std::optional<std::uint32_t> rank_with(const std::set<std::pair<std::uint32_t, std::string>>& noted, const Stage& stage,
                                       const std::string& text) {
  for (const std::uint32_t rank : stage.needed) {
    if (noted.contains({rank, text})) return rank;
  }
  return noted.contains({stage.rank, text}) ? std::optional(stage.rank) : std::nullopt;
}

void add_rows_of_part(const catalog::PatternDescription& pattern, const catalog::PatternPart& part, const Stage& stage,
                      std::vector<RowsAt>& to) {
  const auto add_negation = [&](std::uint32_t negation) {
    if (negation != catalog::no_negation) to.push_back({.stage = &stage, .type = pattern.negations[negation].type});
  };
  for (const std::uint32_t step : part.steps) to.push_back(rows_of_step(stage, pattern.steps[step]));
  for (const catalog::PatternPart& inner : part.parts) add_rows_of_part(pattern, inner, stage, to);
  for (const catalog::PatternPart::Gap& gap : part.gaps) add_negation(gap.negation);
  std::ranges::for_each(part.absent, add_negation);
}

bool is_inherited_key(const catalog::ExpressionPtr& key) { return key && catalog::InheritedKey::of(*key) != nullptr; }

bool inherits_key(const catalog::BoundOperator& op) {
  return std::ranges::any_of(catalog::key_use_of(*op.spec).keys, is_inherited_key);
}

RowsAt rows_after(RowsAt rows, std::span<const catalog::OperatorSpecPtr> operators) {
  rows.inner.insert(rows.inner.end(), operators.begin(), operators.end());
  return rows;
}

}  // namespace

void KeyChecks::add_operator(const catalog::BoundOperator& op, const RowsAt& rows) {
  const Stage& stage = *rows.stage;
  if (const auto* const fork = dynamic_cast<const catalog::HasBranches*>(op.spec.get())) {
    for (std::vector<catalog::BoundOperator>& branch : fork->branches()) {
      RowsAt inside = rows;
      for (const catalog::BoundOperator& each : catalog::partition(std::move(branch), nullptr)) {
        add_operator(each, inside);
        inside.inner.push_back(each.spec);
      }
    }
    return;
  }
  const catalog::KeyUse use = catalog::key_use_of(*op.spec);
  if (use.pattern) return add_partition(*use.pattern, stage, std::ranges::any_of(stage.operators, inherits_key));
  if (!use.sources.empty()) return add_join(use, stage);
  const RowsAt keyed = rows_after(rows, use.before);
  for (const catalog::ExpressionPtr& key : use.keys) {
    // The operator that computed an inherited key has its check.
    if (key && !is_inherited_key(key)) add_link(stage, {origins_.of_key(keyed, key)});
  }
  if (!use.before.empty()) return;  // its lookups may read the rows before or after those operators
  for (const catalog::TableRead& read : op.table_reads) add_lookup(read, rows);
}

void KeyChecks::add_lookups(const catalog::ExpressionPtr& expression, const RowsAt& rows) {
  if (plan_.tables.empty()) return;
  for (const catalog::TableRead& read : expression->dependence().tables) add_lookup(read, rows);
}

void KeyChecks::add_lookup(const catalog::TableRead& read, const RowsAt& rows) {
  const DeclaredTable& declared = plan_.tables[read.table];
  if (!read.key || declared.file || !declared.stage) return;  // the keys of files are compared as strings
  const Stage& table = plan_.stages[*declared.stage];
  const catalog::KeyUse use = catalog::key_use_of(*table.operators.back().spec);
  const RowsAt stored{.stage = &table, .op = table.operators.size() - 1, .inner = use.before};
  for (const catalog::ExpressionPtr& key : use.keys)
    add_link(*rows.stage, {origins_.of_key(rows, read.key), origins_.of_key(stored, key)});
}

/// Alternatives are matched independently, so their keys meet only in an operator that inherits the key.
void KeyChecks::add_partition(const catalog::PatternDescription& pattern, const Stage& stage, bool is_inherited) {
  if (!pattern.partition) return;
  KeyTrace all;
  for (const catalog::PatternPart& alternative : pattern.alternatives) {
    std::vector<RowsAt> inputs;
    add_rows_of_part(pattern, alternative, stage, inputs);
    catalog::for_each_silence(pattern, alternative,
                              [&](std::uint32_t step) { inputs.push_back(rows_of_step(stage, pattern.steps[step])); });
    for (const std::uint32_t negation : pattern.cancels)
      inputs.push_back({.stage = &stage, .type = pattern.negations[negation].type});
    std::vector<KeyTrace> sides;
    std::set<std::string> types;
    for (const RowsAt& rows : inputs) {
      if (!types.insert(rows.type).second) continue;
      const KeyTrace& side = sides.emplace_back(origins_.of_key(rows, pattern.partition));
      all.sources.insert(all.sources.end(), side.sources.begin(), side.sources.end());
    }
    add_link(stage, std::move(sides));
  }
  if (is_inherited) add_link(stage, {std::move(all)});
}

void KeyChecks::add_join(const catalog::KeyUse& join, const Stage& stage) {
  const std::vector<catalog::JoinSource>& sources = join.sources;
  for (std::size_t equality = 0; equality < sources.front().key.size(); ++equality) {
    std::vector<KeyTrace> sides;
    sides.reserve(sources.size());
    for (const catalog::JoinSource& source : sources) {
      const std::string& key = source.key[equality];
      const auto computed = std::ranges::find(join.computed_keys, key, &catalog::KeyUse::Fields::value_type::first);
      sides.push_back(origins_.of_key({.stage = &stage, .type = source.type},
                                      computed != join.computed_keys.end() ? computed->second : expr::field(key)));
    }
    add_link(stage, std::move(sides));
  }
}

void KeyChecks::add_link(const Stage& stage, std::vector<KeyTrace> sides) {
  std::set<std::string> parts;
  for (KeyTrace& side : sides) {
    if (std::erase_if(side.sources, [&](const KeySource& source) { return is_tested(stage, source); }) > 0)
      side.is_complete = false;
    for (const KeySource& source : side.sources) parts.insert(source.part);
  }
  for (const std::string& part : parts) {
    std::vector<KeyTrace> of_part = sides;
    for (KeyTrace& side : of_part)
      std::erase_if(side.sources, [&](const KeySource& source) { return source.part != part; });
    add_part(stage, of_part);
  }
}

void KeyChecks::add_part(const Stage& stage, std::span<const KeyTrace> sides) {
  KeyCheck check{.stage = stage.rank};
  for (const KeyTrace& side : sides)
    check.sources.insert(check.sources.end(), side.sources.begin(), side.sources.end());
  check.topic = topic_of_key(check.sources);
  // One mistake in the input gets one warning, from the first stage of a chain that it affects.
  check.stage = rank_with(topics_, stage, check.topic).value_or(stage.rank);
  topics_.emplace(check.stage, check.topic);
  const std::vector<InputField> first = plain_origins(sides.front());
  for (const KeyTrace& side : sides.subspan(1)) {
    std::vector<InputField> other = plain_origins(side);
    if (first.empty() || other.empty()) continue;
    into_.checks.push_back({.need = FieldCheck::Need::kind_of_other,
                            .stage = check.stage,
                            .origins = first,
                            .other = std::move(other),
                            .topic = check.topic});
  }
  into_.keys.push_back(std::move(check));
}

void KeyChecks::note_type_test(const catalog::ExpressionPtr& value, const RowsAt& rows) {
  for (const KeySource& source : origins_.of_key(rows, value).sources)
    tested_.emplace(rows.stage->rank, source_name(source));
}

bool KeyChecks::is_tested(const Stage& stage, const KeySource& source) const {
  return !tested_.empty() && rank_with(tested_, stage, source_name(source)).has_value();
}

}  // namespace varpulis::plan
