#pragma once
#include <string>
#include <string_view>
#include <vector>

namespace varpulis::codec {

/// What holds the time of a record, as `--time-field` says it: a field, a path into one (`payload.ts_ms`), or two of them with a comma
/// between (`Date,Time`), whose texts are read as one. A field of exactly that name comes first.
class TimePlace {
 public:
  explicit TimePlace(std::string text);

  [[nodiscard]] const std::string& text() const { return text_; }
  /// One or two fields or paths.
  [[nodiscard]] const std::vector<std::string>& parts() const { return parts_; }
  /// More than the name of a field.
  [[nodiscard]] bool is_composed() const { return parts_.size() > 1 || text_.find('.') != std::string::npos; }

 private:
  std::string text_;
  std::vector<std::string> parts_;
};

}  // namespace varpulis::codec
