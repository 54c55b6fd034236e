#pragma once
// Single requests to providers, each over a connection of its own.
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.h"
#include "base/secret.h"
#include "net/http_client.h"

namespace varpulis::identity {

/// The address of a provider, to which secrets may be sent. Errors: no address, a user name in it, in the clear to another machine.
[[nodiscard]] Result<net::HttpUrl> protected_url(std::string_view url);

struct WebRequest {
  std::string url;
  Secret authorization;             // the header of that name; may be empty
  std::optional<std::string> form;  // sent by POST
};

/// Made, used and destroyed on the network thread.
class WebRequests {
 public:
  static constexpr std::size_t under_way_max = 200;
  static constexpr std::size_t answer_bytes_max = 1024 * 1024;
  static constexpr std::chrono::seconds timeout{10};

  /// The body of an answer, and its status, which may tell of an error.
  struct Answer {
    int status = 0;
    std::string body;
  };
  using Done = std::function<void(Result<Answer>)>;

  /// `ca_file`: the authorities to trust; empty: the system's. `loop` outlives it.
  WebRequests(net::Loop& loop, std::string ca_file);
  ~WebRequests();  // ends them; no callback runs after it
  WebRequests(const WebRequests&) = delete;
  WebRequests& operator=(const WebRequests&) = delete;

  /// Calls `done` later, never from here. Redirects are not followed: what we ask is meant for this address.
  void send(const WebRequest& request, Done done);

 private:
  struct Request;
  struct State;
  std::shared_ptr<State> state_;
};

}  // namespace varpulis::identity
