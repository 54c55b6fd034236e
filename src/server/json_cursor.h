#pragma once
// Goes through objects and lists of JSON without making values of what is in them.
#include <string>
#include <string_view>

#include "codec/json_scanner.h"

namespace varpulis::server {

/// The text is on one line, and was ended by codec::pad(). What gives false has
/// found no JSON of that kind: see error().
class JsonCursor {
 public:
  /// At the beginning of that part of the text.
  explicit JsonCursor(std::string_view part = {}) : scanner_(limits_, counts_) {
    scanner_.at = part.data();
    scanner_.accepts_not_finite = true;  // the decoder of events counts them
  }
  JsonCursor(const JsonCursor&) = delete;
  JsonCursor& operator=(const JsonCursor&) = delete;

  /// Calls read(name) at the value of each member, which passes it and says whether it could. The name is without
  /// quotes and escapes.
  template <typename Read>
  [[nodiscard]] bool object(Read read) {
    return sequence('{', '}', [&] {
      if (*scanner_.at != '"') return scanner_.fail("expected a field name in double quotes");
      ++scanner_.at;
      codec::JsonScanner::Text name;
      if (!scanner_.text(name)) return false;
      std::string kept;
      if (!name.in_input) name.view = kept = name.view;
      scanner_.skip_space();
      if (*scanner_.at != ':') return scanner_.fail("expected `:`");
      ++scanner_.at;
      scanner_.skip_space();
      return read(name.view);
    });
  }
  /// Calls use(name, value) for each member, with the value as it is written.
  template <typename Use>
  [[nodiscard]] bool members(Use use) {
    return object([&](std::string_view name) {
      std::string_view text;
      if (!value(text)) return false;
      use(name, text);
      return true;
    });
  }
  /// Calls read() at each element, as object() does.
  template <typename Read>
  [[nodiscard]] bool list(Read read) {
    return sequence('[', ']', read);
  }
  /// Passes any value.
  [[nodiscard]] bool value(std::string_view& text) {
    const char* const begin = scanner_.at;
    if (!scanner_.skip_value()) return false;
    text = {begin, scanner_.at};
    return true;
  }

  /// Whether a bare NaN or infinity was among the values so far.
  [[nodiscard]] bool has_passed_not_finite() const { return scanner_.not_finite_count() > 0; }
  [[nodiscard]] const char* at() const { return scanner_.at; }
  void go_to(const char* at) { scanner_.at = at; }
  /// Whether only blanks are left before `end`.
  [[nodiscard]] bool is_at(const char* end) {
    scanner_.skip_space();
    return scanner_.at >= end;
  }
  [[nodiscard]] std::string_view error() const {
    return scanner_.error().empty() ? "expected a JSON object" : scanner_.error();
  }

 private:
  template <typename One>
  bool sequence(char open, char close, One one) {
    scanner_.skip_space();
    if (*scanner_.at != open) return false;
    ++scanner_.at;
    scanner_.skip_space();
    if (*scanner_.at == close) return ++scanner_.at, true;
    for (;;) {
      scanner_.skip_space();
      if (!one()) return false;
      scanner_.skip_space();
      const char next = *scanner_.at;
      if (next != ',' && next != close)
        return scanner_.fail(open == '{' ? "expected `,` or `}`" : "expected `,` or `]`");
      ++scanner_.at;
      if (next == close) return true;
    }
  }

  codec::EventLimits limits_;
  codec::ReadCounts counts_;
  codec::JsonScanner scanner_;
};

}  // namespace varpulis::server
