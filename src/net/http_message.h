#pragma once
// What requests and answers of HTTP have in common.
#include <string>
#include <string_view>

namespace varpulis::net {

/// The headers of a message that was received, as long as the message is there.
class HttpHeaders {
 public:
  explicit HttpHeaders(const void* fields) : fields_(fields) {}
  /// The value, or empty. The case of the name does not matter.
  [[nodiscard]] std::string_view operator[](std::string_view name) const;
  /// Those of all headers with that name, with commas between them.
  [[nodiscard]] std::string all(std::string_view name) const;
  /// All that a proxy passes on, each with its line end: not those about the connection, nor the length and type of the body.
  [[nodiscard]] std::string passed_on() const;

 private:
  const void* fields_;  // boost::beast::http::fields
};

}  // namespace varpulis::net
