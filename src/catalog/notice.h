#pragma once
#include <charconv>
#include <optional>
#include <string>
#include <string_view>

#include <fmt/format.h>

#include "catalog/evaluation.h"

namespace varpulis::catalog {

/// Something that a run should say once of a field of the input, if it comes. Notices are among the fields of a FieldUse, under names that no field
/// has: so they reach the input on the ways by which the field would come.
struct Notice {
  enum class Kind : char {
    hidden = 'h',  // a top-level name of the program hides it
    text = 't',    // the program compares it with a number, and it is a text that spells one
    unread = 'u',  // nothing to say: it is read for the sake of notices alone
  };
  Kind kind = Kind::hidden;
  std::string field;
  std::string stream;  // the one that says so; empty: not known yet

  [[nodiscard]] std::string as_field() const { return fmt::format("{}{}{}{}{}", mark, static_cast<char>(kind), stream, mark, field); }
  /// The notice that a name in a FieldUse is; none: a field.
  [[nodiscard]] static std::optional<Notice> of(std::string_view name) {
    if (!is_notice(name)) return std::nullopt;
    const std::size_t second = name.find(mark, 2);
    return Notice{.kind = static_cast<Kind>(name[1]), .field = std::string(name.substr(second + 1)), .stream = std::string(name.substr(2, second - 2))};
  }
  [[nodiscard]] static bool is_notice(std::string_view name) { return name.size() > 2 && name.front() == mark; }

 private:
  static constexpr char mark = '\x1d';
};

/// Whether the text is a number as people write it: then a comparison with one means the number.
[[nodiscard]] inline bool spells_number(std::string_view text) {
  double value = 0;
  const auto result = std::from_chars(text.data(), text.data() + text.size(), value);
  return result.ec == std::errc() && result.ptr == text.data() + text.size();
}

}  // namespace varpulis::catalog
