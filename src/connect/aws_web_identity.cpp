#include "connect/aws_web_identity.h"

#include "base/mutex.h"
#include "net/http_client.h"
#include "os/text_file.h"

namespace varpulis::connect {
namespace {

constexpr std::chrono::seconds sts_timeout{10};
constexpr std::int64_t role_renewal_margin = 5 * ns_per_minute, role_renewal_interval = 30 * ns_per_s;

struct RoleSession {
  AwsCredentials keys = {};
  std::int64_t renew_at = 0, expires_at = 0;  // ns since 1970
};

class RoleCache {
 public:
  /// Postpones a renewal that is due, so that only this caller attempts it.
  RoleSession claim(std::int64_t time) {
    const MutexLock lock(mutex_);
    RoleSession found = session_;
    if (time >= found.renew_at) session_.renew_at = std::min(time + role_renewal_interval, found.expires_at);
    return found;
  }
  void store(RoleSession session) {
    const MutexLock lock(mutex_);
    session_ = std::move(session);
  }
  void discard(const AwsCredentials& rejected) {
    const MutexLock lock(mutex_);
    if (session_.keys.session_token == rejected.session_token) session_ = {};
  }

 private:
  Mutex mutex_;
  RoleSession session_ VARPULIS_GUARDED_BY(mutex_);
};

RoleCache& role_cache() {
  static auto* const cache = new RoleCache();  // never destroyed: threads of connectors may still run at exit
  return *cache;
}

/// Reads the token each time, since Kubernetes rotates the file.
Result<HttpExchange::Answer> request_role(const AwsWebIdentity& identity, const AwsRetry& retry) {
  VARPULIS_TRY(const net::HttpUrl url, net::HttpUrl::parse(identity.sts_url));
  VARPULIS_TRY(std::string text, os::read_file(identity.token_file));
  text.erase(text.find_last_not_of(" \r\n") + 1);
  const Secret token(std::move(text));
  const Secret form(fmt::format(
      "Action=AssumeRoleWithWebIdentity&Version=2011-06-15&RoleArn={}&RoleSessionName={}&WebIdentityToken={}",
      aws_escaped(identity.role), aws_escaped(identity.session), Secret(aws_escaped(token.reveal())).reveal()));
  return HttpExchange(url.server, sts_timeout)
      .ask(fmt::format("POST {} HTTP/1.1\r\nhost: {}\r\nuser-agent: varpulis\r\n"
                       "content-type: application/x-www-form-urlencoded\r\ncontent-length: {}\r\n\r\n{}",
                       url.target, url.host, form.reveal().size(), form.reveal()),
           retry.is_cancelled);
}

AwsFailure assume_role(const AwsWebIdentity& identity, const AwsRetry& retry, RoleSession& session) {
  Result<HttpExchange::Answer> answer = request_role(identity, retry);
  if (!answer) {
    return {.fault = answer.error().code() == ErrorCode::unavailable ? AwsFault::transient : AwsFault::credentials,
            .cause = answer.error().message()};
  }
  if (!answer->is_fine()) return parse_aws_error(*answer, "STS");
  const Secret xml(std::move(answer->body));
  session.keys = {.access_key = first_element(xml.reveal(), "AccessKeyId"),
                  .secret_key = Secret(first_element(xml.reveal(), "SecretAccessKey")),
                  .session_token = Secret(first_element(xml.reveal(), "SessionToken"))};
  const std::optional<EventTime> expiry = parse_time(first_element(xml.reveal(), "Expiration"));
  if (!expiry || expiry->ns < 0 || !session.keys.is_complete())
    return {.fault = AwsFault::permanent, .cause = "the STS response contains no credentials"};
  session.expires_at = expiry->ns;
  session.renew_at = expiry->ns - std::clamp<std::int64_t>((expiry->ns - aws_now().ns) / 2, 0, role_renewal_margin);
  return {};
}

}  // namespace

std::optional<AwsCredentials> AwsWebIdentity::credentials(const AwsRetry& retry, AwsFailure& failure) const {
  const std::int64_t time = aws_now().ns;
  const RoleSession cached = role_cache().claim(time);
  if (time < cached.renew_at) return cached.keys;
  RoleSession renewed;
  const AwsFailure outcome = assume_role(*this, retry, renewed);
  if (outcome.fault == AwsFault::none) {
    role_cache().store(renewed);
    return renewed.keys;
  }
  if (aws_now().ns < cached.expires_at) return cached.keys;
  failure = {.fault = outcome.fault, .cause = fmt::format("cannot assume role {}: {}", role, outcome.cause)};
  if (outcome.fault != AwsFault::transient)
    failure.cause += ". Hint: check the role's trust policy, AWS_WEB_IDENTITY_TOKEN_FILE and AWS_ENDPOINT_URL_STS";
  return std::nullopt;
}

void AwsWebIdentity::discard(const AwsCredentials& rejected) { role_cache().discard(rejected); }

}  // namespace varpulis::connect
