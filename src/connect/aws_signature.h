#pragma once
// Requests to Amazon's services and those that are like them: signature version 4.
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/secret.h"
#include "base/time.h"

namespace varpulis::connect {

struct AwsCredentials {
  std::string access_key;  // an identifier, which every request shows
  Secret secret_key;
  Secret session_token;  // empty unless they are temporary

  [[nodiscard]] bool is_complete() const { return !access_key.empty() && !secret_key.empty(); }
};

struct AwsRequest {
  std::string method = "GET";
  std::string path = "/";                                    // plain, as is the query: both are escaped when they are sent
  std::vector<std::pair<std::string, std::string>> query;
  std::vector<std::pair<std::string, std::string>> headers;  // names in small letters
  std::string body;

  /// Path and query, as the first line has them.
  [[nodiscard]] std::string target() const;
};

/// In hexadecimal digits.
[[nodiscard]] std::string sha256(std::string_view bytes);
/// The value of the header `Content-MD5`. Empty if OpenSSL has no MD5, as in FIPS mode.
[[nodiscard]] std::string content_md5(std::string_view body);
/// Percent-encodes a value of a query or a form.
[[nodiscard]] std::string aws_escaped(std::string_view text);
/// The system time, to which signatures and expiry times refer.
[[nodiscard]] EventTime aws_now();
/// `20130524T000000Z`
[[nodiscard]] std::string aws_time(EventTime time);

inline constexpr std::string_view aws_algorithm = "AWS4-HMAC-SHA256";
/// `time` is a result of aws_time().
[[nodiscard]] std::string aws_scope(std::string_view time, std::string_view region, std::string_view service);
/// Signs the query, the body and all headers. In hexadecimal digits.
[[nodiscard]] std::string aws_signature(const AwsRequest& request, const AwsCredentials& credentials,
                                        std::string_view time, std::string_view region, std::string_view service);

/// The value of the header `Authorization`. All headers of the request are signed, among which are `host` and `x-amz-date`.
[[nodiscard]] std::string aws_authorization(const AwsRequest& request, const AwsCredentials& credentials, std::string_view region, std::string_view service);

}  // namespace varpulis::connect
