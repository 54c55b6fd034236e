#include "base/similar_name.h"

#include <algorithm>
#include <array>
#include <tuple>

#include "base/name.h"

namespace varpulis {
namespace {

constexpr std::size_t beginning_bytes_min = 3;
constexpr std::size_t misspelt_bytes_min = 5;

char small_letter(char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c; }

std::size_t common_beginning(std::string_view a, std::string_view b) {
  std::size_t size = 0;
  while (size < a.size() && size < b.size() && small_letter(a[size]) == small_letter(b[size])) ++size;
  return size;
}

bool is_same_but_for_case(std::string_view a, std::string_view b) {
  return a.size() == b.size() && common_beginning(a, b) == a.size();
}

/// One letter more, less or other, or two that changed places. Not a digit: `temp1` and `temp2` are two fields.
bool is_one_slip(std::string_view a, std::string_view b) {
  if (a.size() < b.size()) std::swap(a, b);
  const std::size_t at = common_beginning(a, b);
  if (at == a.size() || (a[at] >= '0' && a[at] <= '9')) return false;
  if (a.size() != b.size()) return is_same_but_for_case(a.substr(at + 1), b.substr(at));
  if (is_same_but_for_case(a.substr(at + 1), b.substr(at + 1))) return true;
  return a[at] == b[at + 1] && a[at + 1] == b[at] && is_same_but_for_case(a.substr(at + 2), b.substr(at + 2));
}

/// From the likeliest on.
enum class Likeness : std::uint8_t { other_case, before_unit, slip, beginning, none };

Likeness likeness_of(std::string_view name, std::string_view field) {
  if (name.empty() || name == field) return Likeness::none;
  const bool is_beginning = common_beginning(name, field) == name.size();
  if (is_beginning && field.size() == name.size()) return Likeness::other_case;
  if (is_beginning && std::string_view(" ([").find(field[name.size()]) != std::string_view::npos) {
    return Likeness::before_unit;
  }
  // Short names differ by one letter too often, except that one omits a letter: `usr`.
  const bool omits_letter = name.size() >= beginning_bytes_min && field.size() > name.size() && !is_beginning &&
                            common_beginning(name, field) > 0;
  if ((name.size() >= misspelt_bytes_min || omits_letter) && is_one_slip(name, field)) return Likeness::slip;
  return is_beginning && name.size() >= beginning_bytes_min ? Likeness::beginning : Likeness::none;
}

std::string bare_letters(std::string_view name) {
  std::string letters;
  for (const char c : name) {
    if (c != '_') letters += small_letter(c);
  }
  return letters;
}

/// Whether letters were left out of `whole`, but not its first two, and not nearly all.
bool abbreviates(std::string_view part, std::string_view whole) {
  if (part.size() < beginning_bytes_min || 3 * part.size() < whole.size() || common_beginning(part, whole) < 2) {
    return false;
  }
  std::size_t found = 0;
  for (const char c : whole) found += static_cast<std::size_t>(found < part.size() && part[found] == c);
  return found == part.size();
}

std::optional<std::string> word_with_letters(std::string_view letters, const std::vector<std::string>& words) {
  std::optional<std::string> best;
  std::size_t best_difference = SIZE_MAX;
  for (const std::string& word : words) {
    const std::string own = bare_letters(word);
    if (own != letters && !abbreviates(own, letters) && !abbreviates(letters, own)) continue;
    const std::size_t difference = std::max(own.size(), letters.size()) - std::min(own.size(), letters.size());
    if (difference >= best_difference) continue;
    best = word;
    best_difference = difference;
  }
  return best;
}

}  // namespace

bool may_mean_field(std::string_view name, std::string_view field) {
  return likeness_of(name, field) != Likeness::none;
}

std::optional<std::string> field_meant(std::string_view name, const std::vector<std::string>& fields) {
  const auto rank = [&](const std::string& field) {
    return std::tuple(likeness_of(name, field), field.size(), std::string_view(field));
  };
  const auto best = std::ranges::min_element(fields, {}, rank);
  return best != fields.end() && may_mean_field(name, *best) ? std::optional(*best) : std::nullopt;
}

std::optional<std::string> other_spelling(std::string_view name, const std::vector<std::string>& words) {
  // What other languages put before the word itself: `toLowerCase`, `array_sum`.
  static constexpr std::array<std::string_view, 6> prefixes{"to", "get", "string", "str", "array", "math"};
  const std::string letters = bare_letters(name);
  for (const std::string_view prefix : prefixes) {
    const std::size_t end = prefix.size();
    if (!name.starts_with(prefix) || name.size() == end) continue;
    const bool is_own_word = name[end] == '_' || small_letter(name[end]) != name[end];
    if (!is_own_word) continue;
    if (auto word = word_with_letters(std::string_view(letters).substr(end), words)) return word;
  }
  return word_with_letters(letters, words);
}

std::string did_you_mean(std::string_view name) {
  const std::string written = written_name(name);
  return written == name ? fmt::format("did you mean `{}`?", name)
                         : fmt::format("did you mean {}, with the backticks?", written);
}

}  // namespace varpulis
