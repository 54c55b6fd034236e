#include <dlfcn.h>
#include <netdb.h>

#include <future>

#include "net/connection.h"

namespace {

constexpr std::string_view slow_name = "slow.test";
// Never destroyed: a thread may still use them when the program ends.
std::promise<void>& asked = *new std::promise<void>;
std::promise<void>& answered = *new std::promise<void>;

}  // namespace

/// In place of the one of the C library: one name has no answer until the test says so.
extern "C" int getaddrinfo(const char* name, const char* service, const addrinfo* hints, addrinfo** found) {
  const bool is_number_only = hints != nullptr && (hints->ai_flags & AI_NUMERICHOST) != 0;
  if (name != nullptr && name == slow_name && !is_number_only) {
    asked.set_value();
    answered.get_future().wait();
    return EAI_AGAIN;
  }
  static const auto original = reinterpret_cast<decltype(&getaddrinfo)>(::dlsym(RTLD_NEXT, "getaddrinfo"));
  return original(name, service, hints, found);
}

namespace varpulis::net {
namespace {

struct Deaf final : Connection::Events {
  void opened() override {}
  std::size_t received(std::string_view bytes) override { return bytes.size(); }
  void fill(std::string& /*out*/) override {}
  void closed(const std::string& /*cause*/) override {}
};

TEST(Resolver, TheEndDoesNotWaitForTheNameService) {
  Deaf events;
  {
    Loop loop;
    std::unique_ptr<Connection> connection;
    loop.post([&] {
      connection =
          std::make_unique<Connection>(loop, Address{.host = std::string(slow_name), .port = 1, .tls = {}}, events);
    });
    asked.get_future().wait();
    std::promise<void> closed;
    loop.post([&] {
      connection.reset();
      closed.set_value();
    });
    closed.get_future().wait();
  }
  answered.set_value();  // not reached if closing waited for the answer
}

}  // namespace
}  // namespace varpulis::net
