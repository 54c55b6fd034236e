#include "mqtt/session.h"

#include <random>
#include <set>

namespace varpulis::mqtt {
namespace {

using namespace std::literals;

/// Payloads are numbers: what is sent in one direction counts from 0.
std::size_t number_of(std::string_view payload) { return std::stoul(std::string(payload)); }

/// Where a number came for the first time: in order if nothing was lost or overtaken.
std::vector<std::size_t> first_arrivals(const std::vector<std::size_t>& arrivals) {
  std::set<std::size_t> seen;
  std::vector<std::size_t> first;
  for (const std::size_t number : arrivals) {
    if (seen.insert(number).second) first.push_back(number);
  }
  return first;
}

std::vector<std::size_t> up_to(std::size_t count) {
  std::vector<std::size_t> all;
  for (std::size_t i = 0; i < count; ++i) all.push_back(i);
  return all;
}

constexpr std::uint8_t qos_of(std::size_t number) { return number % 3 == 0 ? 2 : 1; }

/// A broker with one client, in memory. It keeps to the protocol, and forgets nothing unless `forgets` is set.
class Broker {
 public:
  explicit Broker(int version) : version_(version) {}

  std::string out;                     // on its way to the client
  std::vector<std::size_t> arrived;    // publications
  std::vector<std::size_t> confirmed;  // messages that the client called safe
  bool forgets = false;
  std::size_t connections = 0;

  void send(std::size_t number) {
    messages_.push_back({number, 0, Step::waiting});
    pump();
  }
  [[nodiscard]] bool is_done() const { return messages_.empty() && held_.empty(); }
  void disconnect() {
    out.clear();
    input_.clear();
    is_connected_ = false;
  }
  void take(std::string_view bytes) {
    input_ += bytes;
    std::string_view rest = input_;
    for (auto frame = first_frame(rest); frame.ok() && *frame; frame = first_frame(rest)) {
      take(**frame);
      rest.remove_prefix((*frame)->bytes);
    }
    ASSERT_TRUE(first_frame(rest).ok());
    input_.erase(0, input_.size() - rest.size());
    pump();
  }

 private:
  enum class Step { waiting, sent, released };
  struct Message {
    std::size_t number;
    std::uint16_t id;
    Step step;
  };

  void answer(PacketType type, std::uint16_t id) { write(out, type, Acknowledgement{.id = id}, version_); }
  void publish(const Message& message, bool repeated) {
    write(out,
          Publish{.topic = "in",
                  .payload = std::to_string(message.number),
                  .qos = qos_of(message.number),
                  .repeated = repeated,
                  .id = message.id},
          version_);
  }
  void pump() {
    constexpr std::size_t most = 20;
    for (std::size_t i = 0; is_connected_ && i < std::min(most, messages_.size()); ++i) {
      Message& message = messages_[i];
      if (message.step != Step::waiting) continue;
      message.id = last_id_ = static_cast<std::uint16_t>(last_id_ % 65'535 + 1);
      message.step = Step::sent;
      publish(message, false);
    }
  }
  void take(const Frame& frame) {
    switch (frame.type) {
      case PacketType::connect: return connect();
      case PacketType::subscribe: {
        const Result<Subscribe> packet = read_subscribe(frame, version_);
        ASSERT_TRUE(packet.ok());
        write(out, PacketType::suback, Answers{.id = packet->id, .reasons = "\2"}, version_);
        return;
      }
      case PacketType::publish: {
        const Result<Publish> packet = read_publish(frame, version_);
        ASSERT_TRUE(packet.ok());
        const bool is_new = packet->qos < 2 || held_.insert(packet->id).second;
        if (is_new) arrived.push_back(number_of(packet->payload));
        return answer(packet->qos == 2 ? PacketType::pubrec : PacketType::puback, packet->id);
      }
      case PacketType::pingreq: return write(out, PacketType::pingresp);
      default: break;
    }
    const Result<Acknowledgement> packet = read_acknowledgement(frame, version_);
    ASSERT_TRUE(packet.ok());
    if (frame.type == PacketType::pubrel) {
      held_.erase(packet->id);
      return answer(PacketType::pubcomp, packet->id);
    }
    const auto message = std::ranges::find(messages_, packet->id, &Message::id);
    ASSERT_NE(message, messages_.end());
    if (frame.type != PacketType::pubcomp) confirmed.push_back(message->number);
    if (frame.type == PacketType::pubrec) {
      EXPECT_EQ(message->step, Step::sent);
      message->step = Step::released;
      return answer(PacketType::pubrel, packet->id);
    }
    messages_.erase(message);
  }
  void connect() {
    ++connections;
    is_connected_ = true;
    const bool has_session = connections > 1 && !forgets;
    write(out, Connack{.session_present = has_session}, version_);
    if (!has_session) {
      messages_.clear();
      held_.clear();
    }
    for (const Message& message : messages_) {
      if (message.step == Step::sent) publish(message, true);
      if (message.step == Step::released) answer(PacketType::pubrel, message.id);
    }
  }

  int version_;
  std::string input_;
  bool is_connected_ = false;
  std::deque<Message> messages_;  // to the client, from the oldest that is not done
  std::uint16_t last_id_ = 65'500;
  std::set<std::uint16_t> held_;  // QoS 2 of the client, not released yet
};

/// A session, what it tells, and the way to the broker, which can lose what is on it.
class Client final : public ClientEvents {
 public:
  explicit Client(ClientOptions options, Broker& broker)
      : version(options.version), session(std::move(options), {{.filter = "in", .qos = 2}}, *this), broker_(broker) {
    session.begin();
  }

