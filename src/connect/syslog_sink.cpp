#include "connect/syslog_sink.h"

#include <algorithm>
#include <array>
#include <future>

#include "connect/loaded_lookup.h"
#include "connect/network.h"
#include "connect/note.h"
#include "connect/record_queue.h"
#include "data/text.h"
#include "net/backoff.h"
#include "net/connection.h"
#include "net/datagrams.h"
#include "net/timer.h"
#include "os/host.h"

namespace varpulis::connect {
namespace {

using catalog::SinkAnswer;

constexpr std::size_t at_once_max = 1'000;  // messages that are handed to the system together
constexpr std::size_t datagram_bytes_max = 65'507;  // of UDP over IPv4
/// Syslog has no answers, but a server that cannot read what comes closes the connection at once. So the first messages of a connection count as
/// delivered when it has lasted so long, and as refused when that has failed so often in a row.
constexpr std::chrono::seconds probation{1};
constexpr int probations_max = 3;

struct SyslogSettings {
  net::Address server;
  bool is_udp = true;
  bool has_lengths = false;  // in front of messages
  std::string name;  // of this machine
};

Error wrong(std::string why) { return Error(ErrorCode::invalid_argument, std::move(why)); }

Result<SyslogSettings> syslog_settings(const catalog::ConnectorSettings& settings) {
  SyslogSettings result;
  if (text_of(settings, "host").empty()) return wrong("missing parameter `host`. Hint: set it to the syslog server");
  const std::string_view transport = text_of(settings, "transport");
  if (!transport.empty() && transport != "udp" && transport != "tcp" && transport != "tls")
    return wrong(fmt::format("`transport` must be \"udp\", \"tcp\" or \"tls\", got \"{}\"", transport));
  result.is_udp = transport.empty() || transport == "udp";
  const std::string_view framing = text_of(settings, "framing");
  if (!framing.empty() && framing != "length" && framing != "line")
    return wrong(fmt::format("`framing` must be \"length\" or \"line\", got \"{}\"", framing));
  if (!framing.empty() && result.is_udp)
    return wrong(
        "`framing` does not apply to UDP, where each datagram is one message. Hint: remove it, or "
        "set `transport` to \"tcp\" or \"tls\"");
  result.has_lengths = framing.empty() ? transport == "tls" : framing == "length";  // RFC 5425, 4.3
  result.server = {.host = std::string(text_of(settings, "host")), .port = static_cast<std::uint16_t>(transport == "tls" ? 6514 : 514), .tls = {}};
  if (const data::Value* const port = settings.find("port"); port != nullptr) {
    if (port->kind() != data::Kind::integer || port->as_integer() < 1 || port->as_integer() > 65'535)
      return wrong(fmt::format("`port` must be an integer from 1 to 65535, got {}", data::display(*port)));
    result.server.port = static_cast<std::uint16_t>(port->as_integer());
  }
  if (transport == "tls") result.server.tls = net::Tls{.ca_file = std::string(text_of(settings, "ca_file")), .certificate_file = {}, .key_file = {}};
  result.name = os::host_name();
  if (result.name.empty()) result.name = "-";
  return result;
}

/// By the field `severity`: a name, or a number from 0 (emergency) to 7 (debug). Warning without it.
int severity_of(const data::Rows& rows, std::size_t i) {
  static constexpr std::array<std::pair<std::string_view, int>, 16> names = {{{"emerg", 0}, {"emergency", 0}, {"alert", 1}, {"crit", 2}, {"critical", 2}, {"high", 3}, {"error", 3}, {"err", 3},
                                                                              {"warning", 4}, {"warn", 4}, {"medium", 4}, {"notice", 5}, {"low", 5}, {"info", 6}, {"informational", 6}, {"debug", 7}}};
  constexpr int warning = 4, debug = 7;
  const data::Column* const column = rows.batch->find("severity");
  if (column == nullptr || column->is_missing(rows.row(i))) return warning;
  const data::Value value = column->value(rows.row(i));
  if (value.kind() == data::Kind::integer && value.as_integer() >= 0 && value.as_integer() <= debug) return static_cast<int>(value.as_integer());
  const std::string text = data::display(value);
  const auto known = std::ranges::find(names, text, &std::pair<std::string_view, int>::first);
  return known == names.end() ? warning : known->second;
}

void append_message(std::string& lines, const data::Rows& rows, std::size_t i, std::string_view machine) {
  constexpr int user_level = 1;  // facility
  const Note note = note_of(rows, i);
  // A name in the header has no blanks, and 32 characters at most.
  std::string id = note.subject.substr(0, 32);
  std::ranges::replace_if(id, [](char c) { return c <= 0x20 || c >= 0x7f; }, '_');
  lines += fmt::format("<{}>1 ", user_level * 8 + severity_of(rows, i));
  append_time(lines, EventTime{note.time.ns / 1'000 * 1'000});  // six digits at most
  lines += fmt::format(" {} varpulis - {} - \xEF\xBB\xBF", machine, id.empty() ? "-" : id);
  for (const char c : note.text) lines += c == '\n' || c == '\r' ? ' ' : c;
  lines += '\n';
}

/// Sends what is in the queue.
class SyslogSender : net::Connection::Events {
 public:
  explicit SyslogSender(const SyslogSettings& settings) : settings_(settings) {
    network().post([this] {
      pause_.emplace(network());
      probation_.emplace(network());
      connect();
    });
  }
  virtual ~SyslogSender() {
    const auto gone = std::make_shared<std::promise<void>>();
    network().post([this, gone] {
      pause_.reset();
      probation_.reset();
      connection_.reset();
      datagrams_.reset();
      gone->set_value();
    });
    gone->get_future().wait();
  }
  SyslogSender(const SyslogSender&) = delete;
  SyslogSender& operator=(const SyslogSender&) = delete;

  [[nodiscard]] RecordQueue& queue() { return queue_; }
  void call() {
    network().post([this] {
      if (!is_ready_) return;
      if (settings_.is_udp) send_datagrams();
      else connection_->wake();
    });
  }

 private:
  void connect() {
    queue_.try_now();
    if (!settings_.is_udp) {
      connection_ = std::make_unique<net::Connection>(network(), settings_.server, static_cast<net::Connection::Events&>(*this));
      return;
    }
    datagrams_ = std::make_unique<net::Datagrams>(network(), settings_.server, [this](const std::string& cause) {
      if (!cause.empty()) return fail(cause);
      is_ready_ = true;
      send_datagrams();
    });
  }
  void fail(const std::string& cause) {
    is_ready_ = false;
    under_way_ = 0;
    const std::chrono::milliseconds wait = backoff_.next();
    queue_.failed(with_retry(cause, wait));
    pause_->start(wait, [this] { connect(); });
  }

  void send_datagrams() {
    for (;;) {
      std::string message;
      if (queue_.look(0, 1, [&](const std::string& record) { message = record; }) == 0) return;
      if (message.size() > datagram_bytes_max) {
        queue_.settle(
            1, fmt::format("a message of {} bytes is too large for a UDP datagram. Hint: use `transport: \"tcp\"`",
                           message.size()));
        continue;
      }
      if (const std::string cause = datagrams_->send(message); !cause.empty()) return fail(cause);
      queue_.settle(1);
      backoff_ = net::Backoff(retry_first, retry_last);
    }
  }

  void opened() override {
    is_ready_ = true;
    is_proven_ = false;
    backoff_.succeeded();
    queue_.set_state({});
  }
  std::size_t received(std::string_view bytes) override { return bytes.size(); }
  void fill(std::string& out) override {
    if (under_way_ > 0 && !is_proven_) return;
    if (under_way_ > 0) queue_.settle(std::exchange(under_way_, 0));  // the system has them
    under_way_ = queue_.look(0, at_once_max, [&](const std::string& record) {
      // The length includes the line feed, which servers take off: one that reads lines still keeps the messages apart.
      if (settings_.has_lengths) out += fmt::format("{} ", record.size() + 1);
      out += record;
      out += '\n';
    });
    if (under_way_ == 0 || is_proven_) return;
    probation_->start(probation, [this] {
      is_proven_ = true;
      failed_probations_ = 0;
      connection_->wake();
    });
  }
  void closed(const std::string& cause) override {
    connection_.reset();
    probation_->stop();
    if (is_proven_ || under_way_ == 0) return fail(cause);
    const std::string suspicion = fmt::format(
        "{} immediately after the first messages. Hint: the server may require `framing: \"{}\"` or shorter "
        "messages",
        cause, settings_.has_lengths ? "line" : "length");
    if (++failed_probations_ < probations_max) return fail(suspicion);
    failed_probations_ = 0;
    queue_.settle(under_way_, suspicion);
    backoff_ = net::Backoff(retry_first, retry_last);
    fail(suspicion);
  }

  const SyslogSettings settings_;
  RecordQueue queue_;

  // Of the network thread.
  bool is_ready_ = false;
  bool is_proven_ = false;     // the connection has outlasted its first messages
  int failed_probations_ = 0;  // in a row
  std::size_t under_way_ = 0;  // of the messages in front
  net::Backoff backoff_{retry_first, retry_last};
  std::optional<net::Timer> pause_, probation_;
  std::unique_ptr<net::Connection> connection_;
  std::unique_ptr<net::Datagrams> datagrams_;
};

class SyslogSink final : public catalog::Sink {
 public:
  explicit SyslogSink(const SyslogSettings& settings) : machine_(settings.name), sender_(settings) {}

  void encode(const data::Rows& rows, std::size_t begin, std::size_t count, std::string& lines) override {
    for (std::size_t i = begin; i < begin + count; ++i) append_message(lines, rows, i, machine_);
  }
  Result<SinkAnswer> write(const catalog::SinkRecords& records) override {
    const std::size_t taken = sender_.queue().add(records);
    if (taken > 0) sender_.call();
    if (taken < records.count)
      return SinkAnswer{.outcome = SinkAnswer::Outcome::try_again,
                        .taken = taken,
                        .cause = "earlier messages have not been sent yet"};
    return SinkAnswer{.taken = taken};
  }
  Result<std::uint64_t> make_durable() override { return sender_.queue().done(); }
  [[nodiscard]] bool delivers_later() const override { return true; }
  [[nodiscard]] std::string state() const override { return sender_.queue().state(); }
  [[nodiscard]] std::vector<catalog::Refusal> take_refusals() override { return sender_.queue().take_refusals(); }
  [[nodiscard]] catalog::SinkHealth health() const override { return sender_.queue().health(); }
  /// What was sent stays.
  [[nodiscard]] Result<std::string> place() override { return std::string("sent"); }
  [[nodiscard]] bool still_has(std::string_view /*place*/) override { return true; }

 private:
  std::string machine_;
  mutable SyslogSender sender_;
};

}  // namespace

Result<void> check_syslog(const catalog::ConnectorSettings& settings) {
  VARPULIS_CHECK(syslog_settings(settings));
  return {};
}

std::string target_of_syslog(const catalog::ConnectorSettings& settings) {
  const data::Value* const port = settings.find("port");
  return fmt::format("{} {}:{} {}", settings.connector, text_of(settings, "host"), port == nullptr ? std::string() : data::display(*port), text_of(settings, "transport"));
}

Result<std::unique_ptr<catalog::Sink>> open_syslog_sink(const catalog::ConnectorSettings& settings, const catalog::SinkHost& host) {
  VARPULIS_TRY(SyslogSettings wanted, syslog_settings(settings));
  wanted.server.egress = catalog::egress_of(host.permissions);
  return std::unique_ptr<catalog::Sink>(std::make_unique<SyslogSink>(wanted));
}

}  // namespace varpulis::connect
