#include <future>

#include <gtest/gtest.h>

#include "net/connection.h"
#include "net/datagrams.h"
#include "net/egress.h"
#include "net/listener.h"

namespace varpulis::net {
namespace {

/// Whether there is a way, or why not.
class Attempt final : Connection::Events {
 public:
  static std::string to(const Address& address) {
    Loop loop;
    Attempt attempt;
    std::future<std::string> result = attempt.result_.get_future();
    loop.post([&, &events = static_cast<Connection::Events&>(attempt)] { attempt.connection_ = std::make_unique<Connection>(loop, address, events); });
    const std::string said = result.get();
    std::promise<void> closed;
    loop.post([&] {
      attempt.connection_.reset();
      closed.set_value();
    });
    closed.get_future().wait();
    return said;
  }

 private:
  void opened() override { result_.set_value("opened"); }
  std::size_t received(std::string_view bytes) override { return bytes.size(); }
  void fill(std::string& /*out*/) override {}
  void closed(const std::string& cause) override { result_.set_value(cause); }

  std::promise<std::string> result_;
  std::unique_ptr<Connection> connection_;
};

std::shared_ptr<const Egress> allowing(const std::vector<std::string>& networks) { return std::make_shared<const Egress>(Egress::allowing(networks).value()); }

TEST(Egress, is_asked_before_a_connection_is_made) {
  Loop loop;
  const std::unique_ptr<Listener> listener = Listener::open(loop, {.host = "127.0.0.1", .port = 0, .tls = {}}).value();
  Address address{.host = "127.0.0.1", .port = listener->port(), .tls = {}};
  EXPECT_EQ(Attempt::to(address), "opened");
  address.egress = allowing({"127.0.0.1"});
  EXPECT_EQ(Attempt::to(address), "opened");
  address.egress = allowing({});
  EXPECT_TRUE(Attempt::to(address).starts_with(
      "127.0.0.1 is a loopback address, and this server does not allow pipelines to connect to it"));
  address.host = "localhost";
  EXPECT_TRUE(Attempt::to(address).starts_with("localhost resolves to ")) << Attempt::to(address);
}

TEST(Egress, is_asked_before_datagrams_leave) {
  Loop loop;
  for (const bool is_allowed : {true, false}) {
    std::promise<std::string> result;
    std::unique_ptr<Datagrams> datagrams;
    loop.post([&] {
      const Address address{.host = "127.0.0.1", .port = 9, .tls = {}, .egress = is_allowed ? allowing({"127.0.0.0/8"}) : allowing({})};
      datagrams = std::make_unique<Datagrams>(loop, address, [&](const std::string& cause) { result.set_value(cause); });
    });
    EXPECT_EQ(result.get_future().get().empty(), is_allowed);
    std::promise<void> closed;
    loop.post([&] {
      datagrams.reset();
      closed.set_value();
    });
    closed.get_future().wait();
  }
}

}  // namespace
}  // namespace varpulis::net
