#pragma once
// What was published and is not with the broker yet: kept in order, sent again after a lost connection.
#include <cstdint>
#include <deque>
#include <string>
#include <string_view>
#include <vector>

#include "mqtt/packet.h"

namespace varpulis::mqtt {

struct Publication {
  enum class Step : std::uint8_t {
    waiting,
    sent,
    released,
    done,
    refused
  };  // released: PUBREC has come, PUBREL was sent
  std::string packet;        // whole, with room for the identifier; of a refused one the cause
  std::size_t id_place = 0;  // of the identifier in it
  std::uint16_t id = 0;
  std::uint8_t qos = 0;
  bool retain = false;
  Step step = Step::waiting;

  /// What it counts for in memory.
  [[nodiscard]] std::size_t bytes() const { return packet.size() + sizeof(Publication); }
};

/// Refused at once if the topic is none, or the packet would be too long.
[[nodiscard]] Publication make_publication(std::string_view topic, std::string_view payload, std::uint8_t qos,
                                           bool retain, int version);

/// What a broker takes.
struct PublicationLimits {
  std::size_t unconfirmed_max = 0;  // with QoS 1 and 2
  std::size_t unreleased_max = 0;   // with QoS 2
  std::size_t packet_bytes_max = 0;
  std::uint8_t qos_max = 2;
  bool can_retain = true;
};

class Publications {
 public:
  struct Refusal {
    std::uint64_t number = 0;
    std::string payload;  // empty: it was too long for any packet
    std::string cause;
  };
  /// Identifiers of publications are 1 to this; the others are for subscriptions.
  static constexpr std::uint16_t ids_max = 60'000;

  explicit Publications(int version) : version_(version) {}

  void add(Publication publication) { queue_.push_back(std::move(publication)); }
  /// The broker has accepted a connection. What was under way is taken up if it knows the session, else sent anew.
  void begin(bool session_present, const PublicationLimits& limits);
  /// The connection is lost.
  void end();
  /// Why a broker may have closed the connection that is not ended here yet: it does so whenever a certain publication comes. Empty: no idea.
  [[nodiscard]] std::string suspicion() const;
  /// Appends packets until `out` has about `bytes_max`. What it gave before has left.
  void fill(std::string& out, std::size_t bytes_max);
  /// PUBACK, PUBREC and PUBCOMP. Appends the answer.
  void take(PacketType type, const Acknowledgement& packet, std::string& out);

  /// All publications up to this one are done.
  [[nodiscard]] std::uint64_t done() const { return first_ - 1; }
  [[nodiscard]] std::vector<Refusal> take_refusals() { return std::exchange(refusals_, {}); }
  /// Publication::bytes() of those that are done since the last call.
  [[nodiscard]] std::size_t take_freed_bytes() { return std::exchange(freed_bytes_, 0); }

 private:
  [[nodiscard]] Publication& at(std::uint64_t number) { return queue_[static_cast<std::size_t>(number - first_)]; }
  [[nodiscard]] std::size_t place(std::uint16_t id) const;
  /// Whether the broker takes one more while so many before it are not confirmed.
  [[nodiscard]] bool has_room(const Publication& publication, std::size_t before) const {
    return before < (publication.qos == 2 ? limits_.unreleased_max : limits_.unconfirmed_max);
  }
  [[nodiscard]] std::string obstacle(const Publication& publication) const;
  void finish(Publication& publication);
  void refuse(std::uint64_t number, std::string cause);
  void drop_done();

  int version_;
  PublicationLimits limits_;
  std::deque<Publication> queue_;  // from the oldest that is not done
  std::uint64_t first_ = 1;        // its number
  std::size_t next_ = 0;           // from here on nothing was sent on this connection
  // Publications with an identifier. These follow each other, so that the place tells the identifier.
  std::deque<std::uint64_t> identified_;
  std::uint16_t first_id_ = 1;
  std::vector<std::uint64_t> leaving_;  // with QoS 0, given out by the last fill()
  std::uint64_t suspect_ = 0;           // the oldest publication when a connection was lost
  int fruitless_ = 0;                   // connections that were lost since then, and it was not confirmed
  std::size_t unknown_ids_ = 0;  // so many identifiers to come may be in use in a session that an earlier client began
  bool is_first_connection_ = true;
  std::vector<Refusal> refusals_;
  std::size_t freed_bytes_ = 0;
};

}  // namespace varpulis::mqtt
