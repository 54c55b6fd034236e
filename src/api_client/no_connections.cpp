// Replaces client.cpp in a build without VARPULIS_CONNECTIONS, where no Client can be opened.
#include "api_client/client.h"

namespace varpulis::api_client {

struct Client::Work {
  std::string url;
};

// NOLINTNEXTLINE(performance-unnecessary-value-param): the real definition moves it
Result<std::unique_ptr<Client>> Client::open(Endpoint, const std::atomic<bool>&) {
  return Error(
      ErrorCode::unsupported,
      "this executable was built without network support. Hint: create a full build with `./dev build --release`");
}
Client::~Client() = default;
Error Client::stranger(std::string_view) const {
  return {ErrorCode::unsupported,
          "this executable was built without network support. Hint: install a release package, or build with `./dev "
          "build`"};
}
ApiResult<Client::Answer> Client::call(std::string_view, std::string_view, std::string_view) { return stranger(); }
ApiResult<data::Map> Client::ask(std::string_view, std::string_view, std::string_view) { return stranger(); }
ApiResult<Client::Answer> Client::follow(std::string_view, std::chrono::milliseconds,
                                         const std::function<bool(std::string_view)>&) {
  return stranger();
}
bool Client::wait_for_retry() { return false; }
Result<std::unique_ptr<Client>> Client::another() const { return stranger(); }
const std::string& Client::url() const { return work_->url; }

}  // namespace varpulis::api_client
