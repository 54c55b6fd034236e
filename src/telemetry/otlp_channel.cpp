#include "telemetry/otlp_channel.h"

#include <charconv>

#include "base/display_width.h"
#include "base/time.h"
#include "net/http_client.h"

namespace varpulis::telemetry {
namespace {

constexpr std::chrono::milliseconds collects_for{1'000}, timeout{10'000};
constexpr std::chrono::milliseconds retry_first{500}, retry_last{30'000}, pause_max{300'000};
constexpr std::int64_t tries_for = 5 * ns_per_minute;  // at one message: what is new matters more then
constexpr std::size_t told_bytes_max = 200;

/// These ask for another attempt; all others say that the message is at fault.
bool is_passing(int status) { return status == 429 || status == 502 || status == 503 || status == 504; }

std::chrono::milliseconds wanted_pause(std::string_view retry_after) {
  unsigned seconds = 0;
  std::from_chars(retry_after.data(), retry_after.data() + retry_after.size(), seconds);
  return std::min<std::chrono::milliseconds>(std::chrono::seconds(seconds), pause_max);
}

/// How many records of a message the collector has taken and thrown away: `{"partialSuccess":{"rejectedSpans":"3"}}`.
std::size_t rejected(std::string_view answer) {
  const std::size_t name = answer.find("\"rejected");
  if (name == std::string_view::npos) return 0;
  const std::size_t digits = answer.find_first_of("0123456789", name);
  std::size_t count = 0;
  if (digits != std::string_view::npos) std::from_chars(answer.data() + digits, answer.data() + answer.size(), count);
  return count;
}

}  // namespace

OtlpChannel::OtlpChannel(net::Loop& loop, const OtlpSettings& settings, std::string_view version, Clock& clock,
                         Counts& counts, Options options)
    : clock_(clock),
      counts_(counts),
      options_(std::move(options)),
      address_(settings.collector.server.text()),
      head_(fmt::format(
          "POST {}v1/{} HTTP/1.1\r\nHost: {}\r\nUser-Agent: varpulis/{}\r\nContent-Type: application/json\r\n{}",
          settings.collector.target, options_.kind, settings.collector.host, version, settings.headers.reveal())),
      backoff_(retry_first, retry_last),
      timer_(loop),
      client_(loop, settings.collector.server, timeout, *this) {}

void OtlpChannel::call() {
  if (state_ != State::idle) return;
  state_ = State::collecting;
  timer_.start(collects_for, [this] { go_on(true); });
}

void OtlpChannel::call_at_once() {
  if (state_ == State::idle || state_ == State::collecting) go_on(is_finishing_);
}

void OtlpChannel::finish() {
  is_finishing_ = true;
  if (state_ == State::waiting) send();
  else if (state_ != State::sending) go_on(true);
}

void OtlpChannel::go_on(bool is_due) {
  timer_.stop();
  message_ = options_.next(is_due || is_finishing_);
  if (message_.records > 0) {
    first_attempt_ = clock_.now();
    return send();
  }
  state_ = State::idle;
  if (is_due || is_finishing_) options_.idle();
  else call();
}

void OtlpChannel::send() {
  timer_.stop();
  state_ = State::sending;
  client_.send(fmt::format("{}Content-Length: {}\r\n\r\n{}", head_.reveal(), message_.body.size(), message_.body));
}

void OtlpChannel::answered(const net::HttpResponse& response) {
  if (response.status >= 200 && response.status < 300) {
    const std::size_t lost = std::min(rejected(response.body), message_.records);
    counts_.dropped += lost;
    message_.records -= lost;
    if (lost > 0)
      trouble(
          fmt::format("{} rejected {} records: {}", address_, lost, one_line(response.body.substr(0, told_bytes_max))));
    else if (std::exchange(is_in_trouble_, false))
      options_.tell(fmt::format("export of {} to {} has recovered; {} dropped so far", options_.kind, address_,
                                counts_.dropped.load()));
    return settle(true);
  }
  const std::string cause = fmt::format("{} returned {} {}", address_, response.status, one_line(response.reason));
  if (is_passing(response.status)) return try_again(cause, wanted_pause(response.headers["Retry-After"]));
  refuse(cause);
}

void OtlpChannel::failed(const std::string& cause) {
  if (is_finishing_) return refuse(cause);
  try_again(cause, {});
}

void OtlpChannel::settle(bool has_arrived) {
  (has_arrived ? counts_.sent : counts_.dropped) += message_.records;
  message_ = {};
  backoff_ = net::Backoff(retry_first, retry_last);
  go_on(false);
}

void OtlpChannel::refuse(const std::string& cause) {
  trouble(cause);
  settle(false);
}

void OtlpChannel::try_again(const std::string& cause, std::chrono::milliseconds at_least) {
  trouble(cause);
  if (clock_.now() - first_attempt_ > tries_for) return settle(false);
  state_ = State::waiting;
  timer_.start(std::max(backoff_.next(), at_least), [this] { send(); });
}

void OtlpChannel::trouble(const std::string& cause) {
  if (!std::exchange(is_in_trouble_, true))
    options_.tell(fmt::format("cannot export all {} to the OpenTelemetry collector: {}", options_.kind, cause));
}

}  // namespace varpulis::telemetry