  const int version;
  Session session;
  std::vector<std::size_t> handed_over;  // by number of the message, from 1
  std::uint64_t given = 0, done = 0, safe = 0;
  std::vector<std::string> told;

  void publish(std::uint8_t qos) {
    session.publish(make_publication("out", std::to_string(given++), qos, false, version));
  }
  void acknowledge(std::uint64_t number) {
    safe = number;
    session.acknowledge(number);
  }
  void write() { session.fill(up_); }
  void move_up(std::size_t bytes) {
    broker_.take(up_.substr(0, bytes));
    up_.erase(0, bytes);
  }
  void move_down(std::size_t bytes) {
    input_ += broker_.out.substr(0, bytes);
    broker_.out.erase(0, bytes);
    const Result<std::size_t> taken = session.receive(input_);
    ASSERT_TRUE(taken.ok()) << taken.error().message();
    input_.erase(0, *taken);
  }
  void reconnect() {
    broker_.disconnect();
    up_.clear();
    input_.clear();
    session.end();
    session.begin();
  }
  /// Until nothing is on its way.
  void settle() {
    do {
      write();
      move_up(up_.size());
      move_down(broker_.out.size());
      write();
    } while (!up_.empty() || !broker_.out.empty());
  }

  void connected(bool session_present) override { told.emplace_back(session_present ? "session" : "anew"); }
  void disconnected(const std::string& /*cause*/, std::chrono::milliseconds /*retry_in*/) override {}
  void received(std::span<const Message> messages) override {
    for (const Message& message : messages) handed_over.push_back(number_of(message.payload));
  }
  void published(std::uint64_t number) override {
    EXPECT_GT(number, done);
    for (; done < number; ++done) {
      const bool has_arrived = std::ranges::find(broker_.arrived, done) != broker_.arrived.end();
      EXPECT_NE(has_arrived, refusals_.contains(done + 1)) << done;
    }
  }
  void refused(std::uint64_t number, const std::string& /*payload*/, const std::string& cause) override {
    told.push_back(fmt::format("refused {}: {}", number, cause));
    refusals_.insert(number);
  }
  void warned(const std::string& what) override { told.push_back(what); }

