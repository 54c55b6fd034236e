// A broker that sends anything. In which pieces it comes makes no difference.
#include "mqtt/session.h"

#include <fmt/format.h>

#include "base/assert.h"

namespace {

using namespace varpulis;
using namespace varpulis::mqtt;

struct Told final : ClientEvents {
  std::string text, messages;
  std::uint64_t received_count = 0, published_count = 0;

  void connected(bool session_present) override { text += session_present ? "session\n" : "anew\n"; }
  void disconnected(const std::string& /*cause*/, std::chrono::milliseconds /*retry_in*/) override {}
  void received(std::span<const Message> all) override {
    received_count += all.size();
    for (const Message& message : all)
      messages += fmt::format("{} {} {}{}{}\n", message.topic, message.payload, message.qos, message.retained,
                              message.repeated);
  }
  void published(std::uint64_t number) override { published_count = number; }
  void refused(std::uint64_t number, const std::string& /*payload*/, const std::string& cause) override {
    text += fmt::format("{} {}\n", number, cause);
  }
  void warned(const std::string& what) override { text += what + "\n"; }
};

std::string run(std::string_view bytes, int version, std::size_t piece) {
  Told told;
  Session session(
      {.host = "broker", .client_id = "us", .version = version, .keeps_session = true, .unacknowledged_max = 9},
      {{.filter = "in", .qos = 2}}, told);
  for (const int qos : {0, 1, 2, 2})
    session.publish(make_publication("out", "x", static_cast<std::uint8_t>(qos), false, version));
  session.begin();
  std::string out;
  // A good beginning, so that chance has less to find out.
  const std::string start = version == 4 ? std::string("\x20\2\0\0", 4) : std::string("\x20\3\0\0\0", 5);
  const Result<std::size_t> begun = session.receive(start);
  VARPULIS_ASSERT(begun.ok() && *begun == start.size());
  session.fill(out);
  std::string input;
  for (std::size_t place = 0; place < bytes.size(); place += piece) {
    input += bytes.substr(place, piece);
    const Result<std::size_t> taken = session.receive(input);
    if (!taken) {
      told.text += taken.error().message();
      break;
    }
    VARPULIS_ASSERT(*taken <= input.size());
    input.erase(0, *taken);
  }
  session.acknowledge(told.received_count);
  session.fill(out);
  session.end();
  session.begin();
  return told.text + told.messages + std::to_string(told.published_count) + out;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* bytes, std::size_t size) {
  const std::string_view input(reinterpret_cast<const char*>(bytes), size);
  for (const int version : {4, 5}) {
    const std::string expected = run(input, version, std::max<std::size_t>(size, 1));
    for (const std::size_t piece : {1U, 5U}) VARPULIS_ASSERT(run(input, version, piece) == expected);
  }
  return 0;
}
