#include "sigma/mappings.h"

#include <fmt/format.h>

#include <algorithm>

#include "sigma/predicate.h"

namespace varpulis::sigma {
namespace {

Result<Mapping> read_layout_mapping(const Yaml& document) {
  Mapping mapping{.name = document["name"].text};
  Budget budget;
  Yaml steps{.kind = Yaml::Kind::list};
  for (const Yaml& step : document["transformations"].items) {
    if (step["type"].text == "add_condition" && step["rule_conditions"].is_null()) {
      VARPULIS_TRY(mapping.recognition.operands.emplace_back(), parse_search(step["conditions"], budget));
    } else {
      steps.items.push_back(step);
    }
  }
  VARPULIS_CHECK(mapping.pipeline.append(steps, {}, false));
  const Yaml& signature = document["vars"]["signature"];
  VARPULIS_TRY(mapping.signature, signature.is_null() ? mapping.recognition : parse_search(signature, budget));
  return mapping;
}

Result<void> read_mapping_file(const SourceFile& file, std::vector<Mapping>& mappings) {
  VARPULIS_TRY(const std::vector<Yaml> documents, parse_yaml(file.text));
  for (const Yaml& document : documents) { VARPULIS_TRY(mappings.emplace_back(), read_layout_mapping(document)); }
  return {};
}

Result<std::vector<Mapping>> read_mapping_files() {
  std::vector<Mapping> mappings;
  for (const SourceFile& file : mapping_files())
    if (const Result<void> done = read_mapping_file(file, mappings); !done)
      return Error(done.error().code(), fmt::format("built-in mapping {}: {}", file.name, done.error().message()));
  return mappings;
}

/// An item of a rule, or a stand-in for a field that the rule reads elsewhere.
struct MappedItem {
  Item* item;
  bool is_negated;
};

void collect_mapped_items(Detection& detection, bool is_negated, std::vector<MappedItem>& items) {
  if (detection.logic == Logic::leaf && !detection.item.field.empty()) items.push_back({&detection.item, is_negated});
  for (Detection& operand : detection.operands)
    collect_mapped_items(operand, is_negated != (detection.logic == Logic::negation), items);
}

Detection untested_fields(const Draft& rule) {
  Detection all;
  const auto add = [&](const Strings& fields) {
    for (const std::string& field : fields) all.operands.push_back({.logic = Logic::leaf, .item = {.field = field}});
  };
  add(rule.shown_fields);
  add(rule.correlated_fields);
  for (const Item* item : items_of(rule.detection))
    if (item->kind == Item::Kind::reference)
      for (const ItemValue& value : item->values) add(value.variants);
  return all;
}

void add_once(Strings& list, const std::string& text) {
  if (std::ranges::find(list, text) == list.end()) list.push_back(text);
}

void add_alternatives(Item& item, const Item& changed, FieldAccess& access) {
  if (changed.field != item.field) add_once(access.fallbacks[item.field], changed.field);
  if (item.kind != Item::Kind::pattern) return;
  for (std::size_t i = 0; i < std::min(item.values.size(), changed.values.size()); ++i) {
    Strings& variants = item.values[i].variants;
    if (variants == changed.values[i].variants) continue;
    std::set<std::string> known(variants.begin(), variants.end());
    for (const std::string& variant : changed.values[i].variants)
      if (known.insert(variant).second) variants.push_back(variant);
  }
}

/// A list of names that begins with the item's own applies even if the event has that field.
void add_second_field(Item& item, const Strings& names) {
  if (names.empty() || names[0] != item.field || item.kind != Item::Kind::pattern || item.holds_without_field()) return;
  for (const std::string& name : std::span(names).subspan(1)) add_once(item.also_in, name);
}

/// Assumes that each item is false.
bool holds_by_default(const Detection& detection) {
  if (detection.logic == Logic::leaf) return false;
  if (detection.logic == Logic::all) return std::ranges::all_of(detection.operands, holds_by_default);
  return std::ranges::any_of(detection.operands, holds_by_default) == (detection.logic == Logic::any);
}

/// A rule that only excludes values would match every event of an unrelated log, so it needs one of its fields.
Detection relevance_condition(const Detection& detection) {
  if (!holds_by_default(detection)) return {};
  Detection any{.logic = Logic::any};
  std::set<std::string_view> seen;
  for (const Item* item : items_of(detection)) {
    if (item->field.empty() || item->holds_without_field()) return {};
    if (!seen.insert(item->field).second) continue;
    any.operands.push_back(
        {.logic = Logic::leaf,
         .item = {.kind = Item::Kind::exists, .field = item->field, .values = {{.variants = {"true"}}}}});
  }
  return any;
}

/// Runs the pipeline on a copy of the items, and merges the differences into the originals.
Result<void> merge_mapping(const Mapping& mapping, const Draft& rule, const std::vector<MappedItem>& items,
                           FieldAccess& access) {
  Detection claims{.logic = Logic::any};
  Draft copy{.document = rule.document, .source = rule.source, .claims = &claims};
  for (std::size_t i = 0; i < items.size(); ++i) {
    items[i].item->origin = i;
    copy.detection.operands.push_back({.logic = Logic::leaf, .item = *items[i].item});
  }
  VARPULIS_CHECK(mapping.pipeline.apply(copy));
  std::vector<Strings> names(items.size());
  for (const Item* changed : items_of(copy.detection)) {
    add_once(names[changed->origin], changed->field);
    add_alternatives(*items[changed->origin].item, *changed, access);
  }
  for (std::size_t i = 0; i < items.size(); ++i) add_second_field(*items[i].item, names[i]);
  for (std::size_t i = 0; i < items.size() && !claims.is_empty(); ++i) {
    const auto [item, is_negated] = items[i];
    // Usually the missing field already prevents a match.
    if (!names[i].empty() || item->holds_without_field() == is_negated) continue;
    VARPULIS_TRY(std::string condition, predicate_text(claims, {.event_type = access.event_type}));
    item->unknown.push_back({.layout = mapping.name, .condition = std::move(condition), .value = is_negated});
  }
  return {};
}

}  // namespace

const Result<std::vector<Mapping>>& built_in_mappings() {
  static const Result<std::vector<Mapping>> mappings = read_mapping_files();
  return mappings;
}

Result<Detection> mapped_source_condition(const Draft& rule, const Detection& detection, Detection built_in) {
  if (rule.source.text().empty()) return built_in;
  const bool has_channel = rule.source.product == "windows" && !built_in.is_empty();
  Detection recognized{.logic = Logic::any}, any{.logic = Logic::any};
  any.operands.emplace_back().operands.push_back(std::move(built_in));
  for (const Mapping& mapping : *built_in_mappings()) {
    if (!has_channel) recognized.operands.push_back(mapping.recognition);
    Draft blank{.document = rule.document, .source = rule.source, .claims = &any};
    VARPULIS_CHECK(mapping.pipeline.apply(blank));
  }
  any.operands.front().operands.emplace_back(negated(std::move(recognized))).is_boilerplate = true;
  const bool has_known_layout =
      !has_channel && !rule.source.product.empty() && !rule.source.service.empty() && any.operands.size() > 1;
  if (has_known_layout) any.operands.front().operands.push_back(relevance_condition(detection));
  simplify(any);
  return any;
}

Result<void> add_mapped_fields(Draft& rule, FieldAccess& access) {
  Detection untested = untested_fields(rule);
  std::vector<MappedItem> items;
  collect_mapped_items(rule.detection, false, items);
  collect_mapped_items(untested, false, items);
  for (const Mapping& mapping : *built_in_mappings())
    if (mapping.pipeline.applies_to(rule)) VARPULIS_CHECK(merge_mapping(mapping, rule, items, access));
  return {};
}

}  // namespace varpulis::sigma
