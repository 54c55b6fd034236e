#include "apps/options/absent_types.h"

#include <algorithm>

#include "base/edit_distance.h"

namespace varpulis::app {
namespace {

/// "`A`, `B` and 3 more"
std::string listed(const std::vector<std::string>& names) {
  static constexpr std::size_t shown_max = 5;
  std::string out;
  for (std::size_t i = 0; i < std::min(names.size(), shown_max); ++i)
    out += fmt::format("{}`{}`", i == 0 ? "" : ", ", names[i]);
  if (names.size() > shown_max) out += fmt::format(" and {} more", names.size() - shown_max);
  return out;
}

std::string in_small_letters(std::string text) {
  std::ranges::transform(text, text.begin(), [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c; });
  return text;
}

/// The wide letters of East Asian keyboards, U+FF01 to U+FF5E, as those of ASCII.
std::string without_wide_letters(std::string_view text) {
  std::string out;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const auto byte = [&](std::size_t at) { return at < text.size() ? static_cast<unsigned char>(text[at]) : 0U; };
    const unsigned code = (byte(i + 1) & 0x3FU) << 6U | (byte(i + 2) & 0x3FU);  // behind U+F000
    const bool is_wide = byte(i) == 0xEF && code >= 0xF01 && code <= 0xF5E;
    out += is_wide ? static_cast<char>(code - 0xF01 + '!') : text[i];
    if (is_wide) i += 2;
  }
  return out;
}

/// Without what a slip of the keyboard adds or changes: letter case, blanks, full stops, wide letters.
std::string letters_of(std::string text) {
  text = without_wide_letters(text);
  std::erase_if(text, [](char c) { return c == ' ' || c == '.' || c == '\t' || c == '_' || c == '-'; });
  return in_small_letters(std::move(text));
}

/// The type that is meant by `type`: the same in other letters, else one that is spelled nearly so.
std::optional<std::string> likely_type(const std::string& type, const std::vector<std::string>& types) {
  std::vector<std::string> small;
  for (const std::string& each : types) small.push_back(in_small_letters(each));
  const auto same = std::ranges::find(small, in_small_letters(type));
  if (same != small.end()) return types[static_cast<std::size_t>(same - small.begin())];
  if (const auto near = nearest_name(type, types)) return std::string(*near);
  const auto near = nearest_name(in_small_letters(type), small);
  return near ? std::optional(types[static_cast<std::size_t>(std::ranges::find(small, *near) - small.begin())]) : std::nullopt;
}

}  // namespace

std::vector<std::string> absent_types(const data::Projection& read, const std::vector<std::string>& occurred) {
  std::vector<std::string> unread, absent;
  for (const std::string& type : occurred) {
    if (read.find(type) == nullptr) unread.push_back(type);
  }
  for (std::string& type : read.types()) {
    if (type.starts_with("Timer_")) continue;  // the program makes these itself
    if (std::ranges::find(occurred, type) == occurred.end()) absent.push_back(std::move(type));
  }
  std::vector<std::string> sentences, others = unread;
  for (const std::string& type : absent) {
    const auto near = likely_type(type, unread);
    if (!near) continue;
    sentences.push_back(
        fmt::format("the input has no events of type `{}`, but has events of the similarly named type `{}`, which no "
                    "stream reads; check the spelling",
                    type, *near));
    std::erase(others, *near);
  }
  const bool nothing_is_read = !unread.empty() && unread.size() == occurred.size() && !absent.empty();
  if (!sentences.empty() && nothing_is_read && !others.empty())
    sentences.back() += fmt::format("; other types in the input: {}", listed(others));
  if (sentences.empty() && nothing_is_read)
    sentences.push_back(fmt::format(
        "the program reads events of type {}, but the input has only events of type {}. Hint: correct the type names, "
        "use --event-type for records without a type, or ignore the types of the records with --type-field none",
        listed(absent), listed(unread)));
  // Some events of a type that is read, written in another way: without a word they would be missed.
  for (const std::string& type : others) {
    for (const std::string& other : occurred) {
      if (read.find(other) != nullptr && letters_of(other) == letters_of(type)) {
        sentences.push_back(fmt::format(
            "no stream reads the events of type `{}`. Hint: if you meant `{}`, correct the spelling in the input", type,
            other));
      }
    }
  }
  return sentences;
}

}  // namespace varpulis::app
