// The input is what a NATS server sends. Frames do not depend on chunks, and any payload survives a round trip.
#include <fmt/format.h>

#include "base/assert.h"
#include "net/nats_protocol.h"

namespace varpulis::net {
namespace {

using Kind = NatsFrame::Kind;

void check_frames(std::string_view rest) {
  for (NatsFrame frame = parse_nats_frame(rest); frame.size > 0; frame = parse_nats_frame(rest)) {
    VARPULIS_ASSERT(frame.size <= rest.size() && frame.text.size() <= nats_line_bytes_max);
    const std::string_view bytes = rest.substr(0, frame.size);
    VARPULIS_ASSERT(bytes.ends_with("\r\n") && parse_nats_frame(bytes) == frame);
    for (std::size_t missing = 1; missing <= bytes.size(); missing += 1 + missing / 16) {
      const Kind kind = parse_nats_frame(bytes.substr(0, bytes.size() - missing)).kind;
      VARPULIS_ASSERT(kind == Kind::partial_line || (kind == Kind::partial_message && frame.kind == Kind::message));
    }
    VARPULIS_ASSERT(frame.message.header("Nats-Sequence").find('\r') == std::string_view::npos);
    if (frame.kind == Kind::info) {
      const NatsInfo info = parse_nats_info(frame.text);
      const unsigned major = info.major_minor.first;
      VARPULIS_ASSERT(major == 0 || info.version.find(std::to_string(major)) != std::string::npos);
    }
    rest.remove_prefix(frame.size);
  }
  if (parse_nats_frame(rest).kind == Kind::invalid)
    VARPULIS_ASSERT(parse_nats_frame(std::string(rest) + "\r\n").kind == Kind::invalid);
}

void check_round_trip(std::string_view payload) {
  const std::size_t cut = payload.size() / 2;
  const std::string bytes = fmt::format("HMSG a.b 7 reply {} {}\r\n{}\r\n", cut, payload.size(), payload);
  const NatsFrame frame = parse_nats_frame(bytes);
  VARPULIS_ASSERT(frame.size == bytes.size() && frame.text == "a.b" && frame.subscription == 7);
  VARPULIS_ASSERT(frame.message.headers == payload.substr(0, cut) && frame.message.body == payload.substr(cut));
}

}  // namespace
}  // namespace varpulis::net

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* bytes, std::size_t size) {
  const std::string_view input(reinterpret_cast<const char*>(bytes), size);
  varpulis::net::check_frames(input);
  varpulis::net::check_round_trip(input);
  return 0;
}
