#include "vpl/unintended_escape.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <vector>

namespace varpulis::vpl {
namespace {

bool is_ascii_letter(char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); }
bool is_control_letter(char c) { return c == 't' || c == 'n' || c == 'r'; }

/// A backslash and the text up to the next one.
struct BackslashPart {
  bool doubled = false;
  std::string_view text;

  [[nodiscard]] bool is_control() const { return !doubled && !text.empty() && is_control_letter(text.front()); }
  /// A single backslash that is no escape and so stays in the string: its author does not double backslashes.
  [[nodiscard]] bool is_literal() const { return !doubled && !text.empty() && !is_control() && text.front() != '"'; }
};

std::vector<BackslashPart> backslash_parts(std::string_view content) {
  std::vector<BackslashPart> parts;
  for (std::size_t at = content.find('\\'); at != std::string_view::npos;) {
    const bool doubled = content.substr(at + 1).starts_with('\\');
    const std::size_t begin = at + (doubled ? 2 : 1);
    at = content.find('\\', begin);
    parts.push_back({.doubled = doubled, .text = content.substr(begin, std::min(at, content.size()) - begin)});
  }
  return parts;
}

/// Whether the first word is the name of a Windows program, library or script.
bool names_windows_file(std::string_view text) {
  static constexpr auto extensions =
      std::to_array<std::string_view>({".exe", ".dll", ".sys", ".bat", ".cmd", ".ps1", ".vbs", ".msi", ".lnk", ".dit"});
  const std::string_view word = text.substr(0, text.find(' '));
  return std::ranges::any_of(extensions, [&](std::string_view extension) { return word.ends_with(extension); });
}

/// Whether a path begins with `text`, which precedes a backslash: `C:`, `%TEMP%`, `..` or `HKLM`.
bool is_path_root(std::string_view text) {
  if (text.size() == 2 && is_ascii_letter(text[0]) && text[1] == ':') return true;
  if (text.size() > 2 && text.starts_with('%') && text.ends_with('%')) return true;
  return text == ".." || text == "HKLM" || text == "HKCU" || text.starts_with("HKEY_");
}

std::optional<char> escape_in_path(std::string_view front, const std::vector<BackslashPart>& parts) {
  const auto is_directory = [](const BackslashPart& part) {
    return part.is_literal() && part.text.size() > 2 && is_ascii_letter(part.text[0]) && is_ascii_letter(part.text[1]);
  };
  const bool has_directory = std::ranges::any_of(parts, is_directory);
  // After other words a root needs a second backslash: "plan b:\nwait" is a sentence.
  const std::string_view last_word = front.substr(front.find_last_of(" \"'=") + 1);
  const bool has_root = is_path_root(last_word) &&
                        (last_word == front || (parts.size() > 1 && parts[0].text.find(' ') == std::string_view::npos));
  const auto is_of_host = [](char c) {
    return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '.' || c == '-';
  };
  const bool has_server =
      front.empty() && parts[0].doubled && parts[0].text.size() > 1 && std::ranges::all_of(parts[0].text, is_of_host);
  const bool is_sentence = last_word != front;
  bool in_path = has_root || has_directory || has_server;
  for (const BackslashPart& part : parts) {
    // "\nTotal" and "\r\n" are line breaks; "\new" and "\t1" may be names.
    const bool continues_name = part.text.size() > 1 && (std::islower(static_cast<unsigned char>(part.text[1])) != 0 ||
                                                         std::isdigit(static_cast<unsigned char>(part.text[1])) != 0);
    if (part.is_control() && continues_name && (in_path || (!is_sentence && names_windows_file(part.text))))
      return part.text.front();
    // A file name or punctuation ends a path with doubled backslashes, and a message may follow.
    const bool is_server = has_server && &part == parts.data();
    if (!has_directory && !is_server && part.text.find_first_of(".:,") != std::string_view::npos) in_path = false;
  }
  return std::nullopt;
}

std::optional<char> escape_in_expression(std::string_view content, const std::vector<BackslashPart>& parts) {
  const auto control = std::ranges::find_if(parts, &BackslashPart::is_control);
  if (control == parts.end() || std::ranges::any_of(parts, &BackslashPart::doubled)) return std::nullopt;
  static constexpr auto marks = std::to_array<std::string_view>({".*", ".+", "[^", "]+", "]*", "(?"});
  const auto is_class = [](const BackslashPart& part) {
    return part.is_literal() && std::string_view("dDwWsSb.()[]").find(part.text.front()) != std::string_view::npos;
  };
  const bool is_expression =
      std::ranges::any_of(parts, is_class) || (content.starts_with('^') && content.ends_with('$')) ||
      std::ranges::any_of(marks, [&](std::string_view mark) { return content.find(mark) != std::string_view::npos; });
  return is_expression ? std::optional(control->text.front()) : std::nullopt;
}

}  // namespace

std::optional<UnintendedEscape> unintended_escape(std::string_view content) {
  const std::vector<BackslashPart> parts = backslash_parts(content);
  if (parts.empty()) return std::nullopt;
  if (const auto letter = escape_in_path(content.substr(0, content.find('\\')), parts))
    return UnintendedEscape{.letter = *letter, .in_path = true};
  if (const auto letter = escape_in_expression(content, parts))
    return UnintendedEscape{.letter = *letter, .in_path = false};
  return std::nullopt;
}

}  // namespace varpulis::vpl
