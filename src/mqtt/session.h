#pragma once
// The protocol as a client speaks it: bytes in, bytes and events out. No socket, no clock, no thread.
#include <chrono>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "mqtt/client.h"
#include "mqtt/publications.h"

namespace varpulis::mqtt {

/// Lives as long as the Client, over all its connections.
class Session {
 public:
  /// `events` outlives the Session. It never hears disconnected(): that is for the connection's owner.
  Session(ClientOptions options, std::vector<Subscription> subscriptions, ClientEvents& events);

  /// Before the first connection; as in Client::start().
  void take_up(std::string_view unreleased);
  /// A connection stands: CONNECT is the first thing to be written.
  void begin();
  /// The connection is lost.
  void end();

  /// How many of the bytes are done with; the others have to come again. After an error, a sentence for users, the connection has to be ended.
  [[nodiscard]] Result<std::size_t> receive(std::string_view bytes);
  /// Appends what is to be written next. What it gave before has been written.
  void fill(std::string& out);

  void acknowledge(std::uint64_t number);
  void acknowledge_reads(std::uint64_t reads);
  /// Calls of ClientEvents::received(), with the one that is due.
  [[nodiscard]] std::uint64_t reads() const { return reads_; }
  /// Messages with QoS 1 and 2 for which the broker waits.
  [[nodiscard]] std::size_t unacknowledged() const { return unacknowledged_.size(); }
  void publish(Publication publication) { publications_.add(std::move(publication)); }
  /// Publication::bytes() of what is done since the last call.
  [[nodiscard]] std::size_t take_freed_bytes() { return publications_.take_freed_bytes(); }
  /// Why the broker may have closed the connection: Publications::suspicion().
  [[nodiscard]] std::string suspicion() const { return publications_.suspicion(); }
  /// Once nothing else can be sent, DISCONNECT follows.
  void leave() { is_leaving_ = true; }

  void set_paused(bool is_paused) { is_paused_ = is_paused; }
  /// While not, receive() takes nothing.
  [[nodiscard]] bool takes_input() const { return !is_message_next_ || takes_messages(); }

  /// Keeps the connection alive, and finds out that it is dead: to be called so often. Zero: never.
  [[nodiscard]] std::chrono::milliseconds tick_interval() const;
  [[nodiscard]] Result<void> tick();
  void ping();

 private:
  /// A message with QoS 2 that the broker has not released yet.
  struct Held {
    enum class Step : std::uint8_t {
      handed_over,  // on an earlier connection: the broker will send it again
      awaited,      // the broker waits for PUBREC
      safe,
    };
    Step step = Step::awaited;
    std::optional<std::size_t> content = {};  // a hash; none: an earlier client had the message
  };
  /// A PUBCOMP that waits for a read to be safe: behind it the broker may give the identifier to another message, which a
  /// later client would take for the old one.
  struct Completion {
    std::uint64_t read = 0;
    std::uint16_t id = 0;
  };
  struct Received {
    std::uint64_t number = 0;
    std::uint16_t id = 0;
    std::uint8_t qos = 0;
  };

  [[nodiscard]] bool takes_messages() const {
    return !is_paused_ && unacknowledged_.size() < options_.unacknowledged_max;
  }
  [[nodiscard]] Result<void> take(const Frame& frame);
  [[nodiscard]] Result<void> take_connack(const Frame& frame);
  [[nodiscard]] Result<void> take_publish(const Frame& frame);
  /// With QoS 2. Whether it was handed over before.
  [[nodiscard]] bool is_known(const Publish& packet);
  void take_release(std::uint16_t id);
  void hand_over();
  [[nodiscard]] Result<void> take_suback(const Frame& frame);
  [[nodiscard]] Error refused(const Connack& packet) const;
  [[nodiscard]] Error strange(std::uint8_t first_byte) const;
  void subscribe();
  void announce();
  void report();

  ClientOptions options_;
  std::vector<Subscription> subscriptions_;
  ClientEvents& events_;
  std::string server_;  // HOST:PORT

  // Of the connection.
  bool is_accepted_ = false;
  bool is_announced_ = false;
  bool session_present_ = false;
  bool is_message_next_ = false;  // it lies in front of all that was not taken
  std::size_t subscribing_ = 0;   // SUBSCRIBE without an answer yet
  std::chrono::seconds keep_alive_{0};
  std::string answers_;                  // to be written before anything else
  std::deque<Received> unacknowledged_;  // with QoS 1 and 2; those with QoS 2 outlive the connection
  std::deque<Completion> completions_;

  // Of the session.
  bool has_subscribed_ = false;
  std::map<std::uint16_t, Held> held_;  // by identifier
  bool is_note_due_ = false;
  Publications publications_;

  std::uint64_t received_ = 0;  // messages, for the life of the client
  std::uint64_t reads_ = 0;     // likewise
  std::uint64_t acknowledged_ = 0;
  std::uint64_t published_ = 0;    // as told last
  std::vector<Message> messages_;  // of the read that is being taken apart
  bool is_paused_ = false;
  bool is_leaving_ = false;
  bool has_left_ = false;

  // Since the last tick.
  bool has_heard_ = false;
  bool has_written_ = false;
  int silent_ticks_ = 0;
};

}  // namespace varpulis::mqtt
