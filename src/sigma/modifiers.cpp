// Applies the modifiers of a detection item to its values.
#include <fmt/format.h>

#include <algorithm>
#include <span>

#include "base/base64.h"
#include "base/code_point.h"
#include "base/split.h"
#include "sigma/detection.h"
#include "sigma/pattern.h"

namespace varpulis::sigma {
namespace {

using Modifiers = std::vector<std::string_view>;

bool is_among(std::string_view word, std::initializer_list<std::string_view> words) {
  return std::ranges::count(words, word) > 0;
}
bool has_modifier(const Modifiers& modifiers, std::string_view word) { return std::ranges::count(modifiers, word) > 0; }
bool is_position(std::string_view word) { return is_among(word, {"contains", "startswith", "endswith"}); }
bool is_utf16(std::string_view word) { return is_among(word, {"wide", "utf16", "utf16le", "utf16be"}); }
bool is_base64(std::string_view word) { return is_among(word, {"base64", "base64offset"}); }
bool is_ordering(std::string_view word) { return is_among(word, {"lt", "lte", "gt", "gte"}); }
bool is_time_part(std::string_view word) { return is_among(word, {"minute", "hour", "day", "week", "month", "year"}); }

Item::Kind kind_of_item(const Modifiers& modifiers) {
  for (const std::string_view word : modifiers) {
    if (word == "re") return Item::Kind::regex;
    if (word == "cidr") return Item::Kind::cidr;
    if (word == "fieldref") return Item::Kind::reference;
    if (word == "exists") return Item::Kind::exists;
    if (is_ordering(word) || is_time_part(word)) return Item::Kind::number;
  }
  return Item::Kind::pattern;
}

bool accepts_modifier(const Item& item, std::string_view word) {
  if (word == "all" || word == "neq") return true;
  switch (item.kind) {
    case Item::Kind::pattern:
      return is_position(word) || is_utf16(word) || is_base64(word) || is_among(word, {"cased", "windash", "expand"});
    case Item::Kind::regex:
      return is_among(word, {"re", "i", "m", "s", "ignorecase", "multiline", "dotall", "contains"});
    case Item::Kind::cidr: return word == "cidr";
    case Item::Kind::reference: return is_position(word) || word == "fieldref" || word == "cased";
    case Item::Kind::number:
      return (is_ordering(word) && item.relation == "==") || (is_time_part(word) && item.time_part.empty());
    case Item::Kind::exists: return word == "exists";
  }
  return false;
}

Result<Item> item_without_values(std::string_view key, const Modifiers& modifiers) {
  Item item{.kind = kind_of_item(modifiers), .field = std::string(key.substr(0, key.find('|')))};
  for (std::size_t i = 0; i < modifiers.size(); ++i) {
    const std::string_view word = modifiers[i];
    if (!accepts_modifier(item, word) || std::ranges::count(modifiers, word) > 1)
      return refusal("the modifier {} is unknown, repeated or in conflict with another",
                     fmt::format("`{}` of `{}`", word, key), "see the modifiers in the Sigma reference");
    if (is_utf16(word) && (i + 1 == modifiers.size() || !is_base64(modifiers[i + 1])))
      return refusal("`{}` produces bytes, but fields are text", key,
                     "add `base64` or `base64offset` after the encoding");
    item.needs_all |= word == "all";
    item.is_cased |= word == "cased";
    item.open_front |= word == "contains" || word == "endswith";
    item.open_back |= word == "contains" || word == "startswith";
    if (is_ordering(word)) item.relation = relation_operator(word);
    if (is_time_part(word)) item.time_part = word;
  }
  return item;
}

std::string utf16_bytes(std::string_view text, std::string_view encoding) {
  std::string bytes;
  const auto put = [&](char32_t unit) {
    bytes += static_cast<char>(encoding == "utf16be" ? unit >> 8U : unit);
    bytes += static_cast<char>(encoding == "utf16be" ? unit : unit >> 8U);
  };
  if (encoding == "utf16") put(0xfeff);
  while (!text.empty()) {
    const CodePoint point = first_code_point(text);
    text.remove_prefix(point.bytes);
    if (point.value > 0xffff) put(0xd800 + ((point.value - 0x10000) >> 10U));
    put(point.value > 0xffff ? 0xdc00 + (point.value & 0x3ffU) : point.value);
  }
  return bytes;
}

Result<Strings> base64_variants(const std::string& pattern, std::string_view encoding, bool at_any_offset) {
  if (has_markers(pattern))
    return refusal("`{}` has a wildcard or placeholder and cannot be encoded", written_pattern(pattern),
                   "escape it, and put `contains` after the encoding");
  const std::string bytes = is_utf16(encoding) ? utf16_bytes(pattern, encoding) : pattern;
  if (!at_any_offset) return Strings{to_base64(bytes)};
  if (bytes.size() < 2) return refusal("`{}` is too short for base64offset", pattern, "use at least two bytes");
  Strings variants;
  for (std::size_t offset = 0; offset < 3; ++offset) {
    // Keeps the digits whose six bits all come from the value.
    const std::size_t begin = (offset * 8 + 5) / 6;
    const std::size_t end = (offset + bytes.size()) * 8 / 6;
    variants.push_back(to_base64(std::string(offset, ' ').append(bytes)).substr(begin, end - begin));
  }
  return variants;
}

/// Varies each dash or slash that starts a word, as pySigma does.
Result<Strings> dash_variants(const std::string& pattern, Budget& budget) {
  const auto is_word = [&](std::size_t i) {
    const char c = pattern[i];
    return is_ascii_alphanumeric(c) || c == '_' || (static_cast<unsigned char>(c) > 0x7f && !has_markers({&c, 1}));
  };
  Strings variants{pattern};
  // From the end, so that longer dashes do not move the remaining positions.
  for (std::size_t i = pattern.size(); i-- > 0;) {
    if ((pattern[i] != '-' && pattern[i] != '/') || !is_word(i + 1) || (i > 0 && is_word(i - 1))) continue;
    Strings varied;
    for (const char* const dash : {"-", "/", "–", "—", "―"}) {
      for (const std::string& variant : variants) {
        VARPULIS_CHECK(budget.charge(variant.size()));
        varied.push_back(variant.substr(0, i).append(dash).append(variant, i + 1));
      }
    }
    variants = std::move(varied);
  }
  return variants;
}

Result<Strings> pattern_variants(const Yaml& value, const Modifiers& modifiers, Budget& budget) {
  Strings variants{parse_pattern(value.text, has_modifier(modifiers, "expand"))};
  // An event can hold the unquoted number 0x10 as "0x10" or as 16.
  if (value.is_plain && std::ranges::all_of(modifiers, [](auto word) { return word == "all" || word == "neq"; })) {
    const bool is_padded = value.text.starts_with('0') && is_digits(value.text);
    if (const auto number = canonical_number(value.text); number && *number != value.text && !is_padded)
      variants.push_back(*number);
  }
  std::string_view previous;
  for (const std::string_view word : modifiers) {
    if (is_position(word)) {
      for (std::string& variant : variants) open_ends(variant, word != "startswith", word != "endswith");
    } else if (word == "windash" || is_base64(word)) {
      for (const std::string& variant : std::exchange(variants, {})) {
        auto more =
            word == "windash" ? dash_variants(variant, budget) : base64_variants(variant, previous, word != "base64");
        if (!more) return more;
        variants.insert(variants.end(), more->begin(), more->end());
      }
    }
    previous = word;
  }
  return variants;
}

std::string regex_with_flags(const std::string& expression, const Modifiers& modifiers) {
  std::string flags;
  if (has_modifier(modifiers, "i") || has_modifier(modifiers, "ignorecase")) flags += 'i';
  if (has_modifier(modifiers, "m") || has_modifier(modifiers, "multiline")) flags += 'm';
  if (has_modifier(modifiers, "s") || has_modifier(modifiers, "dotall")) flags += 's';
  return flags.empty() ? expression : fmt::format("(?{}){}", flags, expression);
}

Result<Strings> value_variants(Item::Kind kind, const Yaml& value, const Modifiers& modifiers, Budget& budget) {
  if (kind == Item::Kind::pattern) return pattern_variants(value, modifiers, budget);
  if (kind == Item::Kind::regex) return Strings{regex_with_flags(value.text, modifiers)};
  if (kind == Item::Kind::number) {
    if (const auto number = canonical_number(value.text)) return Strings{*number};
    return refusal("`{}` is not a number", value.text, "use a decimal number with numeric and time modifiers");
  }
  if (kind == Item::Kind::exists) {
    VARPULIS_TRY(const bool exists, value.flag());
    return Strings{exists ? "true" : "false"};
  }
  return Strings{value.text};
}

}  // namespace

std::string_view relation_operator(std::string_view word) {
  constexpr std::pair<std::string_view, std::string_view> relations[] = {{"gt", ">"},   {"gte", ">="}, {"lt", "<"},
                                                                         {"lte", "<="}, {"eq", "=="},  {"neq", "!="}};
  for (const auto& relation : relations)
    if (relation.first == word) return relation.second;
  return {};
}

Result<Detection> parse_item(std::string_view key, const Yaml& values, Budget& budget) {
  Modifiers modifiers = split_at(key, '|');
  if (!modifiers.empty()) modifiers.erase(modifiers.begin());
  Detection leaf{.logic = Logic::leaf};
  VARPULIS_TRY(leaf.item, item_without_values(key, modifiers));
  const bool is_negated = has_modifier(modifiers, "neq");
  // An empty list means null, as in pySigma.
  const std::span<const Yaml> list = values.is_list() && !values.items.empty() ? values.items : std::span(&values, 1);
  for (const Yaml& value : list) {
    VARPULIS_CHECK(budget.charge(value.text.size()));
    ItemValue& parsed = leaf.item.values.emplace_back();
    if (value.is_scalar()) {
      VARPULIS_TRY(parsed.variants, value_variants(leaf.item.kind, value, modifiers, budget));
    } else if (value.is_map() || !value.items.empty()) {
      return refusal("`{}` has a nested value", key,
                     "write a value or a list of values, and name nested fields with dots");
    } else if (modifiers.size() > (is_negated ? 1U : 0U)) {
      return refusal("`{}` has no value", key, "add a value, or remove the modifiers to test for null");
    } else {
      parsed.is_null = true;
    }
  }
  if (is_negated) return negated(std::move(leaf));
  return leaf;
}

}  // namespace varpulis::sigma
