#include "mqtt/packet.h"

#include "base/assert.h"
#include "base/code_point.h"

namespace varpulis::mqtt {
namespace {

constexpr std::size_t text_bytes_max = 65'535;

enum class Kind : std::uint8_t { unknown, byte, two, four, variable, text, binary, pair };

constexpr std::uint32_t in(PacketType type) { return 1U << static_cast<unsigned>(type); }
constexpr std::uint32_t in_will = 1U;  // the will is part of CONNECT, with properties of its own

struct PropertyRule {
  Kind kind = Kind::unknown;
  std::uint32_t packets = 0;  // where it may stand
  bool can_repeat = false;
};

constexpr std::size_t property_ids = 0x2b;

/// Table 2-4 of MQTT 5.
constexpr std::array<PropertyRule, property_ids> property_rules = [] {
  using enum PacketType;
  constexpr std::uint32_t message = in(publish) | in_will;
  constexpr std::uint32_t start = in(connect) | in(connack);
  constexpr std::uint32_t answers = in(connack) | in(puback) | in(pubrec) | in(pubrel) | in(pubcomp) | in(suback) |
                                    in(unsuback) | in(disconnect) | in(auth);
  std::array<PropertyRule, property_ids> rules{};
  const auto rule = [&rules](PropertyId id, Kind kind, std::uint32_t packets, bool can_repeat = false) {
    rules[static_cast<std::size_t>(id)] = {kind, packets, can_repeat};
  };
  rule(PropertyId::payload_format, Kind::byte, message);
  rule(PropertyId::message_expiry, Kind::four, message);
  rule(PropertyId::content_type, Kind::text, message);
  rule(PropertyId::response_topic, Kind::text, message);
  rule(PropertyId::correlation_data, Kind::binary, message);
  rule(PropertyId::subscription_identifier, Kind::variable, in(publish) | in(subscribe), true);
  rule(PropertyId::session_expiry, Kind::four, start | in(disconnect));
  rule(PropertyId::assigned_client_id, Kind::text, in(connack));
  rule(PropertyId::server_keep_alive, Kind::two, in(connack));
  rule(PropertyId::authentication_method, Kind::text, start | in(auth));
  rule(PropertyId::authentication_data, Kind::binary, start | in(auth));
  rule(PropertyId::request_problem_information, Kind::byte, in(connect));
  rule(PropertyId::will_delay, Kind::four, in_will);
  rule(PropertyId::request_response_information, Kind::byte, in(connect));
  rule(PropertyId::response_information, Kind::text, in(connack));
  rule(PropertyId::server_reference, Kind::text, in(connack) | in(disconnect));
  rule(PropertyId::reason, Kind::text, answers);
  rule(PropertyId::receive_maximum, Kind::two, start);
  rule(PropertyId::topic_alias_maximum, Kind::two, start);
  rule(PropertyId::topic_alias, Kind::two, in(publish));
  rule(PropertyId::maximum_qos, Kind::byte, in(connack));
  rule(PropertyId::retain_available, Kind::byte, in(connack));
  rule(PropertyId::user_property, Kind::pair, answers | message | in(connect) | in(subscribe) | in(unsubscribe), true);
  rule(PropertyId::maximum_packet_size, Kind::four, start);
  rule(PropertyId::wildcard_subscriptions_available, Kind::byte, in(connack));
  rule(PropertyId::subscription_identifiers_available, Kind::byte, in(connack));
  rule(PropertyId::shared_subscriptions_available, Kind::byte, in(connack));
  return rules;
}();

/// Takes a packet apart. The first fault stays; what is read after it is empty.
class Reader {
 public:
  explicit Reader(std::string_view bytes) : rest_(bytes) {}

  std::string_view take(std::size_t count) {
    if (fault_ == nullptr && count > rest_.size()) refuse("is truncated");
    if (fault_ != nullptr) return {};
    const std::string_view taken = rest_.substr(0, count);
    rest_.remove_prefix(count);
    return taken;
  }
  std::uint32_t number(std::size_t bytes) {
    std::uint32_t value = 0;
    for (const char byte : take(bytes)) value = value << 8 | static_cast<std::uint8_t>(byte);
    return value;
  }
  std::uint8_t byte() { return static_cast<std::uint8_t>(number(1)); }
  std::uint16_t two() { return static_cast<std::uint16_t>(number(2)); }
  std::uint32_t variable() {
    std::uint32_t value = 0;
    for (int shift = 0; shift < 28; shift += 7) {
      const std::uint8_t next = byte();
      value |= static_cast<std::uint32_t>(next & 0x7f) << shift;
      if ((next & 0x80) == 0) return value;
    }
    refuse("has a variable-length integer longer than four bytes");
    return 0;
  }
  std::string_view binary() { return take(two()); }
  std::string_view text() {
    const std::string_view value = binary();
    if (!is_text(value)) refuse("has a string that is not valid UTF-8");
    return value;
  }
  /// Of packets and subscriptions; zero is none.
  std::uint16_t id() {
    const std::uint16_t value = two();
    if (value == 0) refuse("has the invalid packet identifier 0");
    return value;
  }

