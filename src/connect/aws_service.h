#pragma once
// Where a service of Amazon's, or one like it, is, and the credentials for it.
#include <memory>
#include <string>

#include "catalog/lookup.h"
#include "connect/aws_signature.h"
#include "connect/http_exchange.h"

namespace varpulis::net {
class Egress;
}

namespace varpulis::connect {

/// The parameters `url`, `region`, `access_key`, `secret_key` and `session_token`. Where keys or region are missing, the variables AWS_ACCESS_KEY_ID,
/// AWS_SECRET_ACCESS_KEY, AWS_SESSION_TOKEN, AWS_REGION and AWS_DEFAULT_REGION count, but not for programs that may not reach every address. The
/// service that gives credentials to machines is never asked.
class AwsService {
 public:
  /// `host` is the one of Amazon's, with {region} in it; `url` takes its place. Errors: no keys, a wrong address.
  [[nodiscard]] static Result<std::unique_ptr<AwsService>> open(const catalog::ConnectorSettings& settings, std::string_view service, std::string_view host, std::shared_ptr<const net::Egress> egress);

  /// Adds what every request needs, and signs it. Errors as in HttpExchange.
  [[nodiscard]] Result<HttpExchange::Answer> ask(AwsRequest request);
  /// What an answer says that is no success: a sentence with the remedy, where it is known.
  [[nodiscard]] std::string complaint(const HttpExchange::Answer& answer) const;
  [[nodiscard]] const std::string& place() const { return place_; }

 private:
  AwsService() = default;

  std::string service_, region_, place_, host_;
  std::string path_;  // of the address, before every path
  AwsCredentials credentials_;
  std::unique_ptr<HttpExchange> exchange_;
};

/// The text between a tag and its end, from `at` on, which moves behind it; without entities. No result: there is none.
[[nodiscard]] std::optional<std::string> next_element(std::string_view xml, std::string_view tag, std::size_t& at);

}  // namespace varpulis::connect
