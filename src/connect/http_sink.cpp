#include "connect/http_sink.h"

#include <atomic>
#include <charconv>
#include <deque>
#include <future>
#include <random>

#include "base/written_time.h"
#include "codec/bad_record.h"
#include "connect/http_settings.h"
#include "connect/loaded_lookup.h"
#include "connect/network.h"
#include "connect/record_queue.h"
#include "connect/row_format.h"
#include "data/fingerprint.h"
#include "data/text.h"
#include "net/backoff.h"
#include "net/http_client.h"
#include "net/timer.h"

namespace varpulis::connect {
namespace {

using catalog::SinkAnswer;

constexpr std::chrono::seconds retry_after_max{3'600};
constexpr int conflict_timeouts = 10;  // how long a receiver may work on an unanswered request, in units of `timeout`

/// Where requests go, and what is the same in all of them.
struct Destination {
  net::Address server;
  std::string head;           // request line and headers, without those that depend on the body
  bool has_own_keys = false;  // the program's headers say how requests are told apart
  std::size_t rows_max = 1;   // in a request
  bool has_lines = false;     // each row ends with a line feed
  bool is_array = false;      // the rows form a JSON array
  std::chrono::milliseconds timeout{};
};

Result<Destination> destination_of(const catalog::ConnectorSettings& settings) {
  VARPULIS_TRY(HttpPeer peer, http_peer(settings));
  Destination to{.server = std::move(peer.server), .head = {}, .timeout = peer.timeout};
  if (const data::Value* const size = settings.find("batch_size"); size != nullptr && size->kind() == data::Kind::integer) {
    if (size->as_integer() < 1)
      return wrong_http_setting(settings, fmt::format("`batch_size` must be at least 1, got {}", size->as_integer()));
    to.rows_max = static_cast<std::size_t>(size->as_integer());
  }
  std::string_view method = text_of(settings, "method");
  if (method.empty()) method = "POST";
  if (method != "POST" && method != "PUT" && method != "PATCH")
    return wrong_http_setting(settings,
                              fmt::format("`method` must be POST, PUT or PATCH for a sink, got `{}`", method));
  const std::string_view type = media_type(settings);
  peer.headers.set_if_missing("Content-Type", type == "application/json" && to.rows_max > 1 ? "application/x-ndjson" : type);
  to.has_lines = to.rows_max > 1 && type != "application/msgpack";
  to.has_own_keys = peer.headers.has("idempotency-key");
  to.head = fmt::format("{} {} HTTP/1.1\r\n{}", method, peer.target, peer.headers.text());
  return to;
}

std::string random_name() {
  std::random_device random;
  return fmt::format("{:08x}{:08x}", random(), random());
}

/// What `Retry-After` asks for: seconds, or a date.
std::chrono::milliseconds wanted_pause(std::string_view retry_after) {
  std::int64_t seconds = 0;
  const auto [end, error] = std::from_chars(retry_after.data(), retry_after.data() + retry_after.size(), seconds);
  if (error != std::errc()) {
    const std::optional<EventTime> date = parse_any_time(retry_after);
    if (!date) return {};
    seconds = date->ns / ns_per_s - std::chrono::system_clock::to_time_t(std::chrono::system_clock::now());
  }
  return std::clamp(std::chrono::seconds(seconds), std::chrono::seconds(0), retry_after_max);
}

/// Sends records in their order, each until the server has answered it.
class Poster final : net::HttpClient::Events {
 public:
  explicit Poster(Destination destination) : to_(std::move(destination)) {
    network().post([this] {
      client_.emplace(network(), to_.server, to_.timeout, static_cast<net::HttpClient::Events&>(*this));
      pause_.emplace(network());
    });
  }
  ~Poster() {
    const auto gone = std::make_shared<std::promise<void>>();
    network().post([this, gone] {
      pause_.reset();
      client_.reset();
      gone->set_value();
    });
    gone->get_future().wait();
  }
  Poster(const Poster&) = delete;
  Poster& operator=(const Poster&) = delete;

  [[nodiscard]] RecordQueue& queue() { return queue_; }
  /// There are new records.
  void call() {
    if (is_called_.exchange(true)) return;
    network().post([this] {
      is_called_ = false;
      attend();
    });
  }

  /// Records are told apart by a name of the run and a number in it, from which a later run goes on.
  [[nodiscard]] std::string place() { return fmt::format("{} {}", run_, before_ + queue_.done()); }
  /// Before there are records.
  void go_on_from(std::string run, std::uint64_t number) {
    run_ = std::move(run);
    before_ = number;
    previous_run_ends_ = std::chrono::steady_clock::now() + to_.timeout;
  }

 private:
  /// Sends the next records, unless some are under way.
  void attend() {
    if (under_way_ > 0) return;
    std::string body;
    under_way_ = queue_.look(0, to_.rows_max, [&](const std::string& record) {
      std::deque<std::string> unescaped;
      if (to_.is_array) body += body.empty() ? '[' : ',';
      body += payload_of(record, unescaped);
      if (to_.has_lines) body += '\n';
    });
    if (under_way_ == 0) return;
    if (to_.is_array) body += ']';
    request_ = to_.head;
    // With what is in it: a program that was changed may have another row under this number.
    if (!to_.has_own_keys) request_ += fmt::format("Idempotency-Key: {}-{}-{}\r\n", run_, before_ + queue_.done() + 1, data::fingerprint(body));
    request_ += fmt::format("Content-Length: {}\r\n\r\n{}", body.size(), body);
    queue_.try_now();
    client_->send(request_);
  }

  void answered(const net::HttpResponse& response) override {
    static constexpr int timed_out = 408, too_many = 429, not_yet = 500, redirects = 300;
    if (response.status < redirects) return settle({});
    std::string cause = fmt::format("{} returned {} {}", to_.server.text(), response.status, response.reason);
    if (const std::string line = codec::excerpt(response.body.substr(0, response.body.find('\n'))); !line.empty()) cause += fmt::format(": {}", line);
    static constexpr int conflict = 409, bad_gateway = 502, gateway_timeout = 504;
    if (client_->was_resent() || response.status == bad_gateway || response.status == gateway_timeout)
      was_unanswered_ = true;
    if (response.status == timed_out || response.status == too_many || response.status >= not_yet ||
        (response.status == conflict && may_be_in_progress())) {
      return try_again(cause, wanted_pause(response.headers["Retry-After"]));
    }
    if (const std::string_view place = response.headers["Location"]; !place.empty())
      cause += fmt::format(". Hint: set `url` to the redirect target, {}", place);
    settle(cause);
  }
  void failed(const std::string& cause) override {
    was_unanswered_ = true;
    try_again(cause, {});
  }

  /// A receiver responds with 409 while it processes an earlier request with the same Idempotency-Key.
  bool may_be_in_progress() {
    const auto time = std::chrono::steady_clock::now();
    if (!was_unanswered_) return time < previous_run_ends_;
    if (!conflict_ends_) conflict_ends_ = time + conflict_timeouts * to_.timeout;
    return time < *conflict_ends_;
  }

  void settle(const std::string& refusal) {
    queue_.settle(std::exchange(under_way_, 0), refusal);
    was_unanswered_ = false;
    conflict_ends_.reset();
    if (std::exchange(has_failed_, false)) backoff_ = net::Backoff(retry_first, retry_last);
    attend();
  }
  void try_again(const std::string& cause, std::chrono::milliseconds at_least) {
    has_failed_ = true;
    const std::chrono::milliseconds wait = std::max(backoff_.next(), at_least);
    queue_.failed(with_retry(cause, wait));
    pause_->start(wait, [this] {
      queue_.try_now();
      client_->send(request_);
    });
  }

  const Destination to_;
  RecordQueue queue_;
  std::string run_ = random_name();
  std::uint64_t before_ = 0;  // records of earlier runs of that name
  std::chrono::steady_clock::time_point previous_run_ends_;  // until then its last request may be in progress
  std::atomic<bool> is_called_ = false;

  // Of the network thread.
  std::size_t under_way_ = 0;  // of the records in front
  std::string request_;        // with them
  bool has_failed_ = false;    // since the last answer that counts
  bool was_unanswered_ = false;  // an attempt of this request
  std::optional<std::chrono::steady_clock::time_point> conflict_ends_;
  net::Backoff backoff_{retry_first, retry_last};
  std::optional<net::Timer> pause_;
  std::optional<net::HttpClient> client_;
};

class HttpSink final : public catalog::Sink {
 public:
  HttpSink(Destination to, RowText text) : poster_(std::move(to)), text_(std::move(text)) {}

  void encode(const data::Rows& rows, std::size_t begin, std::size_t count, std::string& lines) override { text_(rows, begin, count, lines); }
  Result<SinkAnswer> write(const catalog::SinkRecords& records) override {
    const std::size_t taken = poster_.queue().add(records);
    if (taken > 0) poster_.call();
    if (taken < records.count)
      return SinkAnswer{.outcome = SinkAnswer::Outcome::try_again,
                        .taken = taken,
                        .cause = "earlier rows have not been acknowledged yet"};
    return SinkAnswer{.taken = taken};
  }
  Result<std::uint64_t> make_durable() override { return poster_.queue().done(); }
  [[nodiscard]] bool delivers_later() const override { return true; }
  [[nodiscard]] std::string state() const override { return poster_.queue().state(); }
  [[nodiscard]] std::vector<catalog::Refusal> take_refusals() override { return poster_.queue().take_refusals(); }
  [[nodiscard]] catalog::SinkHealth health() const override { return poster_.queue().health(); }

  /// What was sent stays, but sent again it has the same keys.
  [[nodiscard]] Result<std::string> place() override { return poster_.place(); }
  [[nodiscard]] Result<void> go_back(std::string_view place) override {
    std::uint64_t number = 0;
    const std::size_t end = std::min(place.find(' '), place.size());
    const std::string_view digits = place.substr(std::min(end + 1, place.size()));
    if (std::from_chars(digits.data(), digits.data() + digits.size(), number).ec != std::errc()) {
      return Error(
          ErrorCode::invalid_data,
          fmt::format("the checkpoint contains the invalid position `{}` for this connector. Hint: restore the "
                      "previous connector type if you changed it, or start with empty state in another `--state-dir`",
                      place));
    }
    poster_.go_on_from(std::string(place.substr(0, end)), number);
    return {};
  }
  /// The server has answered all of it.
  [[nodiscard]] bool still_has(std::string_view /*place*/) override { return true; }

 private:
  mutable Poster poster_;
  RowText text_;
};

}  // namespace

Result<void> check_http_sink(const catalog::ConnectorSettings& settings) {
  VARPULIS_CHECK(row_writer(settings));
  return {};
}

std::string target_of_http(const catalog::ConnectorSettings& settings) {
  std::string given;
  for (const std::string_view name : {"url", "base_url", "topic", "method"}) data::append_bytes(given, text_of(settings, name));
  if (const data::Value* const size = settings.find("batch_size")) data::append_bytes(given, data::display(*size));
  return fmt::format("{} {}{}", settings.connector, data::fingerprint(given), format_mark(settings));
}

Result<std::unique_ptr<catalog::Sink>> open_http_sink(const catalog::ConnectorSettings& settings, const catalog::SinkHost& host, RowText text) {
  VARPULIS_TRY(Destination to, destination_of(settings));
  to.server.egress = catalog::egress_of(host.permissions);
  return std::unique_ptr<catalog::Sink>(std::make_unique<HttpSink>(std::move(to), std::move(text)));
}

Result<std::unique_ptr<catalog::Sink>> open_http_sink(const catalog::ConnectorSettings& settings, const catalog::SinkHost& host) {
  VARPULIS_TRY(const std::shared_ptr<codec::OutputWriter> writer, row_writer(settings));
  return open_http_sink(settings, host, [writer](const data::Rows& rows, std::size_t begin, std::size_t count, std::string& lines) { writer->write(rows, begin, count, lines); });
}

Result<std::unique_ptr<catalog::Sink>> open_http_array_sink(const catalog::ConnectorSettings& settings,
                                                            const catalog::SinkHost& host, RowText text,
                                                            std::size_t rows_max) {
  VARPULIS_TRY(Destination to, destination_of(settings));
  to.server.egress = catalog::egress_of(host.permissions);
  to.rows_max = rows_max;
  to.is_array = true;
  return std::unique_ptr<catalog::Sink>(std::make_unique<HttpSink>(std::move(to), std::move(text)));
}

}  // namespace varpulis::connect