  /// The value of a property, whose own bytes are returned.
  std::string_view value(Kind kind) {
    const std::string_view before = rest_;
    switch (kind) {
      case Kind::unknown: refuse("has an unknown property"); break;
      case Kind::byte: take(1); break;
      case Kind::two: take(2); break;
      case Kind::four: take(4); break;
      case Kind::variable: variable(); break;
      case Kind::text: text(); break;
      case Kind::binary: binary(); break;
      case Kind::pair: text(), text(); break;
    }
    return before.substr(0, before.size() - rest_.size());
  }
  /// With their length in front, as they may stand in the packets of the mask.
  Properties properties(std::uint32_t packet) {
    const std::string_view bytes = take(variable());
    Reader all(bytes);
    std::uint64_t seen = 0;
    while (!all.is_at_end()) {
      const std::uint8_t id = all.byte();
      const PropertyRule rule = id < property_ids ? property_rules[id] : PropertyRule{};
      if (rule.kind != Kind::unknown && (rule.packets & packet) == 0)
        all.refuse("has a property that is not allowed in this packet type");
      if (rule.kind != Kind::unknown && !rule.can_repeat && (seen >> id & 1U) != 0)
        all.refuse("has a duplicate property");
      seen |= rule.kind == Kind::unknown ? 0 : std::uint64_t{1} << id;
      all.value(rule.kind);
    }
    if (all.fault_ != nullptr) refuse(all.fault_);
    return Properties(bytes);
  }

  void refuse(const char* fault) {
    if (fault_ == nullptr) fault_ = fault;
    rest_ = {};
  }
  [[nodiscard]] bool is_at_end() const { return rest_.empty(); }
  [[nodiscard]] std::string_view rest() const { return rest_; }

  /// The packet, if nothing was wrong and nothing is left.
  template <typename Packet>
  Result<Packet> end(PacketType type, Packet packet) {
    if (!rest_.empty()) refuse("has unexpected trailing bytes");
    if (fault_ != nullptr) return Error(ErrorCode::invalid_data, fmt::format("{} {}", name(type), fault_));
    return packet;
  }

