#pragma once
// Responses of AWS and of compatible services.
#include <optional>
#include <string>

#include "connect/aws_retry.h"
#include "connect/http_exchange.h"

namespace varpulis::connect {

struct AwsFailure {
  AwsFault fault = AwsFault::none;
  int status = 0;         // 0: the service did not respond
  std::string code = {};  // such as `NoSuchKey`
  std::string cause = {};
};

/// Parses an error response in XML or JSON. `server` is for the message.
[[nodiscard]] AwsFailure parse_aws_error(const HttpExchange::Answer& answer, std::string_view server);

/// The unescaped text of the next element `tag` from offset `at`, which moves past it.
[[nodiscard]] std::optional<std::string> next_element(std::string_view xml, std::string_view tag, std::size_t& at);
/// The same for the first such element; empty if there is none.
[[nodiscard]] std::string first_element(std::string_view xml, std::string_view tag);

}  // namespace varpulis::connect
