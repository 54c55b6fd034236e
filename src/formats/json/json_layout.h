#pragma once
// JSON objects of which one looks like the other: the same names in the same order, with the same type and punctuation, as programs write them.
#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "formats/shared/text/expected_bytes.h"
#include "formats/shared/text/value_span.h"

namespace varpulis::codec {

/// How the lines of one type of event are laid out.
struct JsonLayout {
  /// What the value of a member is for. Where it may tell the time and does not, the line is read the general way.
  struct Use {
    int time_rank = -1;  // of what may tell the time; -1: it does not
    bool is_field = true;
    bool converts_integers = false;  // of texts
    bool is_beside_data = false;     // a field only if the program names it
  };
  struct Member {
    ExpectedBytes before;     // what stands between the value before and this one: `, "name": `
    std::uint32_t quote = 0;  // in `before`, the one that closes the name
    std::uint32_t mark = 0;   // the number of that quote among the marks of the line
    std::string name;
    std::vector<std::string> path;  // of a value in nested objects: the names below `name`
    bool is_in_data = false;        // of the object `data`
    bool continues = false;         // the member before is in the same field
    Use use;
  };

  /// Takes a line apart that a JSON parser has accepted, with its line feed. With `opens_data` the members of the object `data` are members of the line,
  /// and `data` itself is none. Of other objects the innermost values are members. False: names are repeated or written with escapes, or the like.
  [[nodiscard]] bool learn(std::string_view line, bool opens_data, LineValues& values);
  /// The marks of a line, its line feed among them.
  [[nodiscard]] std::size_t marks() const { return last_mark + 1; }

  /// Finds the values of the line at `line`, whose marks (LineMarks) are `marks`, counted from `base`. Null: it is laid out in another way; else the
  /// end of the line, behind the line feed. Its type may be another one. What the values are is for the caller to judge where their shape is `other`.
  [[nodiscard, gnu::always_inline]] const char* take_apart(const char* line, const char* base, const std::uint32_t* marks, LineValues& values) const {
    const char* from = line;
    bool has_others = false;
    const auto take = [&values, &has_others](std::size_t i, const char* begin, const char* end) {
      const ValueSpan::Shape shape = shape_of(begin, end);
      values.spans[i] = {.begin = begin, .size = static_cast<std::uint32_t>(end - begin), .shape = shape};
      has_others |= shape == ValueSpan::Shape::other;
    };
    const std::size_t count = members.size();
    for (std::size_t i = 0; i < count; ++i) {
      const Member& member = members[i];
      const char* const before = base + marks[member.mark] - member.quote;
      if (before < from || !member.before.are_at(before)) return nullptr;
      if (i > 0) take(i - 1, from, before);
      else if (before != line) return nullptr;
      from = before + member.before.size();
    }
    const char* const end = base + marks[last_mark] + 1;
    const char* const last = end - behind.size();
    if (last < from || !behind.are_at(last)) return nullptr;
    take(count - 1, from, last);
    values.has_others = has_others;
    return end;
  }
  /// Of a line that take_apart() has accepted.
  [[nodiscard]] bool has_type_of(const LineValues& values) const {
    return type_member == no_member ||
           (values.spans[type_member].size == type_text.size() && type_text.are_at(values.spans[type_member].begin));
  }
  [[nodiscard]] bool is_nested() const {
    return std::ranges::any_of(members, [](const Member& member) { return !member.path.empty(); });
  }

  std::vector<Member> members;
  ExpectedBytes behind;         // the last value: `}` and the line end
  std::uint32_t last_mark = 0;  // the number of the line feed among the marks
  static constexpr std::size_t no_member = static_cast<std::size_t>(-1);
  std::size_t type_member = no_member;  // whose value is the type of all these events
  ExpectedBytes type_text;              // the value, with quotes
  std::string type;
  std::string frame;  // the line without its values: equal for layouts that differ only in the type

  static constexpr std::size_t depth_max = 4;  // of nested objects
};

}  // namespace varpulis::codec
