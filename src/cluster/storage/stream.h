#pragma once
// A replicated log that has the journals of many programs: a stream of JetStream, or that of the simulator.
#include <optional>
#include <string>
#include <vector>

#include "cluster/scheduler.h"

namespace varpulis::cluster {

/// Any thread. No `done` is called before its call returns. Errors: `unavailable`, it is unknown what became of the
/// request; that answer takes a while, so that the caller may repeat at once.
class Stream {
 public:
  /// For so long a publication that comes again is known by its id, and gets the answer of the first one.
  static constexpr std::int64_t duplicate_window = 2 * ns_per_minute;

  struct Message {
    std::uint64_t sequence = 0;  // in the whole stream, from 1
    std::string subject, bytes;
  };
  struct Publication {
    std::string subject, id, bytes;
    /// It is stored only if this is the sequence of the last message of `expected_subject`; 0: that has none.
    std::uint64_t expected = 0;
    std::string expected_subject;
  };

  virtual ~Stream() = default;

  /// Gives its sequence, once it is on the disks. Further errors: `already_exists`, the sequence is another one.
  virtual void publish(const Publication& publication, Done<std::uint64_t> done) = 0;
  /// It may be an older one, where the answer comes from a server that has fallen behind.
  virtual void last(const std::string& subject, Done<std::optional<Message>> done) = 0;
  /// The next messages from this sequence on, of the subjects that begin with `prefix`, without gaps; perhaps none.
  virtual void read(const std::string& prefix, std::uint64_t from, Done<std::vector<Message>> done) = 0;
  /// Removes the messages of a subject below this sequence.
  virtual void purge(const std::string& subject, std::uint64_t below, Done<void> done) = 0;

  [[nodiscard]] virtual bool is_reachable() const = 0;
  /// Of the entries in one message.
  [[nodiscard]] virtual std::size_t payload_bytes_max() const = 0;
};

}  // namespace varpulis::cluster
