#pragma once
// Log records that span several messages: stack traces (`multiline`), and the partial lines of container logs. They depend only on the
// entries of the journal, in which silence is an entry too, so that a recovery joins the same lines.
#include <compare>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "base/result.h"
#include "base/time.h"
#include "codec/limits.h"

namespace varpulis::live {

/// Copies share their records until one is changed.
class OpenRecords {
 public:
  /// How long a record waits for its next line.
  static constexpr std::int64_t multiline_wait_ns = ns_per_s, partial_wait_ns = 60 * ns_per_s;

  /// Lines are joined only if they agree in all of this.
  struct Key {
    std::string type;  // as checkpoints name it
    std::string connector, topic;
    std::uint64_t stream = 0;  // of container logs
    friend auto operator<=>(const Key&, const Key&) = default;
  };
  struct Record {
    std::string text;
    std::string members;        // of the first message
    std::int64_t time = 0;      // likewise
    std::int64_t arrival = 0;   // of the last message
    bool is_alone = true;       // see MessageReader::append()
    bool is_partial = false;    // of a container log
    bool is_discarded = false;  // it was too long, and was reported
  };
  enum class Ending : std::uint8_t {
    complete,
    at_limit,   // an event, but further lines did not fit
    too_long,   // a bad record
    abandoned,  // a bad record: a partial line that was never completed
  };
  using Close = std::function<void(const Key& key, const Record& record, Ending ending)>;

  /// `line.text` is one line of a multiline log.
  void add_line(const Key& key, Record line, bool begins_record, const codec::EventLimits& limits, const Close& close);
  /// `line.text` is one line of a container log.
  void add_container_line(Key key, Record line, const codec::EventLimits& limits, const Close& close);
  /// Closes the records that have waited long enough at `now`, by their times. INT64_MAX closes all.
  void close_silent(std::int64_t now, const Close& close);

  [[nodiscard]] bool empty() const { return records_.empty(); }
  /// When close_silent() first closes a record, if no line has arrived after `silent_since`. Requires that there is one.
  [[nodiscard]] std::int64_t due(std::int64_t silent_since) const;
  /// Whether an event waits, and not only a part of one.
  [[nodiscard]] bool has_event() const;

  [[nodiscard]] std::string save() const;
  [[nodiscard]] Result<void> load(std::string_view bytes);

 private:
  std::map<Key, std::shared_ptr<Record>> records_;
};

}  // namespace varpulis::live
