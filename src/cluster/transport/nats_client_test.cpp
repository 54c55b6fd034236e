#include "cluster/transport/nats_client.h"

#include <gtest/gtest.h>

#include "net/listener.h"
#include "net/post_and_wait.h"

namespace varpulis::cluster {
namespace {

/// Greets its first client with PONG instead of INFO, and records what that client sends.
struct EarlyPongServer final : net::Connection::Events {
  void opened() override {}
  std::size_t received(std::string_view bytes) override {
    input += bytes;
    return bytes.size();
  }
  void fill(std::string& out) override { out += std::exchange(greeting, {}); }
  void closed(const std::string& /*cause*/) override { result.set_value(input); }

  std::string greeting = "PONG\r\n", input;
  std::promise<std::string> result;
  std::unique_ptr<net::Connection> connection;
};

TEST(NatsClient, SendsNothingToAServerThatSkipsInfo) {
  net::Loop loop;
  std::unique_ptr<net::Listener> listener = net::Listener::open(loop, {.host = "127.0.0.1", .port = 0}).value();
  EarlyPongServer server;
  std::future<std::string> sent = server.result.get_future();
  std::optional<NatsClient> client;
  net::post_and_wait(loop, [&] {
    listener->start([&](const std::shared_ptr<net::Accepted>& accepted) {
      if (!server.connection) server.connection = std::make_unique<net::Connection>(loop, accepted, server);
    });
    const NatsServer target = NatsServer::of(fmt::format("tls://127.0.0.1:{}", listener->port())).value();
    client.emplace(loop, std::vector{target}, "test");
    client->request("journal", {}, "confidential", [](const Result<NatsClient::Reply>&) { return true; });
  });
  EXPECT_EQ(sent.get(), "");
  net::post_and_wait(loop, [&] {
    client.reset();
    server.connection.reset();
    listener.reset();
  });
}

}  // namespace
}  // namespace varpulis::cluster
