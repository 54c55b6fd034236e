#include "ops/patterns/selection_links.h"

#include <algorithm>

#include "catalog/equalities.h"
#include "ops/patterns/match_names.h"
#include "ops/patterns/match_plan.h"

namespace varpulis::ops {
namespace {

using catalog::ExpressionPtr;
using Side = std::optional<StepLink>;

class LinkSearch {
 public:
  LinkSearch(const catalog::PatternDescription& pattern, const pattern::Program& program)
      : pattern_(pattern), program_(program), order_(program.sequences.front().steps) {}

  void add_conditions(std::span<const ExpressionPtr> key_columns) {
    for (const std::uint32_t step : order_) {
      const pattern::Condition& condition = program_.steps[step].condition;
      for (const pattern::Equality& each : condition.keys) {
        // Earlier releases stored the value of a computed side, but not its fields.
        if (!is_field(*key_columns[each.column])) continue;
        const catalog::CapturedField& slot = pattern_.slots[each.slot];
        add(of_field(step, key_columns[each.column]->text()), of_field(slot.step, slot.field));
      }
      const auto alternatives = catalog::key_alternatives(pattern_, pattern_.steps[step].condition);
      if (alternatives.size() != 1) continue;
      for (const catalog::KeyPair& pair : alternatives.front())
        add(of_candidate(step, pair.candidate), of_earlier(pair));
    }
  }

  void add_filter(const ExpressionPtr& filter) {
    for (const ExpressionPtr& condition : catalog::conjuncts_of(filter)) {
      const catalog::Junction junction = condition->junction();
      if (junction.kind == catalog::Junction::Kind::equal) add(of_match(junction.left), of_match(junction.right));
    }
  }

  /// Of the keys of the last step, the one that reaches most steps.
  [[nodiscard]] std::vector<StepLink> best() const {
    std::vector<StepLink> best;
    for (const auto& [from, to] : edges_) {
      if (from.step != order_.back()) continue;
      if (std::vector<StepLink> own = reached_from(from); own.size() > best.size()) best = std::move(own);
    }
    return best;
  }

 private:
  static Side of_field(std::uint32_t step, std::string field) {
    return StepLink{.step = step, .expression = nullptr, .reads = {{.field = std::move(field)}}};
  }

  [[nodiscard]] Side of_candidate(std::uint32_t step, const ExpressionPtr& side) const {
    if (!side) return std::nullopt;
    const catalog::Dependence dependence = side->dependence();
    if (dependence.reads_time || !dependence.is_repeatable(pattern_.mutable_variables)) return std::nullopt;
    catalog::FieldUse use;
    side->collect_fields(use);
    StepLink link{.step = step, .expression = side, .reads = {}};
    for (const std::string& field : use.fields) link.reads.push_back({.field = field, .name = field});
    return link;
  }

  [[nodiscard]] Side of_earlier(const catalog::KeyPair& pair) const {
    if (!pair.earlier) return std::nullopt;
    StepLink link{.step = pattern_.slots[pair.slots.front()].step, .expression = pair.earlier, .reads = {}};
    for (const std::uint32_t slot : pair.slots) {
      if (pattern_.slots[slot].step != link.step) return std::nullopt;
      link.reads.push_back({.field = pattern_.slots[slot].field, .slot = slot});
    }
    return link;
  }

  [[nodiscard]] Side of_match(const ExpressionPtr& side) const {
    const catalog::Dependence dependence = side->dependence();
    const auto names = names_read(pattern_, dependence);
    if (!names || names->empty() || !dependence.is_repeatable(pattern_.mutable_variables)) return std::nullopt;
    StepLink link{.step = names->front().number, .expression = side, .reads = {}};
    for (const MatchName& name : *names) {
      if (name.source != MatchName::Source::step || name.number != link.step) return std::nullopt;
      link.reads.push_back({.field = name.field, .name = name.name});
    }
    return program_.steps[link.step].repeats() ? std::nullopt : Side(std::move(link));  // only its last event is read
  }

  void add(const Side& a, const Side& b) {
    const auto is_certain = [this](const Side& side) {
      return side && program_.steps[side->step].min > 0 && std::ranges::count(order_, side->step) > 0;
    };
    if (!is_certain(a) || !is_certain(b) || a->step == b->step) return;
    edges_.emplace_back(*a, *b);
    edges_.emplace_back(*b, *a);
  }

  /// Equal for two sides that compute the same of one step, whether or not they use its alias.
  [[nodiscard]] std::string text_of(const StepLink& side) const {
    if (!side.expression) return side.reads.front().field;
    std::string text = side.expression->text();
    const bool uses_alias = side.reads.front().name != side.reads.front().field;
    if (!uses_alias) return text;
    if (text.find('"') != std::string::npos) return "#" + text;
    const std::string prefix = pattern_.steps[side.step].alias + ".";
    for (std::size_t at = text.find(prefix); at != std::string::npos; at = text.find(prefix, at + 1)) {
      if (at == 0 || text[at - 1] == '(' || text[at - 1] == ' ') text.erase(at, prefix.size());
    }
    return text;
  }

  [[nodiscard]] std::vector<StepLink> reached_from(const StepLink& start) const {
    std::vector<StepLink> links{start};
    for (std::size_t next = 0; next < links.size(); ++next) {
      for (const auto& [from, to] : edges_) {
        if (from.step == links[next].step && text_of(from) == text_of(links[next]) &&
            std::ranges::count(links, to.step, &StepLink::step) == 0)
          links.push_back(to);
      }
    }
    return links;
  }

  const catalog::PatternDescription& pattern_;
  const pattern::Program& program_;
  const std::vector<std::uint32_t>& order_;
  std::vector<std::pair<StepLink, StepLink>> edges_;  // each equality in both directions
};

}  // namespace

std::vector<StepLink> find_links(const catalog::PatternDescription& pattern, const pattern::Program& program,
                                 std::span<const ExpressionPtr> key_columns, std::span<const ExpressionPtr> filters) {
  // Timeouts and absences have no completing event.
  if (program.selection != pattern::Selection::any || program.reports_timeouts ||
      !program.sequences.front().absent.empty())
    return {};
  LinkSearch search(pattern, program);
  search.add_conditions(key_columns);
  for (const ExpressionPtr& filter : filters) {
    if (filter->dependence().is_opaque) break;  // its effects are due for every match
    search.add_filter(filter);
  }
  return search.best();
}

}  // namespace varpulis::ops