 private:
  Broker& broker_;
  std::string up_, input_;
  std::set<std::uint64_t> refusals_;
};

ClientOptions options(int version) {
  return {.host = "broker", .client_id = "test", .version = version, .keeps_session = true};
}

/// Messages go both ways while the connection breaks again and again, at any byte.
void break_connections(int version, unsigned seed, bool forgets) {
  constexpr std::size_t messages = 150;
  std::minstd_rand random(seed);
  const auto below = [&random](std::size_t limit) { return random() % limit; };
  Broker broker(version);
  Client client(options(version), broker);
  std::size_t sent = 0;
  client.settle();
  while (client.given < messages || sent < messages) {
    switch (below(8)) {
      case 0:
        if (client.given < messages) client.publish(qos_of(client.given));
        break;
      case 1:
        if (sent < messages) broker.send(sent++);
        break;
      case 2: client.write(); break;
      case 3:
      case 4: client.move_up(below(60)); break;
      case 5: client.move_down(below(60)); break;
      case 6: client.acknowledge(client.safe + below(client.handed_over.size() - client.safe + 1)); break;
      default:
        if (below(8) > 0) break;
        broker.forgets = forgets && below(2) == 0;
        client.reconnect();
    }
    // Nothing is called safe that was not.
    for (const std::size_t number : broker.confirmed) {
      const auto place = std::ranges::find(client.handed_over, number) - client.handed_over.begin();
      ASSERT_LT(place, static_cast<std::ptrdiff_t>(client.safe)) << number;
    }
    broker.confirmed.clear();
  }
  do {
    client.settle();
    client.acknowledge(client.handed_over.size());
    client.settle();
  } while (!broker.is_done());
  EXPECT_GT(broker.connections, 5U);
  EXPECT_EQ(client.done, messages);
  EXPECT_EQ(first_arrivals(broker.arrived), up_to(messages));
  if (forgets) return;
  EXPECT_EQ(first_arrivals(client.handed_over), up_to(messages));
  for (std::size_t i = 0; i < messages; i += 3) {
    EXPECT_EQ(std::ranges::count(broker.arrived, i), 1) << "QoS 2, " << i;
    EXPECT_EQ(std::ranges::count(client.handed_over, i), 1) << "QoS 2, " << i;
  }
}

TEST(Session, LosesNothingWhenConnectionsBreak) {
  for (unsigned seed = 1; seed <= 60 && !HasFailure(); ++seed) {
    SCOPED_TRACE(seed);
    break_connections(seed % 2 == 0 ? 4 : 5, seed, false);
  }
}

TEST(Session, PublicationsArriveThoughTheBrokerForgetsTheSession) {
  for (unsigned seed = 1; seed <= 60 && !HasFailure(); ++seed) {
    SCOPED_TRACE(seed);
    break_connections(seed % 2 == 0 ? 4 : 5, seed, true);
  }
}

TEST(Session, AnEarlierProcessCanHaveLeftSomethingHalfDone) {
  for (const int version : {4, 5}) {
    Broker broker(version);
    {
      Client killed(options(version), broker);
      killed.settle();
      killed.publish(2);
      killed.write();
      killed.move_up(1000);  // the broker waits for PUBREL
    }
    broker.disconnect();
    Client client(options(version), broker);
    client.given = 1;
    client.publish(2);
    client.settle();
    EXPECT_EQ(broker.arrived, up_to(2));
    EXPECT_TRUE(broker.is_done());
  }
}

/// A client whose reads are safe only when the test says so.
class Noting final : public ClientEvents {
 public:
  explicit Noting(std::string_view unreleased)
      : session({.host = "broker", .client_id = "a", .keeps_session = true, .notes_unreleased = true}, {}, *this) {
    session.take_up(unreleased);
    session.begin();
    std::string bytes;
    write(bytes, Connack{.session_present = true}, 4);
    static_cast<void>(hear(bytes));
  }
  /// Gives the types of the packets that it answers with.
  std::vector<PacketType> hear(std::string_view bytes) {
    EXPECT_TRUE(session.receive(bytes).ok());
    std::string out;
    session.fill(out);
    std::vector<PacketType> types;
    for (std::string_view rest = out; !rest.empty(); rest.remove_prefix((*first_frame(rest))->bytes))
      types.push_back((*first_frame(rest))->type);
    return types;
  }

  Session session;
  std::string note;
  std::size_t messages = 0;

