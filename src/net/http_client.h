#pragma once
// Requests to a web server, one after the other over one connection.
#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.h"
#include "base/secret.h"
#include "net/address.h"
#include "net/http_message.h"
#include "net/loop.h"

namespace varpulis::net {

/// What stands in an address such as `https://user:word@host:8443/path?query`.
struct HttpUrl {
  Address server;             // with `tls` for https
  std::string host;           // for the header of that name
  std::string target;         // path and query, as requests name them
  std::string user;
  Secret password;

  /// Errors: not http or https, no host, no port.
  [[nodiscard]] static Result<HttpUrl> parse(std::string_view url);
};

struct HttpResponse {
  int status = 0;
  std::string_view reason;
  HttpHeaders headers;
  std::string_view body;  // in answered(): what was kept of it
};

/// Made, used and destroyed on the network thread.
class HttpClient {
 public:
  /// Called on the network thread. Each may call send(), none may destroy the HttpClient.
  class Events {
   public:
    virtual void answered(const HttpResponse& response) = 0;
    /// There is no answer. The cause is a sentence for users. The server may have got the request all the same.
    virtual void failed(const std::string& cause) = 0;
    /// The headers are complete, or more of the body has come. What is taken off it does not come again; by default its beginning is kept.
    virtual void progressed(const HttpResponse& response, std::string& body);

   protected:
    ~Events() = default;
  };

  /// `timeout`: from send() to the end of the answer. `loop` and `events` outlive the client.
  HttpClient(Loop& loop, Address server, std::chrono::milliseconds timeout, Events& events);
  ~HttpClient();
  HttpClient(const HttpClient&) = delete;
  HttpClient& operator=(const HttpClient&) = delete;

  /// Sends a whole request, with headers and body. The one before has been answered, or has failed. Servers close connections that were idle for
  /// a while: a request that meets that is sent a second time at once.
  void send(std::string request);
  /// Whether that happened to the last request, which the server may therefore have received twice.
  [[nodiscard]] bool was_resent() const;
  /// The answer that has begun may take as long as it likes.
  void wait_for_ever();
  /// Ends the request that is under way, as if it had failed. In progressed() nothing may follow it.
  void give_up(const std::string& cause);
  /// Whether to take in what comes.
  void set_reading(bool is_reading);

 private:
  struct Work;
  std::unique_ptr<Work> work_;
};

}  // namespace varpulis::net
