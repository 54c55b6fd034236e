#pragma once
#include <string>
#include <string_view>

#include "codec/json_scanner.h"

namespace varpulis::codec {

/// Looks up single values of JSON objects that were checked before. Passes over everything else.
class JsonMembers {
 public:
  JsonMembers() : scanner_(limits_, counts_) { scanner_.accepts_not_finite = true; }

  void set_accepts_not_finite(bool accepts) { scanner_.accepts_not_finite = accepts; }

  /// The first byte of the value that `path` names in the object at `object`: a member of exactly that name, else one inside a member
  /// (`payload.ts_ms`). Null: there is none.
  [[nodiscard]] const char* find(const char* object, std::string_view path);
  /// The same for a member of exactly that name.
  [[nodiscard]] const char* member(const char* object, std::string_view name);
  /// Appends what a value says as a time: a text, the digits of a number, or of an object that only wraps a time the time. False: nothing.
  bool append_text(const char* value, std::string& to);

 private:
  EventLimits limits_;
  ReadCounts counts_;
  JsonScanner scanner_;
};

}  // namespace varpulis::codec
