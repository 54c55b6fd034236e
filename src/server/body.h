#pragma once
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "server/shape.h"

namespace varpulis::server {

/// Whether it has more objects and lists within each other than the server reads.
[[nodiscard]] bool is_too_deep(std::string_view json);

/// The body of a request, a JSON object. Errors name the member, and say what is expected.
class Body {
 public:
  [[nodiscard]] static Result<Body> parse(std::string_view text);
  /// Whether it looks like that. Further members are ignored, as newer clients may send them.
  [[nodiscard]] Result<void> check(const Shape& shape) const;
  [[nodiscard]] Result<std::string> text(std::string_view name) const;
  /// None: it is missing or null.
  [[nodiscard]] Result<std::optional<std::string>> text_if_given(std::string_view name) const;
  [[nodiscard]] Result<std::optional<std::int64_t>> number_if_given(std::string_view name) const;
  [[nodiscard]] Result<std::optional<bool>> truth_if_given(std::string_view name) const;
  /// Empty: it is missing or null.
  [[nodiscard]] Result<std::vector<std::string>> texts_if_given(std::string_view name) const;
  [[nodiscard]] Result<std::vector<Body>> objects_if_given(std::string_view name) const;
  /// Any value, as JSON; empty: it is missing.
  [[nodiscard]] std::string json(std::string_view name) const;

 private:
  struct Document;
  std::shared_ptr<const Document> document_;
};

}  // namespace varpulis::server
