#include "connect/aws_service.h"

#include <chrono>

#include "connect/loaded_lookup.h"
#include "connect/own_client.h"
#include "net/http_client.h"

namespace varpulis::connect {
namespace {

constexpr std::int64_t timeout_ms = 30'000;

std::string aws_error_hint(std::string_view code, std::string_view region) {
  if (code == "NoSuchBucket") return "; create the bucket first";
  if (code == "ResourceNotFoundException") return "; create the stream first";
  if (code == "InvalidAccessKeyId" || code == "SignatureDoesNotMatch") return "; check `access_key` and `secret_key`";
  if (code == "AccessDenied") return "; grant these credentials list, read and write access";
  if (code == "RequestTimeTooSkewed") return "; synchronize the clock of this host";
  if (code == "PermanentRedirect" || code == "AuthorizationHeaderMalformed")
    return fmt::format("; check `region`, which is {}", region);
  if (code.starts_with("ExpiredToken"))
    return " Hint: use web identity, or keep current keys in the shared credentials file";
  return {};
}

}  // namespace

Result<AwsCredentialProvider> aws_credentials_of(const catalog::ConnectorSettings& settings,
                                                 const AwsEnvironment& environment, std::string_view region) {
  AwsCredentials given{.access_key = std::string(text_of(settings, "access_key")),
                       .secret_key = Secret(text_of(settings, "secret_key")),
                       .session_token = Secret(text_of(settings, "session_token"))};
  if (std::optional<AwsCredentialProvider> found = AwsCredentialProvider::find(std::move(given), environment, region))
    return std::move(*found);
  return Error(ErrorCode::permission_denied,
               fmt::format("no AWS credentials found. Hint: set `access_key` and `secret_key`{}",
                           environment.is_visible() ? fmt::format(", or {}", aws_credential_sources) : ""));
}

Result<std::unique_ptr<AwsService>> AwsService::open(const catalog::ConnectorSettings& settings, std::string_view service, std::string_view host, std::shared_ptr<const net::Egress> egress) {
  std::unique_ptr<AwsService> result(new AwsService());
  result->service_ = service;
  result->region_ = text_of(settings, "region");
  const AwsEnvironment environment(egress == nullptr);
  if (result->region_.empty()) result->region_ = environment.get({"AWS_REGION", "AWS_DEFAULT_REGION"}, "us-east-1");
  VARPULIS_TRY(result->credentials_, aws_credentials_of(settings, environment, result->region_));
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

AwsFailure AwsService::ask(AwsRequest request, HttpExchange::Answer& answer, const AwsRetry& retry) {
  request.path = path_ + request.path;
  request.headers.emplace_back("host", host_);
  if (service_ == "s3") request.headers.emplace_back("x-amz-content-sha256", sha256(request.body));
  AwsFailure failure;
  retry.run([&] {
    failure = attempt(request, answer, retry);
    return failure.fault;
  });
  return failure;
}

AwsFailure AwsService::attempt(AwsRequest& request, HttpExchange::Answer& answer, const AwsRetry& retry) {
  AwsFailure failure;
  const std::optional<AwsCredentials> credentials = credentials_->get(retry, failure);
  if (!credentials) return failure;
  Result<HttpExchange::Answer> reply = exchange_->ask(signed_text(request, *credentials), retry.is_cancelled);
  if (!reply) return {.fault = AwsFault::transient, .cause = reply.error().message()};
  answer = std::move(*reply);
  // S3 sends the status of CompleteMultipartUpload before it knows the outcome.
  const bool has_late_error =
      service_ == "s3" && request.method == "POST" && answer.body.find("<Error>") != std::string::npos;
  if (answer.is_fine() && !has_late_error) return {};
  failure = parse_aws_error(answer, place_);
  failure.cause += aws_error_hint(failure.code, region_);
  if (failure.fault == AwsFault::credentials && !credentials_->reject(*credentials))
    failure.fault = AwsFault::permanent;
  return failure;
}

std::string AwsService::signed_text(AwsRequest& request, const AwsCredentials& credentials) const {
  const std::size_t common_headers = request.headers.size();
  request.headers.emplace_back("x-amz-date", aws_time(aws_now()));
  if (!credentials.session_token.empty())
    request.headers.emplace_back("x-amz-security-token", credentials.session_token.reveal());
  std::string text = fmt::format("{} {} HTTP/1.1\r\n", request.method, request.target());
  for (const auto& [name, value] : request.headers) text += fmt::format("{}: {}\r\n", name, value);
  text += fmt::format("authorization: {}\r\nuser-agent: varpulis\r\ncontent-length: {}\r\n\r\n",
                      aws_authorization(request, credentials, region_, service_), request.body.size());
  text += request.body;
  request.headers.resize(common_headers);
  return text;
}

}  // namespace varpulis::connect
