// Connectors of programs that may not do everything: each type of the catalog.
#include <gtest/gtest.h>

#include <future>
#include <set>
#include <thread>

#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include "connect/register.h"
#include "formats/register.h"
#include "net/egress.h"

namespace varpulis::connect {
namespace {

using catalog::ConnectorDescriptor;
using catalog::ConnectorParameter;
using catalog::ParameterKind;

const catalog::Catalog& all() {
  static const catalog::Catalog& catalog = *[] {
    auto* const made = new catalog::Catalog;
    formats::register_formats(*made);
    register_connectors(*made);
    return made;
  }();
  return catalog;
}

/// How addresses of this machine are written for the types that can connect.
constexpr std::pair<std::string_view, std::string_view> addresses[] = {{"elasticsearch.url", "http://127.0.0.1:{}/"},
                                                                       {"email.host", "127.0.0.1"},
                                                                       {"http.base_url", "http://127.0.0.1:{}/"},
                                                                       {"http.url", "http://127.0.0.1:{}/"},
                                                                       {"kinesis.url", "http://127.0.0.1:{}/"},
                                                                       {"alertmanager.url", "http://127.0.0.1:{}/"},
                                                                       {"mqtt.host", "127.0.0.1"},
                                                                       {"s3.url", "http://127.0.0.1:{}/"},
                                                                       {"mqtt.url", "mqtt://127.0.0.1:{}"},
                                                                       {"slack.webhook_url", "http://127.0.0.1:{}/"},
                                                                       {"syslog.host", "127.0.0.1"},
                                                                       {"websocket.url", "ws://127.0.0.1:{}/"}};
/// The names of parameters with an address. tests/integration/connectors/unopened_connectors_test.py tries those of every type.
constexpr std::array<std::string_view, 9> address_names = {"base_url",
                                                           "bind",
                                                           "brokers",
                                                           "host",
                                                           "servers",
                                                           "url",
                                                           "webhook_url",
                                                           "schema_registry",
                                                           "sasl_oauthbearer_token_endpoint_url"};
/// Texts that many types share, and that name neither a file nor an address.
constexpr std::string_view common_texts[] = {"columns", "decimal",    "encoding",   "format",      "password",
                                             "profile", "records",    "time_field", "time_format", "time_zone",
                                             "topic",   "type_field", "username",   "order"};

TEST(Permissions, every_text_is_known_to_name_a_file_or_an_address_or_neither) {
  for (const ConnectorDescriptor* const type : all().connectors()) {
    for (const ConnectorParameter& parameter : type->parameters) {
      if (parameter.kind != ParameterKind::text && parameter.kind != ParameterKind::names) continue;
      const bool needs_permission =
          parameter.with_files != nullptr || std::ranges::count(address_names, parameter.name) > 0;
      const bool is_plain = std::ranges::count(common_texts, parameter.name) > 0 ||
                            std::ranges::count(type->plain_texts, parameter.name) > 0;
      EXPECT_NE(needs_permission, is_plain)
          << type->name << "." << parameter.name << ": declare it with names_file(), or list it in `plain_texts`";
    }
  }
}

/// A socket that listens on this machine.
class Listener {
 public:
  Listener() {
    address_.sin_family = AF_INET;
    address_.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    socklen_t size = sizeof address_;
    EXPECT_EQ(::bind(socket_, reinterpret_cast<sockaddr*>(&address_), size), 0);
    EXPECT_EQ(::listen(socket_, 16), 0);
    ::getsockname(socket_, reinterpret_cast<sockaddr*>(&address_), &size);
  }
  ~Listener() { ::close(socket_); }
  Listener(const Listener&) = delete;
  Listener& operator=(const Listener&) = delete;
  [[nodiscard]] int port() const { return ntohs(address_.sin_port); }
  [[nodiscard]] bool was_called() const {
    const int caller = ::accept4(socket_, nullptr, nullptr, SOCK_NONBLOCK);
    if (caller >= 0) ::close(caller);
    return caller >= 0;
  }

 private:
  int socket_ = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
  sockaddr_in address_{};
};

catalog::PermissionsPtr none() { return std::make_shared<const catalog::Permissions>(catalog::Permissions{.egress = std::make_shared<const net::Egress>(net::Egress::allowing({}).value())}); }

class Port final : public catalog::SourcePort {
  std::promise<std::string> said_;  // before the future that is made of it
  std::atomic<bool> has_said_ = false;

 public:
  bool take(std::span<const catalog::SourceMessage> /*messages*/, const catalog::SourcePlace& /*place*/) override { return true; }
  void end(std::optional<Error> cause) override { say(cause ? cause->message() : "ended"); }
  void tell(std::string_view text) override { say(std::string(text)); }
  std::future<std::string> first = said_.get_future();

