#include "net/http_request_reader.h"

#include <boost/beast/http/parser.hpp>

#include "net/http_head.h"

namespace varpulis::net {

constexpr std::uint32_t request_header_max = 16 * 1024;

/// A text with some room behind it, so that handlers can append what their scanners need without a copy.
struct RoomyBody {
  static constexpr std::size_t spare_bytes = 128;
  using value_type = std::string;  // NOLINT(readability-identifier-naming): Beast asks for these names

  class reader {  // NOLINT(readability-identifier-naming)
   public:
    template <typename Header>
    reader(Header& /*header*/, std::string& body) : body_(body) {}
    void init(const boost::optional<std::uint64_t>& length, boost::beast::error_code& failure) {
      if (length && *length > 0) body_.reserve(*length + spare_bytes);
      failure = {};
    }
    std::size_t put(const boost::asio::const_buffer& bytes, boost::beast::error_code& failure) {
      body_.append(static_cast<const char*>(bytes.data()), bytes.size());
      failure = {};
      return bytes.size();
    }
    static void finish(boost::beast::error_code& failure) { failure = {}; }

   private:
    std::string& body_;
  };
};

struct HttpRequestReader::Parser : boost::beast::http::request_parser<RoomyBody> {};

std::string body_limit_text(std::size_t bytes_max) {
  constexpr std::size_t kib = 1024, mib = kib * 1024;
  if (bytes_max >= mib)
    return fmt::format("the request body exceeds the limit of {} MiB. Hint: send less data per request",
                       bytes_max / mib);
  return bytes_max == 0 ? std::string("this endpoint does not accept a request body. Hint: omit the body")
                        : fmt::format(
                              "the request body exceeds the limit of {} bytes. Hint: send less data "
                              "per request",
                              bytes_max);
}

HttpRequestReader::HttpRequestReader(std::size_t body_bytes_max) : body_bytes_max_(body_bytes_max), parser_(std::make_unique<Parser>()) {
  parser_->eager(true);
  parser_->header_limit(request_header_max);
  parser_->body_limit(body_bytes_max);
}

HttpRequestReader::~HttpRequestReader() = default;

std::size_t HttpRequestReader::read(std::string_view bytes, std::optional<HttpAnswer>& refusal) {
  using Wrong = boost::beast::http::error;
  boost::beast::error_code failure;
  const std::size_t used = parser_->put(boost::asio::buffer(bytes.data(), bytes.size()), failure);
  if (!failure || failure == Wrong::need_more) return used;
  if (failure == Wrong::body_limit) refusal = http_refusal(413, body_limit_text(body_bytes_max_));
  else if (failure == Wrong::header_limit)
    refusal = http_refusal(431, fmt::format("the request headers exceed the limit of {} KiB. Hint: send "
                                            "fewer or shorter headers",
                                            request_header_max >> 10U));
  else
    refusal = http_refusal(
        400,
        "malformed HTTP request. Hint: use HTTP/1.1, and check whether the URL should start with http:// or https://");
  return bytes.size();
}

bool HttpRequestReader::has_headers() const { return parser_->is_header_done(); }
bool HttpRequestReader::is_complete() const { return parser_->is_done(); }

HttpRequest HttpRequestReader::request() const {
  const auto& message = parser_->get();
  const auto view = [](boost::beast::string_view text) { return std::string_view(text.data(), text.size()); };
  const std::string_view target = view(message.target());
  const std::size_t end = std::min(target.find('?'), target.size());
  return {.method = view(message.method_string()),
          .path = target.substr(0, end),
          .query = end == target.size() ? std::string_view() : target.substr(end + 1),
          .headers = HttpHeaders(static_cast<const boost::beast::http::fields*>(&message)),
          .body = {}};
}

bool HttpRequestReader::expects_continue() const { return !parser_->get()[boost::beast::http::field::expect].empty(); }

bool HttpRequestReader::may_exceed(std::uint64_t bytes) const {
  const auto left = parser_->content_length_remaining();
  return !left || *left > bytes;
}

bool HttpRequestReader::has_more_than(std::size_t bytes) const {
  const auto announced = parser_->content_length();
  return parser_->get().body().size() > bytes || (announced && *announced > bytes);
}

bool HttpRequestReader::keeps_connection() const { return parser_->keep_alive(); }
bool HttpRequestReader::is_old() const { return parser_->get().version() < 11; }
std::string HttpRequestReader::take_body() { return std::move(parser_->get().body()); }

}  // namespace varpulis::net
