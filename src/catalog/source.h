#pragma once
// Sources: where `.from` gets events. The interface between connector types and a program's driver.
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "catalog/lookup.h"

namespace varpulis::catalog {

class SplitPort;

/// A message as it came.
struct SourceMessage {
  static constexpr std::int64_t no_time = INT64_MIN;

  std::string_view payload;
  std::string_view topic;        // under which it came
  std::int64_t time = no_time;   // ns since 1970, as the other side says; that of events without a time of their own
  /// What else the other side says of it, as members of a JSON object whose names begin with `_`: `"_key": "a", "_partition": 3`. Programs that
  /// name such a field can read it.
  std::string_view members = {};
};

/// How far one part of a source was taken, as the source finds it again: a partition, a file. Without text it cannot go back to one.
struct SourcePlace {
  std::string part, text;
};

/// Takes what a source gets. The functions may be called on any thread, and do not wait.
class SourcePort {
 public:
  SourcePort() = default;
  SourcePort(const SourcePort&) = delete;
  SourcePort& operator=(const SourcePort&) = delete;
  virtual ~SourcePort() = default;

  /// Takes all messages in their order; each has the next number, from 1 for the life of the source. `place` is behind the last one. False: there
  /// is no room for more until Source::resume(). Without messages: a later run begins at `place`.
  [[nodiscard]] virtual bool take(std::span<const SourceMessage> messages, const SourcePlace& place) = 0;
  /// No more will come, ever. With a cause the program cannot go on.
  virtual void end(std::optional<Error> cause) = 0;
  /// What the operator on duty should know: "127.0.0.1:1883: connected".
  virtual void tell(std::string_view text) = 0;
  /// From now on the other side can be reached, or is waited for. Sources without another side never say so.
  virtual void set_connected(bool /*is_connected*/) {}
  /// How many messages of a part the other side has beyond those that were taken. Told now and then, by sources that know it.
  virtual void set_lag(std::string_view /*part*/, std::uint64_t /*messages*/) {}
  /// Lives as long as this port. The default ignores all calls.
  [[nodiscard]] virtual SplitPort& splits();
};

/// An open connection to where events come from.
class Source {
 public:
  Source() = default;
  Source(const Source&) = delete;
  Source& operator=(const Source&) = delete;
  /// Afterwards the port is not called any more.
  virtual ~Source() = default;

  /// Begins behind these places, of those parts that an earlier run has taken. `port` outlives the source.
  [[nodiscard]] virtual Result<void> start(const std::vector<SourcePlace>& places, SourcePort& port) = 0;
  /// There is room again.
  virtual void resume() = 0;
  /// The messages up to this number are safe: the other side may forget them.
  virtual void confirm(std::uint64_t number) = 0;
  /// So many calls of SourcePort::take() are safe with their places, those without messages included.
  virtual void confirm_places(std::uint64_t /*calls*/) {}
};

/// What a source may know of the program that opens it.
struct SourceHost {
  std::string identity;  // of the program's state, for ever: by this the other side knows it again. Empty: it has none
  PermissionsPtr permissions = nullptr;
};

/// What becomes of messages that a program had taken when its process ended.
enum class Recurrence : std::uint8_t {
  never,              // they do not come again
  until_confirmed,    // they come again unless they were confirmed, and now and then although they were
  from_every_place,   // the source goes on from any place that it has given
  once_until_confirmed,  // the same, as long as they were not confirmed
};

/// How a connector type gives events.
struct SourceSupport {
  /// Opens one source for all `.from` of a connector; `subscriptions` are the settings of each, with those of the declaration.
  Result<std::unique_ptr<Source>> (*open)(const std::vector<ConnectorSettings>& subscriptions, const SourceHost& host);
  /// Whether a message under this topic is meant by that `.from`. Null: every message is.
  bool (*matches)(const ConnectorSettings& subscription, std::string_view topic);
  /// Null: Recurrence::never.
  Recurrence (*recurrence)(const ConnectorSettings& subscription) = nullptr;
  std::string_view format = {};  // of messages where no format is given; empty: JSON
  /// The place after a message, for a type whose places are increasing numbers and that implements
  /// client/start_time.h. Null: it cannot be read for a backfill.
  std::uint64_t (*offset_after)(const SourceMessage& message) = nullptr;
};

}  // namespace varpulis::catalog
