#pragma once
// Hands messages of one kind to a collector, one after the other.
#include <atomic>
#include <functional>
#include <string>
#include <string_view>

#include "base/clock.h"
#include "net/backoff.h"
#include "net/http_client.h"
#include "net/timer.h"
#include "telemetry/otlp_message.h"
#include "telemetry/otlp_settings.h"

namespace varpulis::telemetry {

/// Made, used and destroyed on the network thread.
class OtlpChannel final : net::HttpClient::Events {
 public:
  struct Counts {
    std::atomic<std::uint64_t> sent = 0, dropped = 0;  // records
  };
  struct Options {
    std::string_view kind;                         // traces, metrics, logs
    std::function<OtlpMessage(bool is_due)> next;  // without records: there is none. Not `is_due`: only one that is worth a request
    std::function<void()> idle;                    // nothing is left; may not destroy the channel
    std::function<void(std::string_view)> tell;    // a sentence about trouble, and about its end
  };
  /// All arguments outlive it.
  OtlpChannel(net::Loop& loop, const OtlpSettings& settings, std::string_view version, Clock& clock, Counts& counts, Options options);

  /// There is something; more may follow soon.
  void call();
  /// There is enough for a request.
  void call_at_once();
  /// Nothing more will follow. A collector that cannot be reached is not waited for.
  void finish();
  [[nodiscard]] bool is_idle() const { return state_ == State::idle; }
  /// Of the message that is under way.
  [[nodiscard]] std::size_t records() const { return message_.records; }

 private:
  enum class State : std::uint8_t { idle, collecting, sending, waiting };

  void go_on(bool is_due);
  void send();
  void settle(bool has_arrived);
  void try_again(const std::string& cause, std::chrono::milliseconds at_least);
  void refuse(const std::string& cause);
  void trouble(const std::string& cause);
  void answered(const net::HttpResponse& response) override;
  void failed(const std::string& cause) override;

  Clock& clock_;
  Counts& counts_;
  Options options_;
  std::string address_;
  Secret head_;  // of all requests, with the credentials
  State state_ = State::idle;
  bool is_finishing_ = false;
  bool is_in_trouble_ = false;  // and has told so
  OtlpMessage message_;
  std::int64_t first_attempt_ = 0;  // at the message
  net::Backoff backoff_;
  net::Timer timer_;
  net::HttpClient client_;
};

}  // namespace varpulis::telemetry