 private:
  void say(std::string text) {
    if (!has_said_.exchange(true)) said_.set_value(std::move(text));
  }
};

class Types : public ::testing::Test {
 protected:
  /// With the address in that parameter, and whatever else the type needs.
  [[nodiscard]] catalog::ConnectorSettings settings(std::string_view type, std::string_view parameter, std::string_view address) const {
    catalog::ConnectorSettings made{.connector = "C", .type = std::string(type), .parameters = {{std::string(parameter), data::Value::text(fmt::format(fmt::runtime(address), listener_.port()))}}};
    if (parameter == "host") made.parameters.emplace_back("port", data::Value::integer(listener_.port()));
    if (type == "email") made.parameters.insert(made.parameters.end(), {{"from", data::Value::text("a@example.com")}, {"to", data::Value::text("b@example.com")}});
    if (type == "s3" || type == "kinesis") {
      for (const std::string_view name : {"bucket", "stream", "access_key", "secret_key"}) made.parameters.emplace_back(name, data::Value::text("events"));
    }
    if (type == "syslog") made.parameters.emplace_back("transport", data::Value::text("tcp"));
    return made;
  }
  Listener listener_;
};

TEST_F(Types, send_no_rows_to_addresses_that_are_not_allowed) {
  for (const auto& [name, address] : addresses) {
    SCOPED_TRACE(name);
    const std::string_view type = name.substr(0, name.find('.')), parameter = name.substr(name.find('.') + 1);
    const catalog::SinkSupport* const sinks = all().connector(type)->sinks;
    ASSERT_NE(sinks, nullptr);
    const Result<std::unique_ptr<catalog::Sink>> sink = sinks->open(settings(type, parameter, address), {.show = nullptr, .tell = nullptr, .identity = "1", .permissions = none()});
    ASSERT_TRUE(sink.ok()) << sink.error().message();
    // As the type itself would write it: of some with topic and key in front.
    static const std::map<std::string_view, std::string_view> records = {
        {"email", "2026-03-02T09:00:00Z\ta\tb\n"}, {"elasticsearch", "a\x1f\x1f{}\n"}, {"kinesis", "a\x1f\x1f{}\n"}, {"mqtt", "a\x1f\x1f{}\n"}, {"s3", "a\x1f\x1f{}\n"}};
    const auto own = records.find(type);
    const std::string_view record = own == records.end() ? std::string_view("{}\n") : own->second;
    ASSERT_TRUE((*sink)->write({.lines = record, .count = 1}).ok());
    (*sink)->hurry();
    for (int i = 0; i < 1'000 && (*sink)->state().find("does not allow pipelines to connect") == std::string::npos; ++i)
      std::this_thread::sleep_for(std::chrono::milliseconds(10));
    EXPECT_NE((*sink)->state().find("does not allow pipelines to connect"), std::string::npos) << (*sink)->state();
  }
  EXPECT_FALSE(listener_.was_called());
}

TEST_F(Types, take_no_events_from_addresses_that_are_not_allowed) {
  for (const auto& [name, address] : addresses) {
    SCOPED_TRACE(name);
    const std::string_view type = name.substr(0, name.find('.')), parameter = name.substr(name.find('.') + 1);
    const catalog::SourceSupport* const sources = all().connector(type)->sources;
    if (sources == nullptr || type == "syslog") continue;  // events of syslog come to a port of ours
    Port port;
    const Result<std::unique_ptr<catalog::Source>> source = sources->open({settings(type, parameter, address)}, {.identity = "1", .permissions = none()});
    ASSERT_TRUE(source.ok()) << source.error().message();
    ASSERT_TRUE((*source)->start({}, port).ok());
    ASSERT_EQ(port.first.wait_for(std::chrono::seconds(20)), std::future_status::ready);
    const std::string said = port.first.get();
    EXPECT_NE(said.find("does not allow pipelines to connect"), std::string::npos) << said;
  }
  EXPECT_FALSE(listener_.was_called());
}

TEST(Permissions, ports_are_opened_only_with_one) {
  for (const std::string type : {"http", "syslog"}) {
    const catalog::SourceSupport& sources = *all().connector(type)->sources;
    const catalog::ConnectorSettings hook{.connector = "Hook", .type = type, .parameters = {{"port", data::Value::integer(0)}}};
    const auto refused = sources.open({hook}, {.identity = "1", .permissions = none()});
    ASSERT_FALSE(refused.ok());
    EXPECT_NE(refused.error().message().find("--allow-listen"), std::string::npos) << refused.error().message();
    const auto listens = std::make_shared<const catalog::Permissions>(catalog::Permissions{.egress = none()->egress, .may_listen = true});
    EXPECT_TRUE(sources.open({hook}, {.identity = "1", .permissions = listens}).ok());
  }
}

}  // namespace
}  // namespace varpulis::connect
