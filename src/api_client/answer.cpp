#include "api_client/client.h"
#include "base/display_width.h"
#include "base/hinted_message.h"
#include "data/members.h"

namespace varpulis::api_client {

bool Client::Answer::is_refusal() const { return status >= 400; }

Error Client::Answer::refusal() const {
  static constexpr int not_found = 404, server_errors = 500;
  const ErrorCode code = status == not_found       ? ErrorCode::not_found
                         : status >= server_errors ? ErrorCode::unavailable
                                                   : ErrorCode::invalid_argument;
  const std::string message = fmt::format("API error ({}): {}", status, one_line(body.find("error")->as_text()));
  const std::string hint = one_line(text_member(body, "hint"));
  return {code, hint.empty() ? message : with_default_hint(message, hint)};
}

Rejection Client::Answer::rejection() const { return {.status = status, .code = text_member(body, "code")}; }

}  // namespace varpulis::api_client
