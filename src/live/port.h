#pragma once
// A way out of a program, as SinkPorts uses it.
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "catalog/sink.h"
#include "codec/dead_letter.h"

namespace varpulis::live {

struct SinkStatistics {
  std::string connector;
  std::uint64_t sent = 0;      // rows that the other side has
  std::uint64_t waiting = 0;   // rows on their way
  std::uint64_t refused = 0;   // rows that never arrive
  std::uint64_t retries = 0;   // how often it was not ready, or an attempt failed
  std::int64_t waits_ns = 0;   // since when the program waits for it; 0: it does not
  std::string state;           // in the sink's words, if it has any
  std::uint64_t kept = 0;      // of the refused ones, in the file of dead letters
  enum class Circuit : std::uint8_t {
    closed,     // all is well, or not for long
    half_open,  // after many failures in a row one attempt is under way
    open,       // and until the next one nothing is tried
  };
  Circuit circuit = Circuit::closed;
  bool is_failing = false;  // the circuit is not closed, or rows wait and an attempt has failed since the last one arrived
  std::int64_t oldest_row_ns = 0;   // age of the oldest undelivered row; 0: there is none
  std::int64_t batch_delay_ns = 0;  // how long the sink deliberately holds rows, to send them together
};

/// Why rows have not arrived, for a sink that is not tried again.
[[nodiscard]] std::string trouble_of(const SinkStatistics& sink);
[[nodiscard]] SinkStatistics::Circuit circuit_of(const catalog::SinkHealth& health);

/// Rows that never arrive, until they are in the file of dead letters.
class RefusedRows {
 public:
  void add(catalog::Refusal refusal);
  void add(std::vector<catalog::Refusal> refusals);
  /// A record a line.
  void add(std::string_view lines, std::string_view cause);
  void add(RefusedRows others);
  /// Writes those since the last call to the file, which its owner flushes. Null: they are only counted.
  void hand_over(std::string_view connector, std::string_view target, codec::DeadLetters* file);
  [[nodiscard]] std::uint64_t count() const { return count_; }
  [[nodiscard]] std::uint64_t kept() const { return kept_; }
  /// The first cause, and where they are kept.
  [[nodiscard]] std::string why() const;

 private:
  std::vector<catalog::Refusal> waiting_;
  std::uint64_t count_ = 0, kept_ = 0;
  std::string cause_;  // of the first one
  std::string path_;   // of the file
};

class OpenAlerts;

class Port {
 public:
  Port() = default;
  Port(const Port&) = delete;
  Port& operator=(const Port&) = delete;
  virtual ~Port() = default;

  /// A failure is told by the next call of the others, and nothing is written after it.
  virtual void add(const data::Rows& rows, std::size_t begin, std::size_t count) = 0;
  /// The failure, if there was one.
  [[nodiscard]] virtual Result<void> check() const = 0;
  /// Writes what is held back.
  [[nodiscard]] virtual Result<void> flush() = 0;
  /// A checkpoint follows that counts what was added, and holds unsent(): makes durable what can be without waiting for
  /// the other side. True: nothing is left to wait for.
  [[nodiscard]] virtual Result<bool> settle() = 0;
  /// The sink has not taken all that was written: when it is to be asked again, by flush(), as Clock::now().
  [[nodiscard]] virtual std::optional<std::int64_t> retries_at() const { return std::nullopt; }
  /// When flush() has work although no row arrives, as Clock::now(). The program does not wait for it.
  [[nodiscard]] virtual std::optional<std::int64_t> flushes_at() const { return std::nullopt; }
  /// Null unless the port resends alerts until they are resolved.
  [[nodiscard]] virtual OpenAlerts* open_alerts() { return nullptr; }
  /// The program ends: waits for what a sink may still be busy with.
  [[nodiscard]] virtual Result<void> deliver() = 0;
  /// What comes is there already.
  virtual void skip() = 0;
  [[nodiscard]] virtual catalog::Sink& sink() = 0;

  /// Rows for which a checkpoint does not wait, for take_up().
  [[nodiscard]] virtual std::string unsent() { return {}; }
  /// The sink's place in front of the rows of the last unsent(), so that they keep their numbers; empty: it has none.
  [[nodiscard]] virtual std::string place_of_unsent() const { return {}; }
  virtual void take_up(std::string_view /*unsent*/) {}
  /// While it is true the sink gets no row: the port holds them, and unsent() has them.
  virtual void withhold(bool withholds) = 0;
  /// The port goes: what it knows of rows that never arrive.
  [[nodiscard]] virtual RefusedRows take_refused() = 0;
  /// The program has ended. `is_kept`: the newest checkpoint has what is unsent.
  virtual void give_up(bool /*is_kept*/) {}

  /// Rows that never arrive go to this file, with the mark of where they were to go (sink_target.h); null: they are only counted.
  virtual void hand_over_refused(std::string_view target, codec::DeadLetters* file) = 0;
  /// What did not arrive, a line each.
  [[nodiscard]] virtual std::vector<std::string> losses() const = 0;
  [[nodiscard]] virtual SinkStatistics statistics() = 0;
};

}  // namespace varpulis::live
