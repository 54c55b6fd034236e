#pragma once
// Sinks: where `.to` sends rows. The interface between a program's driver and connector types that take its rows.
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "catalog/lookup.h"
#include "data/batch.h"

namespace varpulis::catalog {

/// Where the topic of `.to` depends on the event, rows have it in a column of this name, which is no field of theirs.
inline constexpr std::string_view topic_column = "\x1ftopic";

/// Records for a sink, in their order; each ends with a line feed and has no other.
struct SinkRecords {
  std::string_view lines;
  std::size_t count = 0;
};

/// What became of records that were written.
struct SinkAnswer {
  enum class Outcome : std::uint8_t {
    done,       // it has all of them
    try_again,  // it has the first `taken` ones and is not ready for the others yet
    refused,    // it has the first `taken` ones, never takes the next one, and did not look at those after it
  };
  Outcome outcome = Outcome::done;
  std::size_t taken = 0;
  std::string cause;  // why it is not done
};

/// A record that the other side never takes, and why.
struct Refusal {
  std::string record, cause;
};

/// How a sink gets on with the other side.
struct SinkHealth {
  std::uint64_t failures = 0;  // attempts that failed, since it was opened
  bool is_cut_off = false;     // too many in a row: a single attempt at a time, after a pause, until one succeeds
  bool is_trying = false;      // that attempt is under way
};

/// In Sink::state(), separates the cause of a failure from the time until the retry.
inline constexpr std::string_view retry_separator = "; next attempt in ";

/// An open connection to where rows go. Used by one thread.
class Sink {
 public:
  Sink() = default;
  Sink(const Sink&) = delete;
  Sink& operator=(const Sink&) = delete;
  virtual ~Sink() = default;

  /// Appends rows [begin, begin + count) as records.
  virtual void encode(const data::Rows& rows, std::size_t begin, std::size_t count, std::string& lines) = 0;
  /// Errors: it takes nothing any more.
  [[nodiscard]] virtual Result<SinkAnswer> write(const SinkRecords& records) = 0;
  /// Makes what it has taken as durable as it can, and says how many records, from the first one since it was opened, are. An error ends
  /// its use: trying again would prove nothing.
  [[nodiscard]] virtual Result<std::uint64_t> make_durable() = 0;

  /// Whether records that it has taken may still be on their way: then a program waits for make_durable() before it ends.
  [[nodiscard]] virtual bool delivers_later() const { return false; }
  /// What it waits for, in words.
  [[nodiscard]] virtual std::string state() const { return {}; }
  /// Records that were taken and will never arrive, since the last call. They count as durable.
  [[nodiscard]] virtual std::vector<Refusal> take_refusals() { return {}; }
  /// The refusals taken so far survive a crash. See SinkHost::confirms_refusals.
  virtual void confirm_refusals() {}
  [[nodiscard]] virtual SinkHealth health() const { return {}; }
  /// The caller waits: what it holds back, to send it with what may follow, goes now.
  virtual void hurry() {}

  /// Where a later run finds the end of what is durable now, as a text for checkpoints; empty: what was written cannot be taken back.
  [[nodiscard]] virtual Result<std::string> place() { return std::string(); }
  /// Takes back what an earlier run wrote behind that place. Errors: nothing was taken back, because there is doubt whether that is what would go.
  [[nodiscard]] virtual Result<void> go_back(std::string_view /*place*/) { return {}; }
  /// Whether everything before that place is still there.
  [[nodiscard]] virtual bool still_has(std::string_view /*place*/) { return false; }
  /// A checkpoint with that place is stored, so the rows before it may become visible. Empty: all rows may, because
  /// the sink is about to be closed.
  [[nodiscard]] virtual Result<void> commit(std::string_view /*place*/) { return {}; }
};

/// What a sink may use of the program that opens it.
struct SinkHost {
  std::function<void(std::string_view text)> show;            // to the user watching the program, between its own lines
  std::function<void(std::string_view text)> tell = nullptr;  // what keeps the program waiting, a sentence
  std::string identity = {};  // tells programs of one process apart, which then share no connection; empty: there are no others
  /// In a cluster, of the program's placement: a sink that keeps numbers stores it, and refuses lower ones. 0: there is none.
  std::uint64_t generation = 0;
  PermissionsPtr permissions = nullptr;
  /// Recovery skips all rows up to the number that a destination has stored, including rejected ones. If this is set,
  /// such a sink sends nothing after a rejected row until Sink::confirm_refusals().
  bool confirms_refusals = false;
  /// The most bytes of undelivered rows before the program waits. Null: the sink's own limit applies.
  std::function<std::size_t()> buffer_bytes_max = nullptr;
};

/// What can become of rows when the process that writes them ends, or the other side does.
enum class Delivery : std::uint8_t {
  unconfirmed,   // some may be missing, and some come twice
  confirmed,     // none is missing, the last ones may come twice
  can_go_back,   // none is missing or comes twice, as long as the events behind them come again
};

/// How a connector type takes rows.
struct SinkSupport {
  /// Names what is written to. Sinks of one program with equal names share a connection; without a name each has its own.
  std::string (*target)(const ConnectorSettings& settings);
  Result<std::unique_ptr<Sink>> (*open)(const ConnectorSettings& settings, const SinkHost& host);
  std::size_t batch_bytes;  // of records that are put together before they are written; 0: each batch of rows at once
  /// Null: Delivery::confirmed.
  Delivery (*delivery)(const ConnectorSettings& settings) = nullptr;
  /// What is wrong with the settings, beyond missing parameters. Does not connect. Null: nothing can be.
  Result<void> (*check)(const ConnectorSettings& settings) = nullptr;
  bool tells_people = false;  // about something that has happened: a program never waits for it
  bool has_one_topic = false;  // all rows go to one place: a topic that depends on the event is refused
  std::string_view row_id = {};  // by what the other side knows rows again that come twice: "the header Idempotency-Key"; empty: by their content
  /// Not null: without `topic`, rows go to a topic named after their stream. Fails, with the rule, for a name that no topic may have.
  Result<void> (*check_stream_as_topic)(std::string_view stream) = nullptr;
  /// How long it collects rows to send them together, in ns. They are not late during that time. Null: a second or less.
  std::int64_t (*batch_delay)(const ConnectorSettings& settings) = nullptr;
};

}  // namespace varpulis::catalog
