#include "compare/explanations.h"

#include <algorithm>
#include <unordered_map>

namespace varpulis::compare {
namespace {

using Names = std::set<std::string, std::less<>>;
using Side = Change::Side Change::*;

Names names_behind(const Version& version, const std::vector<Declaration>& declarations, const std::string& type) {
  Names streams;
  for (const std::string& stage : stages_behind(*version.plan, type)) streams.emplace(stream_of(stage));
  return names_used(declarations, std::move(streams));
}

/// The changes that alerts of each type depend on.
std::map<std::string, std::vector<std::size_t>> suspects(const Version& before, const Version& after,
                                                         const Comparison& found) {
  const std::vector<Declaration> earlier = declarations_of(before.written.program);
  const std::vector<Declaration> later = declarations_of(after.written.program);
  std::map<std::string, std::vector<std::size_t>> by_type;
  for (const Differing& each : found.difference.alerts) {
    const auto [place, is_new] = by_type.try_emplace(each.alert().type);
    if (!is_new) continue;
    const std::string& type = place->first;
    const auto is_whole = [&](const Change& change) {
      return change.is_stream && change.name == type && !(change.before.edit && change.after.edit);
    };
    const bool comes_or_goes = std::ranges::any_of(found.changes, is_whole);
    Names names = names_behind(before, earlier, type);
    names.merge(names_behind(after, later, type));
    for (std::size_t i = 0; i < found.changes.size(); ++i) {
      const Change& change = found.changes[i];
      if (comes_or_goes ? is_whole(change) : change.name.empty() || names.contains(change.name))
        place->second.push_back(i);
    }
  }
  return by_type;
}

/// Gives a version the declarations that only the other one has, so that a change which names one can be made alone.
whynot::Edit completion(const Version& version, const std::vector<Change>& changes, Side own, Side other,
                        const Version& other_version) {
  const std::vector<vpl::Statement>& statements = version.written.program.statements;
  const auto first = std::ranges::find_if(statements, [](const vpl::Statement& each) {
    return each.at.file == 0 && std::holds_alternative<vpl::StreamDeclaration>(each.node);
  });
  const auto place =
      first == statements.end() ? static_cast<std::uint32_t>(version.written.sources.text(0).size()) : first->at.begin;
  whynot::Edit edit{.at = {.file = 0, .begin = place, .end = place}, .text = "\n"};
  for (const Change& change : changes) {
    if ((change.*own).edit || change.name.empty()) continue;
    edit.text.append(other_version.written.sources.text((change.*other).edit->at)).append("\n");
  }
  return edit;
}

class Attribution {
 public:
  Attribution(const Setup& setup, Comparison& found) : setup_(setup), found_(found) {}

  void add(std::size_t alert, const std::vector<std::size_t>& suspected) {
    for (const std::size_t change : suspected) open_[change].push_back(alert);
  }

  /// Each change by itself in `base`, whose side of the changes and alerts is `own`, for the alerts that have none yet.
  Result<void> try_each(const Contender& base, Side own, const whynot::Edit& completion) {
    std::vector<bool> is_settled;
    is_settled.reserve(found_.explanations.size());
    for (const Explanation& each : found_.explanations) is_settled.push_back(!each.changes.empty());
    std::size_t tried = 0;
    for (auto [change, alerts] : open_) {
      std::erase_if(alerts, [&](std::size_t alert) { return is_settled[alert]; });
      const Change& made = found_.changes[change];
      // What only one version declares matters through the change that names it.
      if (alerts.empty() || !made.before.edit || !made.after.edit) continue;
      if (++tried > changes_tried_max) {
        has_untried_ = true;
        break;
      }
      const auto plan = edited_plan(base.program, base.version, {*(made.*own).edit, completion});
      if (plan) VARPULIS_CHECK(try_one(base.program, plan, own == &Change::after, change, alerts));
    }
    return {};
  }
  [[nodiscard]] bool has_untried() const { return has_untried_; }

 private:
  Result<void> try_one(const whynot::Case& program, const std::shared_ptr<const plan::Plan>& plan, bool is_after,
                       std::size_t change, const std::vector<std::size_t>& alerts) {
    const auto key_of = [](const Alert& effect) { return channel_of(effect) + subject_of(effect); };
    const auto own_side = [&](const Differing& of) -> const std::optional<Alert>& {
      return is_after ? of.after : of.before;
    };
    const auto sought_effects = [&](const Differing& of) { return effects_of(own_side(of).value_or(of.alert())); };
    std::unordered_map<std::string, std::set<std::string>> contents;  // of the effects that come out, by key_of()
    for (const std::size_t i : alerts) {
      for (const Alert& effect : sought_effects(found_.difference.alerts[i])) contents.try_emplace(key_of(effect));
    }
    VARPULIS_TRY(const std::unique_ptr<Run> run, Run::open(setup_, program, plan));
    while (!run->is_over()) {
      VARPULIS_TRY(std::vector<Alert> given, run->step());
      for (Alert& each : given) {
        for (const Alert& effect : effects_of(std::move(each))) {
          const auto sought = contents.find(key_of(effect));
          if (sought != contents.end()) sought->second.insert(content_of(effect, setup_.ignored));
        }
      }
    }
    for (const std::size_t i : alerts) {
      const Differing& each = found_.difference.alerts[i];
      const auto differs = [&](const Alert& effect) {
        const std::set<std::string>& given = contents.at(key_of(effect));
        return each.fate() == Fate::changed ? !given.contains(content_of(effect, setup_.ignored))
                                            : given.empty() == own_side(each).has_value();
      };
      if (std::ranges::any_of(sought_effects(each), differs)) found_.explanations[i].changes.push_back(change);
    }
    return {};
  }

  const Setup& setup_;
  Comparison& found_;
  std::map<std::size_t, std::vector<std::size_t>> open_;  // by change: the alerts that may depend on it
  bool has_untried_ = false;
};

}  // namespace

Result<void> attribute(const Contender& before, const Contender& after, const Setup& setup, Comparison& found) {
  const std::map<std::string, std::vector<std::size_t>> by_type = suspects(before.version, after.version, found);
  const std::vector<Differing>& alerts = found.difference.alerts;
  Attribution attribution(setup, found);
  for (std::size_t i = 0; i < alerts.size(); ++i) {
    const std::vector<std::size_t>& suspected = by_type.at(alerts[i].alert().type);
    if (suspected.size() > 1) attribution.add(i, suspected);
  }
  const Side earlier = &Change::before, later = &Change::after;
  VARPULIS_CHECK(
      attribution.try_each(after, later, completion(after.version, found.changes, later, earlier, before.version)));
  VARPULIS_CHECK(
      attribution.try_each(before, earlier, completion(before.version, found.changes, earlier, later, after.version)));
  for (std::size_t i = 0; i < alerts.size(); ++i) {
    Explanation& explanation = found.explanations[i];
    if (!explanation.changes.empty()) continue;
    explanation.changes = by_type.at(alerts[i].alert().type);
    explanation.is_proved = explanation.changes.size() == 1;
  }
  if (attribution.has_untried())
    found.notes.push_back(fmt::format("only the first {} changes were tested individually", changes_tried_max));
  return {};
}

}  // namespace varpulis::compare
