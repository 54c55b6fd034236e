#pragma once
// A request as it comes in, read by the parser of Beast.
#include <cstddef>
#include <memory>
#include <optional>
#include <string_view>

#include "net/http_server.h"

namespace varpulis::net {

/// A sentence for a client that sent more.
[[nodiscard]] std::string body_limit_text(std::size_t bytes_max);

class HttpRequestReader {
 public:
  explicit HttpRequestReader(std::size_t body_bytes_max);
  ~HttpRequestReader();
  HttpRequestReader(const HttpRequestReader&) = delete;
  HttpRequestReader& operator=(const HttpRequestReader&) = delete;

  /// Returns how many of the bytes are done with. The others have to come again, with more. An answer in `refusal`: there is nothing more to read.
  [[nodiscard]] std::size_t read(std::string_view bytes, std::optional<HttpAnswer>& refusal);
  [[nodiscard]] bool has_headers() const;
  [[nodiscard]] bool is_complete() const;

  // With the headers:
  /// Its views, and those of its headers, live as long as the reader. The body is not in it.
  [[nodiscard]] HttpRequest request() const;
  /// Whether the client waits with the body until it is told to go on.
  [[nodiscard]] bool expects_continue() const;
  /// Whether more than `bytes` of the body may still come.
  [[nodiscard]] bool may_exceed(std::uint64_t bytes) const;
  /// Whether the body is larger, by what has come or by what the headers announce.
  [[nodiscard]] bool has_more_than(std::size_t bytes) const;
  [[nodiscard]] bool keeps_connection() const;
  [[nodiscard]] bool is_old() const;  // HTTP/1.0

  [[nodiscard]] std::string take_body();

 private:
  struct Parser;
  std::size_t body_bytes_max_;
  std::unique_ptr<Parser> parser_;
};

}  // namespace varpulis::net