 private:
  void connected(bool /*session_present*/) override {}
  void disconnected(const std::string& /*cause*/, std::chrono::milliseconds /*retry_in*/) override {}
  void received(std::span<const Message> more) override { messages += more.size(); }
  void noted(const std::string& unreleased) override { note = unreleased; }
  void published(std::uint64_t /*number*/) override {}
  void refused(std::uint64_t /*number*/, const std::string& /*payload*/, const std::string& /*cause*/) override {}
  void warned(const std::string& /*what*/) override {}
};

std::string message_7(bool repeated) {
  std::string bytes;
  write(bytes, Publish{.topic = "in", .payload = "open", .qos = 2, .repeated = repeated, .id = 7}, 4);
  return bytes;
}

TEST(Session, ALaterClientKnowsWhatComesAgainWithQos2) {
  Noting killed("");
  EXPECT_TRUE(killed.hear(message_7(false)).empty());
  Noting next(killed.note);
  EXPECT_EQ(next.hear(message_7(true)), std::vector{PacketType::pubrec});
  EXPECT_EQ(killed.messages + next.messages, 1);
  // A broker that went back to an older state of its own.
  Noting other(killed.note);
  EXPECT_TRUE(other.hear(message_7(false)).empty());
  EXPECT_EQ(other.messages, 1);
}

TEST(Session, AnIdentifierIsFreeOnlyWhenNoLaterClientTakesItForTheOldMessage) {
  Noting client("7");
  std::string release;
  write(release, PacketType::pubrel, Acknowledgement{.id = 7}, 4);
  client.note = "7";
  EXPECT_TRUE(client.hear(release).empty());
  EXPECT_EQ(client.note, "");
  client.session.acknowledge_reads(1);
  EXPECT_EQ(client.hear({}), std::vector{PacketType::pubcomp});
}

/// What a session says to the answer of a broker.
std::string answer_to(const Connack& connack, ClientOptions options) {
  Broker broker(options.version);
  const int version = options.version;
  Client client(std::move(options), broker);
  std::string bytes;
  write(bytes, connack, version);
  const Result<std::size_t> taken = client.session.receive(bytes);
  return taken.ok() ? "" : taken.error().message();
}

TEST(Session, SaysWhyABrokerRefuses) {
  ClientOptions four = options(4);
  EXPECT_EQ(answer_to({.reason = 1}, four), "broker:1883 does not support MQTT 3.1.1. Hint: change `version` (3 or 5)");
  EXPECT_EQ(answer_to({.reason = 2}, four), "broker:1883 rejected client ID 'test'. Hint: set another `client_id`");
  EXPECT_EQ(answer_to({.reason = 3}, four), "broker:1883 rejected the connection: server unavailable");
  four.username = "ann";
  EXPECT_EQ(
      answer_to({.reason = 5}, four),
      "broker:1883 rejected user 'ann'. Hint: check the user name, the password and the user's permission to connect");
  std::string words;
  add_property(words, PropertyId::reason, "back at noon"sv);
  EXPECT_EQ(answer_to({.reason = 0x88, .properties = Properties(words)}, options(5)),
            "broker:1883 rejected the connection: server unavailable (back at noon)");
}

TEST(Session, SaysWhichSubscriptionIsRefused) {
  for (const int version : {4, 5}) {
    Broker broker(version);
    Client client(options(version), broker);
    std::string bytes;
    write(bytes, Connack{}, version);
    const std::string_view reasons = version >= 5 ? "\x87" : "\x80";
    write(bytes, PacketType::suback, Answers{.id = 60'001, .reasons = reasons}, version);
    const Result<std::size_t> taken = client.session.receive(bytes);
    ASSERT_FALSE(taken.ok());
    EXPECT_EQ(taken.error().message(), version >= 5 ? "broker:1883 rejected the subscription to 'in': not authorized. "
                                                      "Hint: check this user's permission to read the topic"
                                                    : "broker:1883 rejected the subscription to 'in': no reason given. "
                                                      "Hint: check this user's permission to read the topic");
  }
}

TEST(Session, SaysThatSomethingElseAnswers) {
  const auto answer = [](std::string_view bytes) {
    Broker broker(4);
    Client client(options(4), broker);
    const Result<std::size_t> taken = client.session.receive(bytes);
    return taken.ok() ? "" : taken.error().message();
  };
  EXPECT_EQ(answer("HTTP/1.1 400 Bad Request\r\n"),
            "broker:1883 did not send a valid MQTT response. Hint: check the port");
  EXPECT_EQ(answer("\x15\3\3\0\2\2\x46"sv),
            "broker:1883 requires TLS on this port. Hint: set `tls: true`, or use another port");
}

TEST(Session, KeepsToWhatTheBrokerTakes) {
  std::string limits;
  add_property(limits, PropertyId::receive_maximum, 2U);
  add_property(limits, PropertyId::maximum_qos, 1U);
  add_property(limits, PropertyId::retain_available, 0U);
  add_property(limits, PropertyId::maximum_packet_size, 100U);
  add_property(limits, PropertyId::session_expiry, 60U);
  Broker broker(5);
  Client client(options(5), broker);
  std::string bytes;
  write(bytes, Connack{.properties = Properties(limits)}, 5);
  ASSERT_TRUE(client.session.receive(bytes).ok());
  std::string ignored;
  client.session.fill(ignored);
  client.session.publish(make_publication("out", "0", 2, false, 5));
  client.session.publish(make_publication("out", "1", 1, true, 5));
  client.session.publish(make_publication("out", std::string(100, '2'), 1, false, 5));
  for (int i = 3; i < 6; ++i) client.session.publish(make_publication("out", std::to_string(i), 1, false, 5));
  std::string out;
  client.session.fill(out);
  std::string expected;
  write(expected, Publish{.topic = "out", .payload = "3", .qos = 1, .id = 1}, 5);
  write(expected, Publish{.topic = "out", .payload = "4", .qos = 1, .id = 2}, 5);
  EXPECT_EQ(out, expected);
  EXPECT_EQ(client.told,
            (std::vector<std::string>{"broker:1883 retains messages for this client for only 60 s after a disconnect. "
                                      "Hint: raise the broker's session expiry limit to survive longer outages",
                                      "refused 1: the broker does not support QoS 2. Hint: set `qos: 1`",
                                      "refused 2: the broker does not support retained messages. Hint: remove `retain`",
                                      "refused 3: a packet of 110 bytes exceeds the broker's limit of 100. Hint: raise "
                                      "the limit, or emit smaller rows"}));
}

TEST(Session, TakesInNothingBeyondTheLimit) {
  Broker broker(4);
  ClientOptions few = options(4);
  few.unacknowledged_max = 3;
  Client client(few, broker);
  client.settle();
  for (std::size_t i = 0; i < 8; ++i) broker.send(i);
  client.move_down(broker.out.size());
  EXPECT_EQ(client.handed_over, up_to(3));
  EXPECT_FALSE(client.session.takes_input());
  client.acknowledge(2);
  client.move_down(0);
  EXPECT_EQ(client.handed_over, up_to(5));
}

// A broker that was killed may go on from an older state, in which an identifier stands for another message.
TEST(Session, AnIdentifierCanComeBackWithAnotherMessage) {
  for (const bool is_safe : {false, true}) {
    Broker broker(4);
    Client client(options(4), broker);
    client.settle();
    const auto receive = [&client](std::string_view payload, bool repeated) {
      std::string bytes;
      write(bytes, Publish{.topic = "in", .payload = payload, .qos = 2, .repeated = repeated, .id = 7}, 4);
      ASSERT_TRUE(client.session.receive(bytes).ok());
    };
    receive("1", false);
    if (is_safe) client.acknowledge(1);
    client.reconnect();
    client.settle();
    receive("1", true);
    EXPECT_EQ(client.handed_over, (std::vector<std::size_t>{1}));
    receive("2", true);
    EXPECT_EQ(client.handed_over, (std::vector<std::size_t>{1, 2}));
    std::string out;
    client.session.fill(out);
    EXPECT_EQ(out, is_safe ? "\x50\2\0\7"s : "");  // to the repetition of the first
    client.acknowledge(2);
    out.clear();
    client.session.fill(out);
    EXPECT_EQ(out, "\x50\2\0\7"s);
  }
}

TEST(Session, FindsOutThatAConnectionIsDead) {
  Broker broker(4);
  ClientOptions often = options(4);
  often.keep_alive = std::chrono::seconds(3);
  Client client(often, broker);
  client.settle();
  EXPECT_EQ(client.session.tick_interval(), 1s);
  for (int i = 0; i < 10; ++i) {
    ASSERT_TRUE(client.session.tick().ok());
    client.settle();  // the broker answers
  }
  std::string out;
  int ticks = 0;
  Result<void> alive;
  for (; alive.ok() && ticks < 10; ++ticks) {
    alive = client.session.tick();
    client.session.fill(out);
  }
  EXPECT_EQ(ticks, 4);  // the first still saw the last answer
  EXPECT_EQ(out.substr(0, 2), "\xc0\0"s);
  ASSERT_FALSE(alive.ok());
  EXPECT_EQ(alive.error().message(),
            "broker:1883 did not respond to a keep-alive ping for 3 s; the connection is lost");
}

TEST(Session, SuspectsAPublicationThatEndsEveryConnection) {
  Broker broker(4);
  Client client(options(4), broker);
  client.publish(1);
  for (int i = 0; i < 3; ++i) {
    EXPECT_EQ(client.session.suspicion(), "");
    client.reconnect();
    client.write();
    client.move_up(1000);
    client.move_down(4);  // CONNACK
    client.write();
  }
  EXPECT_EQ(client.session.suspicion(),
            "this happens whenever a message of 1 bytes is published to 'out'. Hint: check the broker's size limit "
            "and this user's permission to publish to the topic");
  client.settle();
  EXPECT_EQ(client.session.suspicion(), "");
}

}  // namespace
}  // namespace varpulis::mqtt
