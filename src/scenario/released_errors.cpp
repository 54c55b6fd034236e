#include "scenario/released_errors.h"

#include <fmt/format.h>

#include <array>
#include <map>
#include <optional>
#include <vector>

namespace varpulis::scenario {
namespace {

struct ReleasedError {
  std::string_view current;
  std::string_view released;
};

constexpr auto released_errors = std::to_array<ReleasedError>({
#include "scenario/released_errors.inc"
});

using Wordings = std::set<std::string>;

/// The text at each `{}` of the template; no result if the text does not fit it.
std::optional<std::vector<std::string_view>> template_values(std::string_view pattern, std::string_view text) {
  std::vector<std::string_view> values;
  std::size_t hole = pattern.find("{}");
  if (hole == std::string_view::npos) return pattern == text ? std::optional(values) : std::nullopt;
  if (!text.starts_with(pattern.substr(0, hole))) return std::nullopt;
  text.remove_prefix(hole);
  while (hole != std::string_view::npos) {
    pattern.remove_prefix(hole + 2);
    hole = pattern.find("{}");
    const std::string_view fixed = pattern.substr(0, hole);
    const std::size_t at = hole == std::string_view::npos ? text.rfind(fixed) : text.find(fixed);
    if (at == std::string_view::npos) return std::nullopt;
    values.push_back(text.substr(0, at));
    text.remove_prefix(at + fixed.size());
  }
  return text.empty() ? std::optional(values) : std::nullopt;
}

/// Values are often phrases with released wordings of their own, so the table is applied recursively.
class Rewording {
 public:
  /// Includes `text`, which outlives this object.
  const Wordings& of(std::string_view text) {
    const auto [known, is_new] = known_.try_emplace(text, Wordings{std::string(text)});
    if (!is_new || known_.size() > phrases_max) return known->second;
    for (const ReleasedError& entry : released_errors) {
      if (const auto values = template_values(entry.current, text)) known->second.merge(fill(entry.released, *values));
    }
    return known->second;
  }

 private:
  // An error can quote program text that itself resembles the templates.
  static constexpr std::size_t phrases_max = 256, combinations_max = 64;

  Wordings fill(std::string_view pattern, const std::vector<std::string_view>& values) {
    for (std::size_t at = 0; at + 2 < pattern.size(); ++at) {
      const auto index = static_cast<std::size_t>(pattern[at + 1] - '0');
      if (pattern[at] != '{' || pattern[at + 2] != '}' || index >= values.size()) continue;
      const std::string_view before = pattern.substr(0, at), value = values[index];
      const bool is_quoted = before.ends_with('`') || before.ends_with("`.") || before.ends_with('"');
      const bool is_name = is_quoted && value.find('(') == std::string_view::npos;
      const Wordings tails = fill(pattern.substr(at + 3), values);
      Wordings filled;
      for (const std::string& middle : is_name ? Wordings{std::string(value)} : of(value)) {
        for (const std::string& tail : tails) {
          if (filled.size() < combinations_max) filled.insert(fmt::format("{}{}{}", before, middle, tail));
        }
      }
      return filled;
    }
    return {std::string(pattern)};
  }

  std::map<std::string_view, Wordings> known_;
};

}  // namespace

std::set<std::string> error_wordings(const Diagnostic& error) {
  const std::string whole = fmt::format("[{}] {} {}", error.code, error.message, error.help);
  Rewording rewording;
  Wordings all;
  for (const std::string& message : rewording.of(error.message)) {
    for (const std::string& hint : rewording.of(error.help))
      all.insert(fmt::format("[{}] {} {}", error.code, message, hint));
  }
  all.merge(Wordings(rewording.of(whole)));
  return all;
}

}  // namespace varpulis::scenario
