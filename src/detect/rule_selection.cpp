#include "detect/rule_selection.h"

#include <algorithm>

#include "base/digits.h"

namespace varpulis::detect {
namespace {

constexpr auto sigma_statuses =
    std::to_array<std::string_view>({"stable", "test", "experimental", "deprecated", "unsupported"});

bool is_same_label(std::string_view one, std::string_view other) {
  const auto lower = [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c; };
  return std::ranges::equal(one, other, {}, lower, lower);
}

bool lists_status(const auto& statuses, std::string_view status) {
  return std::ranges::any_of(statuses, [status](std::string_view each) { return is_same_label(each, status); });
}

std::string unknown_status_text(std::string_view status) {
  return fmt::format("`{}` is not a Sigma status. Hint: use one of {}", status, fmt::join(sigma_statuses, ", "));
}

bool has_tag(const sigma::Rule& rule, std::string_view wanted) {
  return std::ranges::any_of(rule.metadata.tags, [wanted](std::string_view tag) {
    return is_same_label(tag.substr(0, tag.find('.', wanted.size())), wanted);
  });
}

/// The severity `info` and an empty level rank as `informational`.
std::ptrdiff_t level_rank(std::string_view level) {
  const auto rank = std::ranges::find(sigma_levels, level) - sigma_levels.begin();
  return rank == std::ssize(sigma_levels) ? 0 : rank;
}

bool has_level_and_tag(const sigma::Rule& rule, const RuleSelection& selection) {
  const auto is_present = [&rule](const std::string& tag) { return has_tag(rule, tag); };
  return level_rank(rule.metadata.severity) >= level_rank(selection.level_min) &&
         (selection.tags.empty() || std::ranges::any_of(selection.tags, is_present));
}

Result<void> check_selection(const std::vector<sigma::Rule>& rules, const RuleSelection& selection) {
  for (const std::string& status : selection.statuses) {
    if (!lists_status(sigma_statuses, status)) return Error(ErrorCode::invalid_argument, unknown_status_text(status));
  }
  for (const std::string& tag : selection.tags) {
    if (std::ranges::any_of(rules, [&tag](const sigma::Rule& rule) { return has_tag(rule, tag); })) continue;
    return Error(ErrorCode::invalid_argument,
                 fmt::format("no valid Sigma rule that raises alerts has the tag `{}`. Hint: write the tag with its "
                             "namespace, as in attack.t1059; `varpulis check` lists invalid rules",
                             tag));
  }
  return {};
}

}  // namespace

Result<std::size_t> select_rules(sigma::Translation& translation, const RuleSelection& selection) {
  const std::size_t total = translation.rules.size();
  std::size_t deselected = 0;
  if (total == 0) return deselected;
  VARPULIS_CHECK(check_selection(translation.rules, selection));
  for (sigma::Rule& rule : std::exchange(translation.rules, {})) {
    const sigma::Metadata& about = rule.metadata;
    const bool is_candidate = has_level_and_tag(rule, selection);
    if (is_candidate && (selection.statuses.empty() || lists_status(selection.statuses, about.status))) {
      translation.rules.push_back(std::move(rule));
    } else if (is_candidate && !about.status.empty() && !lists_status(sigma_statuses, about.status)) {
      translation.rejections.push_back(
          {.file = rule.file, .id = about.id, .title = about.title, .reason = unknown_status_text(about.status)});
    } else {
      ++deselected;
    }
  }
  if (deselected < total) return deselected;
  return Error(ErrorCode::invalid_argument,
               fmt::format("the selection excludes every Sigma rule ({}). Hint: a rule must satisfy each of "
                           "--min-level, --status and --tag",
                           grouped(total)));
}

}  // namespace varpulis::detect
