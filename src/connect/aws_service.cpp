#include "connect/aws_service.h"

#include <chrono>
#include <cstdlib>

#include "codec/bad_record.h"
#include "codec/utf8.h"
#include "connect/loaded_lookup.h"
#include "connect/own_client.h"
#include "net/http_client.h"

namespace varpulis::connect {
namespace {

constexpr std::int64_t timeout_ms = 30'000;

/// A tenant's program may not read the variables of this process.
std::string from_environment(const char* name, bool may_read) {
  const char* const value = may_read ? std::getenv(name) : nullptr;
  return value == nullptr ? std::string() : std::string(value);
}

EventTime now() { return EventTime{std::chrono::duration_cast<std::chrono::nanoseconds>(std::chrono::system_clock::now().time_since_epoch()).count()}; }

std::string without_entities(std::string_view text) {
  static constexpr std::pair<std::string_view, char> known[] = {{"&amp;", '&'}, {"&lt;", '<'}, {"&gt;", '>'}, {"&quot;", '"'}, {"&apos;", '\''}};
  std::string result;
  while (!text.empty()) {
    const auto entity = std::ranges::find_if(known, [text](const auto& each) { return text.starts_with(each.first); });
    if (entity != std::end(known)) {
      result += entity->second;
      text.remove_prefix(entity->first.size());
    } else if (const std::size_t end = text.find(';'); text.starts_with("&#") && end != std::string_view::npos) {
      const bool is_hexadecimal = text.starts_with("&#x");
      const unsigned long code = std::strtoul(std::string(text.substr(is_hexadecimal ? 3 : 2, end)).c_str(), nullptr, is_hexadecimal ? 16 : 10);
      if (code < 0xd800 || (code > 0xdfff && code <= 0x10ffff)) codec::append_utf8(result, static_cast<char32_t>(code));
      text.remove_prefix(end + 1);
    } else {
      result += text.front();
      text.remove_prefix(1);
    }
  }
  return result;
}

}  // namespace

std::optional<std::string> next_element(std::string_view xml, std::string_view tag, std::size_t& at) {
  const std::string open = fmt::format("<{}>", tag), close = fmt::format("</{}>", tag);
  const std::size_t begin = xml.find(open, at);
  if (begin == std::string_view::npos) return std::nullopt;
  const std::size_t end = xml.find(close, begin);
  if (end == std::string_view::npos) return std::nullopt;
  at = end + close.size();
  const std::string_view text = xml.substr(begin + open.size(), end - begin - open.size());
  return text.find('<') == std::string_view::npos ? without_entities(text) : std::string(text);
}

Result<std::unique_ptr<AwsService>> AwsService::open(const catalog::ConnectorSettings& settings, std::string_view service, std::string_view host, std::shared_ptr<const net::Egress> egress) {
  std::unique_ptr<AwsService> result(new AwsService());
  result->service_ = service;
  const bool may_read = egress == nullptr;
  result->region_ = text_of(settings, "region");
  for (const char* const name : {"AWS_REGION", "AWS_DEFAULT_REGION"}) {
    if (result->region_.empty()) result->region_ = from_environment(name, may_read);
  }
  if (result->region_.empty()) result->region_ = "us-east-1";
  result->credentials_ = {.access_key = std::string(text_of(settings, "access_key")), .secret_key = std::string(text_of(settings, "secret_key")), .session_token = std::string(text_of(settings, "session_token"))};
  if (result->credentials_.access_key.empty() && result->credentials_.secret_key.empty()) {
    result->credentials_ = {.access_key = from_environment("AWS_ACCESS_KEY_ID", may_read), .secret_key = from_environment("AWS_SECRET_ACCESS_KEY", may_read), .session_token = from_environment("AWS_SESSION_TOKEN", may_read)};
  }
  if (result->credentials_.access_key.empty() || result->credentials_.secret_key.empty()) {
    return Error(ErrorCode::invalid_argument, may_read ? "there are no credentials: give it `access_key` and `secret_key`, or set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY"
                                                       : "there are no credentials: give it `access_key` and `secret_key`");
  }
  std::string url(text_of(settings, "url"));
  if (url.empty()) {
    url = fmt::format("https://{}", host);
    if (const std::size_t region = url.find("{region}"); region != std::string::npos) url.replace(region, std::string_view("{region}").size(), result->region_);
  }
  VARPULIS_TRY(net::HttpUrl address, net::HttpUrl::parse(url));
  result->host_ = address.host;
  result->path_ = address.target == "/" ? std::string() : address.target;
  while (result->path_.ends_with('/')) result->path_.pop_back();
  if (address.server.tls) address.server.tls->ca_file = text_of(settings, "ca_file");
  address.server.egress = std::move(egress);
  result->place_ = address.server.text();
  result->exchange_ = std::make_unique<HttpExchange>(std::move(address.server), std::chrono::milliseconds(number_of(settings, "timeout", timeout_ms)));
  return result;
}

Result<HttpExchange::Answer> AwsService::ask(AwsRequest request) {
  request.path = path_ + request.path;
  request.headers.emplace_back("host", host_);
  request.headers.emplace_back("x-amz-date", aws_time(now()));
  if (service_ == "s3") request.headers.emplace_back("x-amz-content-sha256", sha256(request.body));
  if (!credentials_.session_token.empty()) request.headers.emplace_back("x-amz-security-token", credentials_.session_token);
  std::string text = fmt::format("{} {} HTTP/1.1\r\n", request.method, request.target());
  for (const auto& [name, value] : request.headers) text += fmt::format("{}: {}\r\n", name, value);
  text += fmt::format("authorization: {}\r\nuser-agent: varpulis\r\ncontent-length: {}\r\n\r\n", aws_authorization(request, credentials_, region_, service_), request.body.size());
  text += request.body;
  return exchange_->ask(std::move(text));
}

std::string AwsService::complaint(const HttpExchange::Answer& answer) const {
  std::size_t at = 0;
  const std::string code = next_element(answer.body, "Code", at).value_or("");
  at = 0;
  const std::string message = next_element(answer.body, "Message", at).value_or(codec::excerpt(std::string_view(answer.body).substr(0, answer.body.find('\n'))));
  std::string text = fmt::format("{} answered {} {}", place_, answer.status, answer.reason);
  if (!message.empty()) text += fmt::format(": {}", message);
  if (code == "NoSuchBucket") text += "; make the bucket first";
  else if (code == "InvalidAccessKeyId" || code == "SignatureDoesNotMatch") text += "; check `access_key` and `secret_key`";
  else if (code == "AccessDenied") text += "; allow these keys to list, read and write there";
  else if (code == "RequestTimeTooSkewed") text += "; set the clock of this machine";
  else if (code == "PermanentRedirect" || code == "AuthorizationHeaderMalformed") text += fmt::format("; check `region`, which is {}", region_);
  return text;
}

}  // namespace varpulis::connect
