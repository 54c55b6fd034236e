#include "scenario/wording.h"

#include <optional>

#include "base/split.h"
#include "scenario/released_phrases.h"

namespace varpulis::scenario {
namespace {

constexpr std::string_view placeholder = "{}";

/// Removes and returns the text before the next placeholder, which is removed too.
std::string_view next_literal(std::string_view& phrase) {
  const std::string_view literal = phrase.substr(0, phrase.find(placeholder));
  phrase.remove_prefix(std::min(phrase.size(), literal.size() + placeholder.size()));
  return literal;
}

/// No result if the line does not contain the released phrase.
std::optional<std::string> with_phrase_replaced(std::string_view line, ReleasedPhrase phrase) {
  std::string replaced;
  while (!phrase.released.empty()) {
    const std::string_view literal = next_literal(phrase.released);
    const std::size_t at = line.find(literal);
    if (at == std::string_view::npos) return std::nullopt;
    replaced.append(line.substr(0, at)).append(next_literal(phrase.current));
    line.remove_prefix(at + literal.size());
  }
  return replaced.append(line).append(phrase.current);
}

}  // namespace

std::string diagnostics_outline(std::string_view rendered) {
  std::string outline;
  for (const std::string_view line : split_at(rendered, '\n')) {
    const std::string_view content = line.substr(std::min(line.size(), line.find_first_not_of(' ')));
    if (content.starts_with("error[") || content.starts_with("warning[")) {
      outline.append(content.substr(0, content.find(':'))).append("\n");
    } else if (content.starts_with("--> ")) {
      outline.append(content).append("\n");
    }
  }
  return outline.empty() ? std::string(rendered) : outline;
}

std::string plan_outline(std::string_view explained) {
  std::string outline;
  for (const std::string_view line : split_at(explained, '\n')) {
    if (line.starts_with("with --workers") || line.starts_with("deadlines ") || line.starts_with("shared timeline: "))
      break;
    if (line.starts_with("  longest wait: ")) continue;
    outline.append(line.substr(0, line.rfind("   [state: "))).append("\n");
  }
  return outline;
}

std::string in_current_wording(std::string line) {
  for (const ReleasedPhrase& phrase : released_phrases) {
    if (std::optional<std::string> replaced = with_phrase_replaced(line, phrase)) line = std::move(*replaced);
  }
  return line;
}

bool is_newer_warning(std::string_view line) {
  const auto has = [line](std::string_view phrase) { return line.find(phrase) != std::string_view::npos; };
  return has(" in the sampled events") || has("aggregate skips the values of ") ||
         has(" for some elements in a lambda") || has("are different keys even if");
}

std::string without_topic(std::string line) {
  constexpr std::string_view kind = "write ";
  const std::size_t connector_end = line.find(' ', kind.size());
  const std::size_t event = line.find(" @", connector_end);
  if (line.starts_with(kind) && event != std::string::npos) line.erase(connector_end, event - connector_end);
  return line;
}

}  // namespace varpulis::scenario
