#include "compare/stops.h"

#include "compare/origins.h"
#include "data/text.h"
#include "whynot/entrance.h"
#include "whynot/inspection.h"
#include "whynot/wording.h"

namespace varpulis::compare {
namespace {

bool is_event(std::uint64_t root) { return (root & data::Keys::made_root) == 0; }

/// Equal for the rows of two versions that stand for each other, at equal times. Empty: that is not known.
std::string place_of(const Origin& origin) {
  if (origin.match) {
    if (origin.match->events.empty()) return {};
    return fmt::format("{} to {}", origin.match->events.front().position, origin.match->events.back().position);
  }
  if (!origin.made) return {};
  const MadeRow& made = *origin.made;
  const std::string key = data::display(data::Value::map(made.key));
  return made.deadline ? fmt::format("{} by {}", key, made.deadline->ns) : fmt::format("{} at {}", key, made.position);
}

}  // namespace

Stops::Stops(const plan::Plan& plan, catalog::PatternObserver* patterns) : plan_(plan), patterns_(patterns) {
  for (const plan::Stage& stage : plan.stages) {
    stages_[stage.name] = &stage;
    for (const plan::Input& input : stage.inputs) {
      if (input.filter) filters_.emplace(input.type, std::pair(&stage, &input));
    }
  }
}

void Stops::look_for(const Alert& alert) {
  if (!alert.origin.made) positions_.insert(alert.positions.begin(), alert.positions.end());
  if (!alert.is_event()) times_.insert(alert.time.ns);
}

bool Stops::is_sought(const data::Rows& rows, std::size_t i) const {
  return is_event(rows.root(i)) ? positions_.contains(rows.root(i)) : times_.contains(rows.time(i).ns);
}

bool Stops::before(const data::Epoch& epoch) {
  evaluation_ = {};
  evaluation_.epoch = &epoch;
  evaluation_.globals = &plan_.globals;
  for (const data::Rows& rows : epoch.types) {
    if (!rows.empty()) check_filters(rows.type_of(0), rows);
  }
  return true;
}

void Stops::check_filters(std::string_view type, const data::Rows& rows) {
  for (auto [each, end] = filters_.equal_range(type); each != end; ++each) {
    const auto& [stage, input] = each->second;
    evaluation_.stream = stage->name;
    evaluation_.input_types = stage->input_types;
    for (std::size_t i = 0; i < rows.size(); ++i) {
      if (!is_sought(rows, i) || input->filter->evaluate(rows.slice(i, 1), evaluation_)->value(0).is_true()) continue;
      add(*stage, fmt::format("{} where {}", input->type, input->filter->text()), input->conjuncts, rows, i);
    }
  }
}

void Stops::rows_passed(std::string_view stream, std::size_t op, const data::Rows& in, const data::Rows& out) {
  if (in.empty() || in.size() == out.size()) return;
  const plan::Stage& stage = *stages_.at(stream);
  const catalog::BoundOperator& by = stage.operators[op];
  if (by.spec->pattern() || makes_rows(by) || by.spec->holds_rows()) return;
  // Operators that share a `prev` are one, whose conditions have no values apart from it.
  const catalog::Conjuncts none;
  const catalog::Conjuncts& conjuncts = whynot::lets_through(*by.spec) ? by.conjuncts : none;
  evaluation_.stream = stage.name;
  evaluation_.input_types = stage.input_types;
  std::unordered_set<std::uint64_t> passed;
  for (std::size_t i = 0; i < out.size(); ++i) {
    if (is_sought(out, i)) passed.insert(out.root(i));
  }
  for (std::size_t i = 0; i < in.size(); ++i) {
    if (is_sought(in, i) && !passed.contains(in.root(i))) add(stage, by.spec->describe(), conjuncts, in, i);
  }
}

void Stops::add(const plan::Stage& stage, std::string_view by, const catalog::Conjuncts& conjuncts,
                const data::Rows& rows, std::size_t i) {
  Hindrance hindrance{.what = fmt::format("dropped by `{}` in {}", by, stream_of(stage.name)),
                      .reasons = whynot::unmet(conjuncts, rows.slice(i, 1), evaluation_)};
  (is_event(rows.root(i)) ? of_events_ : untraced_)
      .emplace(rows.root(i), Stop{.stage = &stage, .hindrance = std::move(hindrance)});
}

void Stops::trace(const Origins& origins) {
  for (auto& [root, stop] : untraced_) {
    if (std::string place = place_of(origins.find(root)); !place.empty())
      of_others_.emplace(std::move(place), std::move(stop));
  }
  untraced_.clear();
}

const std::set<std::string, std::less<>>& Stops::behind(const std::string& type) const {
  const auto [place, is_new] = behind_.try_emplace(type);
  if (is_new) place->second = stages_behind(plan_, type);
  return place->second;
}

std::optional<Hindrance> Stops::of_row(const Alert& alert) const {
  const auto first_of = [&](const auto& range) -> std::optional<Hindrance> {
    for (auto each = range.first; each != range.second; ++each) {
      if (behind(alert.type).contains(each->second.stage->name)) return each->second.hindrance;
    }
    return std::nullopt;
  };
  return alert.is_event() ? first_of(of_events_.equal_range(alert.positions.front()))
                          : first_of(of_others_.equal_range(place_of(alert.origin)));
}

std::optional<Hindrance> Stops::of_events(const catalog::MatchRecord& match) const {
  const catalog::PatternPtr own = whynot::pattern_of(*stages_.at(match.stream));
  const bool has_same_steps = own->steps.size() == match.pattern->steps.size();
  for (const catalog::MatchRecord::Event& event : match.events) {
    const std::string& type = (has_same_steps ? own : match.pattern)->steps[event.step].type;
    for (auto [each, end] = of_events_.equal_range(event.position); each != end; ++each) {
      // Streams that feed other steps stop it as well, and rightly.
      const std::string& stage = each->second.stage->name;
      if (stream_of(stage) != match.stream && !(stages_.contains(type) && behind(type).contains(stage))) continue;
      Hindrance hindrance = each->second.hindrance;
      hindrance.what = fmt::format("event {} {}", event.position, hindrance.what);
      return hindrance;
    }
  }
  return std::nullopt;
}

}  // namespace varpulis::compare
