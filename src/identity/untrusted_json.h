#pragma once
// JSON objects from untrusted senders: tokens, answers of providers.
#include <chrono>
#include <initializer_list>
#include <memory>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include <nlohmann/json_fwd.hpp>

#include "base/result.h"

namespace varpulis::identity {

/// Copies share one document. The errors of all functions name the member.
class UntrustedJson {
 public:
  UntrustedJson();  // without members
  /// The caller bounds the length. Errors: no object, a name twice in one object (readers would differ about it), deeply nested.
  [[nodiscard]] static Result<UntrustedJson> parse(std::string_view text);

  [[nodiscard]] bool has(std::string_view name) const;  // null is none
  /// Errors: missing, not a text, control characters in it, which could end a line of a log.
  [[nodiscard]] Result<std::string> text(std::string_view name) const;
  /// The text, or an empty one where there is none.
  [[nodiscard]] std::string text_if_any(std::string_view name) const;
  /// Texts in a list, or a single one.
  [[nodiscard]] Result<std::vector<std::string>> texts(std::string_view name) const;
  [[nodiscard]] Result<std::int64_t> whole_number(std::string_view name) const;
  /// Seconds since 1970 (NumericDate of RFC 7519); fractions are cut.
  [[nodiscard]] Result<std::chrono::sys_seconds> date(std::string_view name) const;
  /// Whether it is true; some write it as a text.
  [[nodiscard]] bool is_true(std::string_view name) const;
  [[nodiscard]] Result<std::vector<UntrustedJson>> objects(std::string_view name) const;

 private:
  explicit UntrustedJson(std::shared_ptr<const nlohmann::json> json) : json_(std::move(json)) {}
  [[nodiscard]] Result<const nlohmann::json*> find(std::string_view name) const;
  std::shared_ptr<const nlohmann::json> json_;
};

using JsonMember = std::pair<std::string_view, std::variant<std::string_view, std::int64_t>>;
/// An object in one line, its members in this order.
[[nodiscard]] std::string json_text(std::initializer_list<JsonMember> members);

}  // namespace varpulis::identity
