#pragma once
// Lines of `.evt` files of which one looks like the other: `@120ms Tick { symbol: "ACME", price: 17.25 }`.
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "formats/shared/text/expected_bytes.h"
#include "formats/shared/text/known_fields.h"
#include "formats/shared/text/value_span.h"

namespace varpulis::codec {

/// How the lines of one type of event are laid out.
struct EvtLayout {
  struct Value {
    ExpectedBytes before;  // what stands between the value before and this one: `, name: `
    std::string name;      // empty: that of the offset
  };

  /// Takes a line apart that the general way has accepted, with its line feed. False: it has values that are not plain, or repeats a name.
  [[nodiscard]] bool learn(std::string_view line);

  /// Finds the values of the line at the front of `text`. Null: it is laid out in another way; else the end of the line, behind the line feed. What the
  /// values are is for the caller to judge where their shape is `other`.
  [[nodiscard]] const char* take_apart(std::string_view text, LineValues& found) const {
    const char* at = text.data();
    const char* const end = at + text.size();
    bool has_others = false;
    std::uint32_t longest = 0;
    std::size_t i = 0;
    for (const Value& value : values) {
      if (end - at < value.before.size() || !value.before.are_at(at)) return nullptr;
      const ValueSpan span = plain_value_at(at + value.before.size());
      if (span.size == 0) return nullptr;
      has_others |= span.shape == ValueSpan::Shape::other;
      longest = std::max(longest, span.size);
      at = span.begin + span.size;
      found.spans[i++] = span;
    }
    found.has_others = has_others;
    found.longest = longest;
    return end - at >= behind.size() && behind.are_at(at) ? at + behind.size() : nullptr;
  }

  std::vector<Value> values;
  ExpectedBytes behind;             // the last value: ` }` and the line end
  std::int64_t offset_unit_ns = 0;  // of the first value; 0: there is no offset
  std::string type;
  KnownFields fields;
};

}  // namespace varpulis::codec
