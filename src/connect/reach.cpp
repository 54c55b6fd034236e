#include "connect/reach.h"

#include <charconv>
#include <condition_variable>

#include "base/mutex.h"
#include "connect/email_settings.h"
#include "connect/loaded_lookup.h"
#include "connect/mqtt_settings.h"
#include "connect/schemas/registry.h"
#include "net/connection.h"
#include "os/process.h"

namespace varpulis::connect {
namespace {

constexpr std::chrono::seconds patience{10};

/// What came of an attempt, from the network thread to the one that waits.
class ReachOutcome {
 public:
  void set(Result<void> result) {
    const MutexLock lock(mutex_);
    if (!result_) result_ = std::move(result);
    changed_.notify_all();
  }
  [[nodiscard]] Result<void> wait() {
    MutexLock lock(mutex_);
    changed_.wait_for(lock, patience, [this]() VARPULIS_REQUIRES(mutex_) { return result_.has_value(); });
    if (!result_)
      return Error(
          ErrorCode::unavailable,
          fmt::format("no response within {} s. Hint: check the address and firewall rules", patience.count()));
    return *result_;
  }

 private:
  Mutex mutex_;
  std::condition_variable changed_;
  std::optional<Result<void>> result_ VARPULIS_GUARDED_BY(mutex_);
};

class MqttAttempt final : public mqtt::ClientEvents {
 public:
  ReachOutcome outcome;

 private:
  void connected(bool /*session_present*/) override { outcome.set({}); }
  void disconnected(const std::string& cause, std::chrono::milliseconds /*retry_in*/) override { outcome.set(Error(ErrorCode::unavailable, cause)); }
  void received(std::span<const mqtt::Message> /*messages*/) override {}
  void published(std::uint64_t /*number*/) override {}
  void refused(std::uint64_t /*number*/, const std::string& /*payload*/, const std::string& /*cause*/) override {}
  void warned(const std::string& /*what*/) override {}
};

/// A connection that is closed as soon as it stands. Lives on the network thread.
class Attempt final : public net::Connection::Events {
 public:
  static Result<void> make(const net::Address& address) {
    const auto attempt = std::make_shared<Attempt>();
    network().post([attempt, address] { attempt->connection_ = std::make_unique<net::Connection>(network(), address, *attempt); });
    Result<void> result = attempt->outcome_.wait();
    network().post([attempt] { attempt->connection_.reset(); });
    return result;
  }

 private:
  void opened() override { outcome_.set({}); }
  std::size_t received(std::string_view bytes) override { return bytes.size(); }
  void fill(std::string& /*out*/) override {}
  void closed(const std::string& cause) override { outcome_.set(Error(ErrorCode::unavailable, cause)); }

  ReachOutcome outcome_;
  std::unique_ptr<net::Connection> connection_;
};

struct Scheme {
  std::string_view name;
  std::uint16_t port;
  bool is_encrypted = false;
};
constexpr Scheme schemes[] = {{"http", 80},       {"https", 443, true}, {"ws", 80},      {"wss", 443, true}, {"redis", 6379},
                              {"postgres", 5432}, {"postgresql", 5432}, {"mysql", 3306}, {"mariadb", 3306}};

Result<net::Address> address_of(std::string_view url) {
  const std::size_t end = url.find("://");
  const auto scheme = std::ranges::find(schemes, url.substr(0, end), &Scheme::name);
  if (end == std::string_view::npos || scheme == std::end(schemes))
    return Error(ErrorCode::invalid_argument,
                 "cannot test the connection: `url` "
                 "has a missing or unsupported scheme. Hint: use the form scheme://host:port");
  url.remove_prefix(end + 3);
  url = url.substr(0, url.find_first_of("/?#"));
  url.remove_prefix(url.rfind('@') == std::string_view::npos ? 0 : url.rfind('@') + 1);
  net::Address address{.host = {}, .port = scheme->port};
  if (scheme->is_encrypted) address.tls.emplace();
  const std::size_t bracket = url.starts_with('[') ? url.find(']') : std::string_view::npos;
  const std::size_t colon = url.find(':', bracket == std::string_view::npos ? 0 : bracket);
  address.host = bracket == std::string_view::npos ? url.substr(0, colon) : url.substr(1, bracket - 1);
  if (colon == std::string_view::npos) return address;
  const std::string_view port = url.substr(colon + 1);
  if (const auto read = std::from_chars(port.data(), port.data() + port.size(), address.port); read.ec != std::errc() || read.ptr != port.data() + port.size()) {
    return Error(ErrorCode::invalid_argument,
                 fmt::format("invalid port `{}`, expected an integer from 1 to 65535", port));
  }
  return address;
}

}  // namespace

Result<std::string> reach_mqtt(const catalog::ConnectorSettings& settings, catalog::ConnectorUse /*use*/) {
  VARPULIS_TRY(mqtt::ClientOptions options, mqtt_options(settings, {}));
  // A program that runs has the connector's own name, and would lose its connection to a second client with it.
  options.client_id = fmt::format("varpulis-test-{}", os::process_id());
  options.connect_limit = patience / 2;
  const std::string address = fmt::format("{}:{}", options.host, options.port);
  const std::string user = options.username.empty() ? std::string() : fmt::format(" as {}", options.username);
  MqttAttempt attempt;
  mqtt::Client client(network(), std::move(options), {}, attempt);
  client.start();
  VARPULIS_CHECK(attempt.outcome.wait());
  return fmt::format("connected to {}{}", address, user);
}

Result<std::string> reach_url(const catalog::ConnectorSettings& settings, catalog::ConnectorUse /*use*/) {
  std::string_view url = text_of(settings, settings.find("url") == nullptr ? "base_url" : "url");
  constexpr std::string_view in_file = "sqlite:";
  if (url.starts_with(in_file)) {
    url.remove_prefix(in_file.size());
    if (url.starts_with("//")) url.remove_prefix(2);
    return reach_to_read(std::string(url));
  }
  if (url.empty() && settings.type == "redis") url = "redis://localhost:6379";
  VARPULIS_TRY(const net::Address address, address_of(url));
  VARPULIS_CHECK(Attempt::make(address));
  return fmt::format("{} accepts connections; credentials are not verified until the first request", address.text());
}

Result<std::string> reach_registry(const catalog::ConnectorSettings& settings) {
  VARPULIS_TRY(const auto registry, SchemaRegistry::open(settings, nullptr));
  const std::string_view topic = text_of(settings, "topic");
  std::string subject(text_of(settings, "schema_subject"));
  if (subject.empty()) subject = fmt::format("{}-value", topic.empty() ? std::string_view(settings.connector) : topic);
  const Result<RegisteredSchema> latest = registry->latest(subject);
  if (!latest && latest.error().code() != ErrorCode::not_found) return latest.error();
  return fmt::format("the schema registry answers, and has {} schema for the subject {}", latest ? "a" : "no", subject);
}

Result<std::string> reach_email(const catalog::ConnectorSettings& settings, catalog::ConnectorUse use) {
  VARPULIS_TRY(const EmailSettings wanted, email_settings(settings));
  const std::string url = fmt::format("http://{}", wanted.server.address.text());
  return reach_url({.connector = settings.connector, .type = settings.type, .parameters = {{"url", data::Value::text(url)}}}, use);
}

}  // namespace varpulis::connect
