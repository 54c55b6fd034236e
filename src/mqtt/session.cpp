#include "mqtt/session.h"

#include "base/assert.h"
#include "mqtt/id_ranges.h"
#include "mqtt/reason.h"

namespace varpulis::mqtt {
namespace {

constexpr std::size_t write_bytes_max = 256 * 1024;
// Some brokers take no more filters at once.
constexpr std::size_t filters_per_packet = 8;
constexpr std::uint16_t first_subscribe_id = Publications::ids_max + 1;
// Brokers of version 3.1.1 do not say what they take. Some in the cloud take 100 at a time. What has QoS 2 is kept until it is released, and
// many keep no more than 20.
constexpr std::size_t unconfirmed_max = 100;
constexpr std::size_t unreleased_max = 20;

constexpr std::uint32_t for_ever = 0xffffffff;
constexpr std::size_t identifiers = 65'536;
// Four bytes for each identifier are a quarter of it.
constexpr std::size_t answer_bytes_max = 1024 * 1024;

Error broken(std::string_view server, std::string_view what) {
  return Error(ErrorCode::invalid_data, fmt::format("{} violated the MQTT protocol: {}. Hint: try the other MQTT "
                                                    "`version` (3 or 5), or report the fault to the broker's operator",
                                                    server, what));
}

/// With what the broker says itself, if it does.
std::string words(std::uint8_t reason, const Properties& properties) {
  const std::optional<std::string_view> own = properties.text(PropertyId::reason);
  return own && !own->empty() ? fmt::format("{} ({})", reason_text(reason), *own) : reason_text(reason);
}

}  // namespace

Session::Session(ClientOptions options, std::vector<Subscription> subscriptions, ClientEvents& events)
    : options_(std::move(options)),
      subscriptions_(std::move(subscriptions)),
      events_(events),
      server_(net::Address{options_.host, options_.port, {}}.text()),
      publications_(options_.version) {
  VARPULIS_ASSERT(options_.version == 4 || options_.version == 5);
  VARPULIS_ASSERT(options_.unacknowledged_max >= 1 && options_.unacknowledged_max < identifiers);
  VARPULIS_ASSERT(options_.keep_alive.count() >= 0 && options_.keep_alive.count() < 65'536);
}

void Session::take_up(std::string_view unreleased) {
  for (const std::uint16_t id : ids_of_ranges(unreleased)) held_[id] = {.step = Held::Step::safe};
}

void Session::begin() {
  Connect packet;
  packet.clean_start = !options_.keeps_session;
  packet.keep_alive = static_cast<std::uint16_t>(options_.keep_alive.count());
  packet.client_id = options_.client_id;
  // Version 3.1.1 allows no password without a user name.
  if (!options_.username.empty() || !options_.password.empty()) packet.username = options_.username;
  if (!options_.password.empty()) packet.password = options_.password.reveal();
  if (options_.will)
    packet.will =
        Connect::Will{options_.will->topic, options_.will->payload, options_.will->qos, options_.will->retain, {}};
  std::string properties;
  if (options_.version >= 5) {
    if (options_.keeps_session) add_property(properties, PropertyId::session_expiry, for_ever);
    add_property(properties, PropertyId::receive_maximum, static_cast<std::uint32_t>(options_.unacknowledged_max));
    packet.properties = Properties(properties);
  }
  write(answers_, packet, options_.version);
  keep_alive_ = options_.keep_alive;
}

void Session::end() {
  std::erase_if(unacknowledged_, [](const Received& message) { return message.qos != 2; });
  for (const Received& message : unacknowledged_) held_[message.id].step = Held::Step::handed_over;
  publications_.end();
  answers_.clear();
  completions_.clear();
  is_accepted_ = is_announced_ = is_message_next_ = false;
  subscribing_ = 0;
  has_heard_ = has_written_ = false;
  silent_ticks_ = 0;
  report();
}

Result<std::size_t> Session::receive(std::string_view bytes) {
  has_heard_ = true;
  std::size_t taken = 0;
  std::optional<Error> fault;
  is_message_next_ = false;
  while (!fault && taken < bytes.size()) {
    const auto type = static_cast<PacketType>(static_cast<std::uint8_t>(bytes[taken]) >> 4);
    if (!is_accepted_ && type != PacketType::connack && !(options_.version >= 5 && type == PacketType::disconnect))
      return strange(static_cast<std::uint8_t>(bytes[taken]));
    is_message_next_ = type == PacketType::publish;
    if (!takes_input()) break;
    Result<std::optional<Frame>> frame = first_frame(bytes.substr(taken));
    if (!frame) {
      fault = broken(server_, frame.error().message());
    } else if (!*frame) {
      break;
    } else {
      taken += (*frame)->bytes;
      is_message_next_ = false;
      if (Result<void> done = take(**frame); !done) fault = std::move(done).error();
      if (answers_.size() > answer_bytes_max || completions_.size() > identifiers)
        fault = broken(server_, "the broker keeps sending packets without reading the acknowledgments");
    }
  }
  hand_over();
  report();
  if (fault) return std::move(*fault);
  return taken;
}

void Session::hand_over() {
  const bool notes = std::exchange(is_note_due_, false) && options_.notes_unreleased;
  if (messages_.empty() && !notes) return;
  ++reads_;
  if (notes) {
    std::vector<std::uint16_t> ids;
    ids.reserve(held_.size());
    for (const auto& [id, held] : held_) ids.push_back(id);
    events_.noted(ranges_of_ids(ids));
  }
  events_.received(messages_);
  messages_.clear();
}

void Session::take_release(std::uint16_t id) {
  if (const auto held = held_.find(id); held != held_.end() && held->second.step == Held::Step::safe) held_.erase(held);
  is_note_due_ = true;
  if (options_.notes_unreleased) completions_.push_back({.read = reads_ + 1, .id = id});
  else write(answers_, PacketType::pubcomp, Acknowledgement{.id = id}, options_.version);
}

void Session::acknowledge_reads(std::uint64_t reads) {
  for (; !completions_.empty() && completions_.front().read <= reads; completions_.pop_front())
    write(answers_, PacketType::pubcomp, Acknowledgement{.id = completions_.front().id}, options_.version);
}

Result<void> Session::take(const Frame& frame) {
  const int version = options_.version;
  switch (frame.type) {
    case PacketType::publish: return take_publish(frame);
    case PacketType::puback:
    case PacketType::pubrec:
    case PacketType::pubcomp:
    case PacketType::pubrel: {
      const Result<Acknowledgement> packet = read_acknowledgement(frame, version);
      if (!packet) return broken(server_, packet.error().message());
      if (frame.type == PacketType::pubrel) take_release(packet->id);
      else publications_.take(frame.type, *packet, answers_);
      return {};
    }
    case PacketType::connack: return is_accepted_ ? broken(server_, "duplicate CONNACK") : take_connack(frame);
    case PacketType::suback: return take_suback(frame);
    case PacketType::pingresp: return {};
    case PacketType::disconnect:
      if (version >= 5) {
        const Result<Notice> packet = read_notice(frame, version);
        if (!packet) return broken(server_, packet.error().message());
        return Error(ErrorCode::unavailable,
                     fmt::format("{} closed the connection: {}", server_,
                                 packet->reason == 0 ? "no reason given" : words(packet->reason, packet->properties)));
      }
      [[fallthrough]];
    default: return broken(server_, fmt::format("unexpected {} packet", name(frame.type)));
  }
}

Result<void> Session::take_connack(const Frame& frame) {
  const Result<Connack> packet = read_connack(frame, options_.version);
  if (!packet) return broken(server_, packet.error().message());
  if (packet->reason != 0) return refused(*packet);
  if (packet->session_present && !options_.keeps_session)
    return broken(server_, "the broker resumed a session although a clean session was requested");
  is_accepted_ = true;
  session_present_ = packet->session_present;
  const Properties& properties = packet->properties;
  if (const auto seconds = properties.number(PropertyId::server_keep_alive))
    keep_alive_ = std::chrono::seconds(*seconds);
  if (!session_present_) {
    is_note_due_ = is_note_due_ || !held_.empty();
    held_.clear();
    unacknowledged_.clear();
  }
  if (const auto seconds = properties.number(PropertyId::session_expiry);
      seconds && *seconds != for_ever && options_.keeps_session && !has_subscribed_) {
    events_.warned(
        fmt::format("{} retains messages for this client for only {} s after a disconnect. Hint: raise the broker's "
                    "session expiry limit to "
                    "survive longer outages",
                    server_, *seconds));
  }
  PublicationLimits limits;
  limits.unconfirmed_max =
      options_.version >= 5 ? properties.number(PropertyId::receive_maximum).value_or(65'535) : unconfirmed_max;
  limits.unconfirmed_max = std::clamp<std::size_t>(limits.unconfirmed_max, 1, Publications::ids_max);
  limits.unreleased_max = options_.version >= 5 ? limits.unconfirmed_max : unreleased_max;
  limits.packet_bytes_max =
      properties.number(PropertyId::maximum_packet_size).value_or(std::numeric_limits<std::uint32_t>::max());
  limits.qos_max = static_cast<std::uint8_t>(properties.number(PropertyId::maximum_qos).value_or(2));
  limits.can_retain = properties.number(PropertyId::retain_available).value_or(1) != 0;
  publications_.begin(session_present_, limits);
  // A session from before this client may have other subscriptions.
  if (!session_present_ || !has_subscribed_) subscribe();
  if (subscribing_ == 0) announce();
  return {};
}

/// Something other than the answer to CONNECT.
Error Session::strange(std::uint8_t first_byte) const {
  constexpr std::uint8_t tls_alert = 0x15;
  return Error(ErrorCode::invalid_data,
               first_byte == tls_alert
                   ? fmt::format("{} requires TLS on this port. Hint: set `tls: true`, or use another port", server_)
                   : fmt::format("{} did not send a valid MQTT response. Hint: check the port", server_));
}

Error Session::refused(const Connack& packet) const {
  const std::uint8_t reason = packet.reason < first_failure ? connect_reason(packet.reason) : packet.reason;
  const auto because = [](std::string cause) { return Error(ErrorCode::permission_denied, std::move(cause)); };
  switch (reason) {
    case 0x84:
      return because(fmt::format("{} does not support MQTT {}. Hint: change `version` (3 or 5)", server_,
                                 options_.version >= 5 ? "5" : "3.1.1"));
    case 0x85:
      return because(
          options_.client_id.empty()
              ? fmt::format("{} requires a client ID. Hint: set `client_id`", server_)
              : fmt::format("{} rejected client ID '{}'. Hint: set another `client_id`", server_, options_.client_id));
    case 0x86:
    case 0x87:
      return because(options_.username.empty()
                         ? fmt::format("{} rejected the anonymous connection. Hint: set `username` and `password`, or "
                                       "authorize this client on the broker",
                                       server_)
                         : fmt::format("{} rejected user '{}'. Hint: check the user name, the password and the user's "
                                       "permission to connect",
                                       server_, options_.username));
    default: return because(fmt::format("{} rejected the connection: {}", server_, words(reason, packet.properties)));
  }
}

void Session::subscribe() {
  for (std::size_t first = 0; first < subscriptions_.size(); first += filters_per_packet) {
    Subscribe packet;
    packet.id = static_cast<std::uint16_t>(first_subscribe_id + subscribing_++);
    for (std::size_t i = first; i < std::min(first + filters_per_packet, subscriptions_.size()); ++i) {
      // Version 5: retained messages come only for subscriptions that are new to the session.
      const unsigned options = subscriptions_[i].qos | (options_.version >= 5 && session_present_ ? 0x10U : 0U);
      packet.filters.push_back({subscriptions_[i].filter, static_cast<std::uint8_t>(options)});
    }
    write(answers_, packet, options_.version);
  }
}

Result<void> Session::take_suback(const Frame& frame) {
  const Result<Answers> packet = read_answers(frame, options_.version);
  if (!packet) return broken(server_, packet.error().message());
  const std::size_t first = packet->id < first_subscribe_id
                                ? subscriptions_.size()
                                : std::size_t{filters_per_packet} * (packet->id - first_subscribe_id);
  if (first >= subscriptions_.size() ||
      packet->reasons.size() != std::min(filters_per_packet, subscriptions_.size() - first) || subscribing_ == 0) {
    return broken(server_, "SUBACK does not match a pending SUBSCRIBE");
  }
  for (std::size_t i = 0; i < packet->reasons.size(); ++i) {
    const Subscription& subscription = subscriptions_[first + i];
    const auto reason = static_cast<std::uint8_t>(packet->reasons[i]);
    if (reason >= first_failure) {
      return Error(
          ErrorCode::permission_denied,
          fmt::format("{} rejected the subscription to '{}': {}. Hint: check this user's permission to read the topic",
                      server_, subscription.filter,
                      options_.version >= 5 ? words(reason, packet->properties) : "no reason given"));
    }
    if (reason < subscription.qos) {
      events_.warned(fmt::format(
          "{} granted the subscription to '{}' with QoS {} instead of {}, so messages may be lost. Hint: raise the "
          "broker's maximum QoS",
          server_, subscription.filter, reason, subscription.qos));
    }
  }
  if (--subscribing_ == 0) {
    has_subscribed_ = true;
    announce();
  }
  return {};
}

Result<void> Session::take_publish(const Frame& frame) {
  const Result<Publish> packet = read_publish(frame, options_.version);
  if (!packet) return broken(server_, packet.error().message());
  if (packet->topic.empty()) return broken(server_, "PUBLISH has no topic");
  // A session that was kept sends what it has before it answers the subscriptions.
  announce();
  if (packet->qos == 2 && is_known(*packet)) return {};
  ++received_;
  if (packet->qos > 0) unacknowledged_.push_back({received_, packet->id, packet->qos});
  messages_.push_back({packet->topic, packet->payload, packet->qos, packet->retain, packet->repeated, packet->id});
  return {};
}

bool Session::is_known(const Publish& packet) {
  const std::hash<std::string_view> hash;
  const std::size_t content = hash(packet.topic) * 31 + hash(packet.payload);
  const auto [place, is_new] = held_.try_emplace(packet.id, Held{Held::Step::awaited, content});
  is_note_due_ = is_note_due_ || is_new;
  if (is_new) return false;
  Held& held = place->second;
  // A broker marks what it sends again.
  if (!held.content && packet.repeated) held.content = content;
  if (held.content != content) {
    // The broker went back to an older state of its own, and gave the identifier to another message.
    if (held.step != Held::Step::safe)
      std::erase_if(unacknowledged_, [&](const Received& old) { return old.qos == 2 && old.id == packet.id; });
    held = {Held::Step::awaited, content};
    return false;
  }
  if (held.step == Held::Step::safe) {
    write(answers_, PacketType::pubrec, Acknowledgement{.id = packet.id}, options_.version);
  } else {
    held.step = Held::Step::awaited;
  }
  return true;
}

void Session::acknowledge(std::uint64_t number) {
  VARPULIS_ASSERT(number <= received_);
  if (number <= acknowledged_) return;
  acknowledged_ = number;
  for (; !unacknowledged_.empty() && unacknowledged_.front().number <= number; unacknowledged_.pop_front()) {
    const Received& message = unacknowledged_.front();
    const Acknowledgement packet{.id = message.id};
    if (message.qos == 1) {
      write(answers_, PacketType::puback, packet, options_.version);
      continue;
    }
    Held& held = held_[message.id];
    if (held.step == Held::Step::awaited) write(answers_, PacketType::pubrec, packet, options_.version);
    held.step = Held::Step::safe;
  }
}

void Session::fill(std::string& out) {
  const std::size_t before = out.size();
  out += answers_;
  answers_.clear();
  if (is_accepted_) {
    publications_.fill(out, write_bytes_max);
    if (is_leaving_ && !has_left_ && out.size() == before) {
      has_left_ = true;
      write(out, PacketType::disconnect, Notice{}, options_.version);
    }
  }
  has_written_ = has_written_ || out.size() > before;
  report();
}

void Session::announce() {
  if (is_announced_) return;
  is_announced_ = true;
  events_.connected(session_present_);
}

void Session::report() {
  for (const Publications::Refusal& refusal : publications_.take_refusals())
    events_.refused(refusal.number, refusal.payload, refusal.cause);
  if (publications_.done() == published_) return;
  published_ = publications_.done();
  events_.published(published_);
}

std::chrono::milliseconds Session::tick_interval() const { return std::chrono::milliseconds(keep_alive_) / 3; }

void Session::ping() { write(answers_, PacketType::pingreq); }

Result<void> Session::tick() {
  silent_ticks_ = has_heard_ || !takes_input() ? 0 : silent_ticks_ + 1;
  if (silent_ticks_ == 3) {
    return Error(ErrorCode::unavailable,
                 fmt::format("{} did not respond to a keep-alive ping for {} s; the connection is lost", server_,
                             keep_alive_.count()));
  }
  if (!has_heard_ || !has_written_) ping();
  has_heard_ = has_written_ = false;
  return {};
}

}  // namespace varpulis::mqtt
