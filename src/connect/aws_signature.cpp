#include "connect/aws_signature.h"

#include <algorithm>
#include <chrono>

#include <fmt/ranges.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>

#include "base/base64.h"

namespace varpulis::connect {
namespace {

std::string in_digits(std::string_view bytes) {
  std::string digits;
  for (const char byte : bytes) digits += fmt::format("{:02x}", static_cast<unsigned char>(byte));
  return digits;
}

std::string hmac(std::string_view key, std::string_view text) {
  unsigned char result[EVP_MAX_MD_SIZE];
  unsigned size = 0;
  ::HMAC(::EVP_sha256(), key.data(), static_cast<int>(key.size()), reinterpret_cast<const unsigned char*>(text.data()), text.size(), result, &size);
  return {reinterpret_cast<const char*>(result), size};
}

/// RFC 3986: everything but letters, digits and `-._~`.
std::string escaped(std::string_view text, bool keeps_slashes) {
  std::string result;
  for (const char c : text) {
    const bool is_plain = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || std::string_view("-._~").find(c) != std::string_view::npos;
    if (is_plain || (c == '/' && keeps_slashes)) result += c;
    else result += fmt::format("%{:02X}", static_cast<unsigned char>(c));
  }
  return result;
}

/// Sorted, as it is signed.
std::string query_of(const AwsRequest& request) {
  std::vector<std::pair<std::string, std::string>> parts;
  for (const auto& [name, value] : request.query) parts.emplace_back(escaped(name, false), escaped(value, false));
  std::ranges::sort(parts);
  std::string text;
  for (const auto& [name, value] : parts) text += fmt::format("{}{}={}", text.empty() ? "" : "&", name, value);
  return text;
}

std::string signed_headers(const AwsRequest& request) {
  std::vector<std::string_view> names;
  names.reserve(request.headers.size());
  for (const auto& [name, value] : request.headers) names.emplace_back(name);
  std::ranges::sort(names);
  return fmt::format("{}", fmt::join(names, ";"));
}

}  // namespace

std::string AwsRequest::target() const {
  const std::string text = query_of(*this);
  return fmt::format("{}{}{}", escaped(path, true), text.empty() ? "" : "?", text);
}

std::string sha256(std::string_view bytes) {
  unsigned char result[EVP_MAX_MD_SIZE];
  unsigned size = 0;
  ::EVP_Digest(bytes.data(), bytes.size(), result, &size, ::EVP_sha256(), nullptr);
  return in_digits({reinterpret_cast<const char*>(result), size});
}

std::string content_md5(std::string_view body) {
  unsigned char result[EVP_MAX_MD_SIZE];
  unsigned size = 0;
  if (::EVP_Digest(body.data(), body.size(), result, &size, ::EVP_md5(), nullptr) != 1) return {};
  return to_base64({reinterpret_cast<const char*>(result), size});
}

std::string aws_escaped(std::string_view text) { return escaped(text, false); }

EventTime aws_now() {
  return EventTime{
      std::chrono::duration_cast<std::chrono::nanoseconds>(std::chrono::system_clock::now().time_since_epoch())
          .count()};
}

std::string aws_time(EventTime time) {
  const CivilTime civil = civil_time(time);
  return fmt::format("{:04}{:02}{:02}T{:02}{:02}{:02}Z", civil.year, civil.month, civil.day, civil.hour, civil.minute, civil.second);
}

std::string aws_scope(std::string_view time, std::string_view region, std::string_view service) {
  return fmt::format("{}/{}/{}/aws4_request", time.substr(0, 8), region, service);
}

std::string aws_signature(const AwsRequest& request, const AwsCredentials& credentials, std::string_view time,
                          std::string_view region, std::string_view service) {
  std::vector<std::pair<std::string, std::string>> headers = request.headers;
  std::ranges::sort(headers);
  std::string lines;
  for (const auto& [name, value] : headers) lines += fmt::format("{}:{}\n", name, value);
  const std::string canonical = fmt::format("{}\n{}\n{}\n{}\n{}\n{}", request.method, escaped(request.path, true),
                                            query_of(request), lines, signed_headers(request), sha256(request.body));
  const std::string to_sign =
      fmt::format("{}\n{}\n{}\n{}", aws_algorithm, time, aws_scope(time, region, service), sha256(canonical));
  Secret key(fmt::format("AWS4{}", credentials.secret_key.reveal()));
  for (const std::string_view part : {time.substr(0, 8), region, service, std::string_view("aws4_request")})
    key = Secret(hmac(key.reveal(), part));
  return in_digits(hmac(key.reveal(), to_sign));
}

std::string aws_authorization(const AwsRequest& request, const AwsCredentials& credentials, std::string_view region,
                              std::string_view service) {
  std::string_view time;
  for (const auto& [name, value] : request.headers) {
    if (name == "x-amz-date") time = value;
  }
  return fmt::format("{} Credential={}/{}, SignedHeaders={}, Signature={}", aws_algorithm, credentials.access_key,
                     aws_scope(time, region, service), signed_headers(request),
                     aws_signature(request, credentials, time, region, service));
}

}  // namespace varpulis::connect
