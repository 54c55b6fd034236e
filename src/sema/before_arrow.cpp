#include "sema/before_arrow.h"

#include <algorithm>
#include <array>

#include "sema/mentioned_names.h"
#include "sema/stream_graph.h"

namespace varpulis::sema {
namespace {

using catalog::BeforeArrow;

bool applied_to_matches_before(const vpl::Call& call) {
  return call.name.text == "throttle" || call.name.text == "enrich";
}

/// Whether the arguments name a later step, or a field that only a match has.
bool reads_match(const vpl::StreamDeclaration& stream, const vpl::Step& first, const vpl::Call& call) {
  std::vector<const vpl::Step*> later;
  for (const vpl::Link& link : stream.links) collect_steps(link, later);
  static constexpr std::array<std::string_view, 7> of_matches{
      "stream", "match_duration_ms", "match_count", "match_rate", "match_id", "match_rule", "match_positions"};
  return std::ranges::any_of(mentioned_names(call), [&](const std::string& name) {
    const auto is_field_of = [&](const vpl::Step* step) {
      return step->alias && name.starts_with(step->alias->text + "_");
    };
    const auto is_step = [&](const vpl::Step* step) {
      return (step->alias && step->alias->text == name) || (step->type.text == name && name != first.type.text);
    };
    // The alias of a repeated step can stand for all its events.
    return std::ranges::count(of_matches, name) > 0 || is_field_of(&first) || std::ranges::any_of(later, is_field_of) ||
           std::ranges::any_of(later, is_step) ||
           (first.mark != vpl::StepMark::one && first.alias && first.alias->text == name);
  });
}

/// Whether an operator after the arrow reads a field of the `.enrich` as a field of the match: `city`, not `a.city`.
bool is_read_from_match(const vpl::StreamDeclaration& stream, const vpl::Call& enrich) {
  std::set<std::string> added{"enrich_status", "enrich_latency_ms"};
  for (const vpl::Argument& argument : enrich.arguments) {
    const bool is_fields = argument.name && argument.name->text == "fields" && argument.value;
    const auto* const list = is_fields ? std::get_if<vpl::ArrayLiteral>(&argument.value->node) : nullptr;
    for (std::size_t i = 0; list != nullptr && i < list->elements.size(); ++i) {
      if (const auto* name = std::get_if<vpl::NameExpression>(&list->elements[i].node)) added.insert(name->name);
      if (const auto* text = std::get_if<vpl::TextLiteral>(&list->elements[i].node)) added.insert(text->value);
    }
  }
  bool is_after_arrow = false;
  for (const vpl::Link& link : stream.links) {
    const auto* const call = std::get_if<vpl::Call>(&link);
    is_after_arrow = is_after_arrow || call == nullptr;
    if (call == nullptr || !is_after_arrow || call->name.text == "partition_by" || call->name.text == "not") continue;
    if (std::ranges::any_of(mentioned_names(*call), [&](const std::string& name) { return added.contains(name); }))
      return true;
  }
  return false;
}

}  // namespace

BeforeArrow place_before_arrow(const catalog::Catalog& catalog, const vpl::Call& call) {
  const catalog::OperatorDescriptor* const descriptor = catalog.find_operator(call.name.text);
  return descriptor == nullptr ? BeforeArrow::applies_to_matches : descriptor->traits.before_arrow;
}

std::vector<const vpl::Call*> calls_of_first_step(const catalog::Catalog& catalog,
                                                  const vpl::StreamDeclaration& stream) {
  std::vector<const vpl::Call*> calls;
  for (const vpl::Link& link : stream.links) {
    const auto* const call = std::get_if<vpl::Call>(&link);
    if (call == nullptr) return calls;
    if (place_before_arrow(catalog, *call) != BeforeArrow::applies_to_first_step) continue;
    if (!applied_to_matches_before(*call) || has_moved_to_first_step(stream, *call)) calls.push_back(call);
  }
  return {};  // no arrow
}

bool has_moved_to_first_step(const vpl::StreamDeclaration& stream, const vpl::Call& call) {
  const auto* const source = std::get_if<vpl::EventSource>(&stream.source.node);
  if (source == nullptr || source->step.negated || !applied_to_matches_before(call)) return false;
  const auto is_arrow = [](const vpl::Link& link) { return !std::holds_alternative<vpl::Call>(link); };
  const auto arrow = std::ranges::find_if(stream.links, is_arrow);
  const auto is_call = [&](const vpl::Link& link) { return std::get_if<vpl::Call>(&link) == &call; };
  if (arrow == stream.links.end() || std::none_of(stream.links.begin(), arrow, is_call)) return false;
  // A program that relies on the earlier behavior keeps it.
  return !reads_match(stream, source->step, call) && !(call.name.text == "enrich" && is_read_from_match(stream, call));
}

}  // namespace varpulis::sema