 private:
  std::string_view rest_;
  const char* fault_ = nullptr;
};

void put_two(std::string& out, std::size_t value) {
  out += static_cast<char>(value >> 8 & 0xff);
  out += static_cast<char>(value & 0xff);
}

void put_variable(std::string& out, std::size_t value) {
  VARPULIS_ASSERT(value <= body_bytes_max);
  for (; value > 0x7f; value >>= 7) out += static_cast<char>((value & 0x7f) | 0x80);
  out += static_cast<char>(value);
}

void put_text(std::string& out, std::string_view text) {
  VARPULIS_ASSERT(text.size() <= text_bytes_max);
  put_two(out, text.size());
  out += text;
}

void put_properties(std::string& out, const Properties& properties, int version) {
  if (version < 5) return;
  put_variable(out, properties.bytes().size());
  out += properties.bytes();
}

/// The length goes in front once the body is known.
void put_packet(std::string& out, PacketType type, std::uint8_t flags, std::string_view body) {
  out += static_cast<char>(static_cast<unsigned>(type) << 4 | flags);
  put_variable(out, body.size());
  out += body;
}

std::uint8_t required_flags(PacketType type) {
  return type == PacketType::pubrel || type == PacketType::subscribe || type == PacketType::unsubscribe ? 2 : 0;
}

constexpr std::string_view protocol = "MQTT";

}  // namespace

std::string_view name(PacketType type) {
  static constexpr std::array<std::string_view, 16> names = {
      "",          "CONNECT", "CONNACK",     "PUBLISH",  "PUBACK",  "PUBREC",   "PUBREL",     "PUBCOMP",
      "SUBSCRIBE", "SUBACK",  "UNSUBSCRIBE", "UNSUBACK", "PINGREQ", "PINGRESP", "DISCONNECT", "AUTH"};
  return names[static_cast<std::size_t>(type)];
}

bool is_text(std::string_view text) {
  while (!text.empty()) {
    if (text.size() >= 8) {
      constexpr std::uint64_t ones = 0x0101010101010101;
      std::uint64_t word = 0;
      std::memcpy(&word, text.data(), 8);
      if (((word | (word - ones)) & ones << 7) == 0) {  // ASCII, and no zero
        text.remove_prefix(8);
        continue;
      }
    }
    const auto [value, bytes] = first_code_point(text);
    const bool is_broken = value == 0xfffd && bytes == 1;
    const bool is_surrogate = value >= 0xd800 && value < 0xe000;
    const bool is_too_long = (bytes == 3 && value < 0x800) || (bytes == 4 && value < 0x1'0000);
    if (value == 0 || value > 0x10'ffff || is_broken || is_surrogate || is_too_long) return false;
    text.remove_prefix(bytes);
  }
  return true;
}

Result<std::optional<Frame>> first_frame(std::string_view bytes) {
  if (bytes.size() < 2) return std::optional<Frame>();
  const auto first = static_cast<std::uint8_t>(bytes[0]);
  const auto type = static_cast<PacketType>(first >> 4);
  const std::uint8_t flags = first & 0x0f;
  if (first >> 4 == 0) return Error(ErrorCode::invalid_data, "invalid packet type 0");
  if (type != PacketType::publish && flags != required_flags(type))
    return Error(ErrorCode::invalid_data, fmt::format("{} has invalid flags {}", name(type), flags));
  std::size_t length = 0;
  std::size_t header = 1;
  for (int shift = 0;; shift += 7) {
    if (shift == 28)
      return Error(ErrorCode::invalid_data, fmt::format("{} has a length field longer than four bytes", name(type)));
    if (header == bytes.size()) return std::optional<Frame>();
    const auto next = static_cast<std::uint8_t>(bytes[header++]);
    length |= static_cast<std::size_t>(next & 0x7f) << shift;
    if ((next & 0x80) == 0) break;
  }
  if (bytes.size() - header < length) return std::optional<Frame>();
  return std::optional(Frame{type, flags, bytes.substr(header, length), header + length});
}

std::optional<std::uint32_t> Properties::number(PropertyId id) const {
  Reader reader(bytes_);
  while (!reader.is_at_end()) {
    const std::uint8_t next = reader.byte();
    const Kind kind = property_rules[next].kind;
    if (next == static_cast<std::uint8_t>(id)) {
      return kind == Kind::variable ? reader.variable()
                                    : reader.number(kind == Kind::byte  ? 1
                                                    : kind == Kind::two ? 2
                                                                        : 4);
    }
    reader.value(kind);
  }
  return std::nullopt;
}

std::optional<std::string_view> Properties::text(PropertyId id) const {
  Reader reader(bytes_);
  while (!reader.is_at_end()) {
    const std::uint8_t next = reader.byte();
    if (next == static_cast<std::uint8_t>(id)) return reader.binary();
    reader.value(property_rules[next].kind);
  }
  return std::nullopt;
}

void add_property(std::string& properties, PropertyId id, std::uint32_t value) {
  properties += static_cast<char>(id);
  switch (property_rules[static_cast<std::size_t>(id)].kind) {
    case Kind::four: put_two(properties, value >> 16); [[fallthrough]];
    case Kind::two: put_two(properties, value & 0xffff); break;
    case Kind::variable: put_variable(properties, value); break;
    default: properties += static_cast<char>(value);
  }
}

void add_property(std::string& properties, PropertyId id, std::string_view value) {
  properties += static_cast<char>(id);
  put_text(properties, value);
}

Result<int> read_version(const Frame& connect) {
  Reader reader(connect.body);
  const std::string_view name = reader.text();
  const int version = reader.byte();
  if (name != protocol || version < 4 || version > 5)
    return Error(ErrorCode::unsupported, "CONNECT requests an unsupported version; expected 3.1.1 or 5");
  return version;
}

Result<Connect> read_connect(const Frame& frame, int version) {
  Reader reader(frame.body);
  reader.take(2 + protocol.size() + 1);
  const std::uint8_t flags = reader.byte();
  Connect packet;
  packet.clean_start = (flags & 0x02) != 0;
  const bool has_will = (flags & 0x04) != 0;
  const auto will_qos = static_cast<std::uint8_t>(flags >> 3 & 3);
  if ((flags & 0x01) != 0 || will_qos == 3 || (!has_will && (flags & 0x38) != 0)) reader.refuse("has invalid flags");
  packet.keep_alive = reader.two();
  if (version >= 5) packet.properties = reader.properties(in(PacketType::connect));
  packet.client_id = reader.text();
  if (has_will) {
    Connect::Will will;
    if (version >= 5) will.properties = reader.properties(in_will);
    will.topic = reader.text();
    will.payload = reader.binary();
    will.qos = will_qos;
    will.retain = (flags & 0x20) != 0;
    packet.will = will;
  }
  if ((flags & 0x80) != 0) packet.username = reader.text();
  if ((flags & 0x40) != 0) packet.password = reader.binary();
  return reader.end(frame.type, packet);
}

Result<Connack> read_connack(const Frame& frame, int version) {
  Reader reader(frame.body);
  Connack packet;
  const std::uint8_t flags = reader.byte();
  if (flags > 1) reader.refuse("has invalid flags");
  packet.session_present = flags == 1;
  packet.reason = reader.byte();
  // A broker that knows version 4 only refuses version 5 in the form of version 4.
  if (version >= 5 && !(reader.is_at_end() && packet.reason != 0))
    packet.properties = reader.properties(in(PacketType::connack));
  return reader.end(frame.type, packet);
}

Result<Publish> read_publish(const Frame& frame, int version) {
  Reader reader(frame.body);
  Publish packet;
  packet.retain = (frame.flags & 1) != 0;
  packet.qos = frame.flags >> 1 & 3;
  packet.repeated = (frame.flags & 8) != 0;
  if (packet.qos == 3) reader.refuse("has the invalid QoS 3");
  packet.topic = reader.text();
  if (packet.topic.find_first_of("+#") != std::string_view::npos) reader.refuse("has a topic with a wildcard");
  if (packet.qos > 0) packet.id = reader.id();
  if (version >= 5) packet.properties = reader.properties(in(PacketType::publish));
  packet.payload = reader.take(reader.rest().size());
  return reader.end(frame.type, packet);
}

Result<Acknowledgement> read_acknowledgement(const Frame& frame, int version) {
  Reader reader(frame.body);
  Acknowledgement packet;
  packet.id = reader.id();
  if (version >= 5 && !reader.is_at_end()) packet.reason = reader.byte();
  if (version >= 5 && !reader.is_at_end()) packet.properties = reader.properties(in(frame.type));
  return reader.end(frame.type, packet);
}

Result<Subscribe> read_subscribe(const Frame& frame, int version) {
  Reader reader(frame.body);
  Subscribe packet;
  packet.id = reader.id();
  if (version >= 5) packet.properties = reader.properties(in(frame.type));
  do {
    const std::string_view filter = reader.text();
    const std::uint8_t options = reader.byte();
    if ((options & 3) == 3 || options >= (version >= 5 ? 0x30 : 4)) reader.refuse("has invalid subscription options");
    packet.filters.push_back({filter, options});
  } while (!reader.is_at_end());
  return reader.end(frame.type, std::move(packet));
}

Result<Unsubscribe> read_unsubscribe(const Frame& frame, int version) {
  Reader reader(frame.body);
  Unsubscribe packet;
  packet.id = reader.id();
  if (version >= 5) packet.properties = reader.properties(in(frame.type));
  do { packet.filters.push_back(reader.text()); } while (!reader.is_at_end());
  return reader.end(frame.type, std::move(packet));
}

Result<Answers> read_answers(const Frame& frame, int version) {
  Reader reader(frame.body);
  Answers packet;
  packet.id = reader.id();
  if (version >= 5) packet.properties = reader.properties(in(frame.type));
  packet.reasons = reader.take(reader.rest().size());
  if (packet.reasons.empty() != (version < 5 && frame.type == PacketType::unsuback))
    reader.refuse("does not have one reason code per filter");
  return reader.end(frame.type, packet);
}

Result<Notice> read_notice(const Frame& frame, int version) {
  Reader reader(frame.body);
  Notice packet;
  if (version >= 5 && !reader.is_at_end()) packet.reason = reader.byte();
  if (version >= 5 && !reader.is_at_end()) packet.properties = reader.properties(in(frame.type));
  return reader.end(frame.type, packet);
}

std::size_t header_bytes(std::size_t body_bytes) {
  std::size_t bytes = 2;
  for (; body_bytes > 0x7f; body_bytes >>= 7) ++bytes;
  return bytes;
}

void write(std::string& out, const Connect& packet, int version) {
  std::string body;
  put_text(body, protocol);
  body += static_cast<char>(version);
  unsigned flags = packet.clean_start ? 0x02 : 0;
  if (packet.will) flags |= 0x04U | static_cast<unsigned>(packet.will->qos) << 3 | (packet.will->retain ? 0x20U : 0U);
  if (packet.username) flags |= 0x80;
  if (packet.password) flags |= 0x40;
  body += static_cast<char>(flags);
  put_two(body, packet.keep_alive);
  put_properties(body, packet.properties, version);
  put_text(body, packet.client_id);
  if (packet.will) {
    put_properties(body, packet.will->properties, version);
    put_text(body, packet.will->topic);
    put_text(body, packet.will->payload);
  }
  if (packet.username) put_text(body, *packet.username);
  if (packet.password) put_text(body, *packet.password);
  put_packet(out, PacketType::connect, 0, body);
}

void write(std::string& out, const Connack& packet, int version) {
  std::string body;
  body += packet.session_present ? '\1' : '\0';
  body += static_cast<char>(packet.reason);
  put_properties(body, packet.properties, version);
  put_packet(out, PacketType::connack, 0, body);
}

void write(std::string& out, const Publish& packet, int version) {
  const std::size_t properties = packet.properties.bytes().size();
  const std::size_t body = 2 + packet.topic.size() + (packet.qos > 0 ? 2 : 0) +
                           (version >= 5 ? header_bytes(properties) - 1 + properties : 0) + packet.payload.size();
  out.reserve(out.size() + header_bytes(body) + body);
  out += static_cast<char>(static_cast<unsigned>(PacketType::publish) << 4 | (packet.repeated ? 8U : 0U) |
                           static_cast<unsigned>(packet.qos) << 1 | (packet.retain ? 1U : 0U));
  put_variable(out, body);
  put_text(out, packet.topic);
  if (packet.qos > 0) put_two(out, packet.id);
  put_properties(out, packet.properties, version);
  out += packet.payload;
}

void write(std::string& out, PacketType type, const Acknowledgement& packet, int version) {
  const char first = static_cast<char>(static_cast<unsigned>(type) << 4 | required_flags(type));
  if (version < 5 || (packet.reason == 0 && packet.properties.bytes().empty())) {  // by far the most
    const std::array<char, 4> bytes = {first, 2, static_cast<char>(packet.id >> 8),
                                       static_cast<char>(packet.id & 0xff)};
    out.append(bytes.data(), bytes.size());
    return;
  }
  std::string body;
  put_two(body, packet.id);
  body += static_cast<char>(packet.reason);
  put_properties(body, packet.properties, version);
  put_packet(out, type, required_flags(type), body);
}

void write(std::string& out, const Subscribe& packet, int version) {
  std::string body;
  put_two(body, packet.id);
  put_properties(body, packet.properties, version);
  for (const Subscribe::Filter& filter : packet.filters) {
    put_text(body, filter.filter);
    body += static_cast<char>(filter.options);
  }
  put_packet(out, PacketType::subscribe, required_flags(PacketType::subscribe), body);
}

void write(std::string& out, const Unsubscribe& packet, int version) {
  std::string body;
  put_two(body, packet.id);
  put_properties(body, packet.properties, version);
  for (const std::string_view filter : packet.filters) put_text(body, filter);
  put_packet(out, PacketType::unsubscribe, required_flags(PacketType::unsubscribe), body);
}

void write(std::string& out, PacketType type, const Answers& packet, int version) {
  std::string body;
  put_two(body, packet.id);
  put_properties(body, packet.properties, version);
  body += packet.reasons;
  put_packet(out, type, 0, body);
}

void write(std::string& out, PacketType type, const Notice& packet, int version) {
  std::string body;
  if (version >= 5 && (packet.reason != 0 || !packet.properties.bytes().empty())) {
    body += static_cast<char>(packet.reason);
    put_properties(body, packet.properties, version);
  }
  put_packet(out, type, 0, body);
}

void write(std::string& out, PacketType type) { put_packet(out, type, 0, {}); }

}  // namespace varpulis::mqtt
