// The input is parsed as a shared credentials file and as an error response.
#include "base/assert.h"
#include "connect/aws_profile.h"
#include "connect/aws_response.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* bytes, std::size_t size) {
  namespace connect = varpulis::connect;
  connect::HttpExchange::Answer answer;
  answer.status = 400;
  answer.body.assign(bytes, bytes + size);
  VARPULIS_ASSERT(connect::parse_aws_error(answer, "server").fault != connect::AwsFault::none);
  if (const auto found = connect::parse_aws_profile(answer.body, "default")) {
    // Both become parts of HTTP headers.
    VARPULIS_ASSERT(found->access_key.find_first_of("\r\n") == std::string::npos);
    VARPULIS_ASSERT(found->session_token.reveal().find_first_of("\r\n") == std::string::npos);
  }
  return 0;
}
