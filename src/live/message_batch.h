#pragma once
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "catalog/source.h"

namespace varpulis::codec {
struct ScanCursor;
}

namespace varpulis::live {

struct MessageBatchView;
struct SplitMeter;

/// What an entry of the journal is.
enum EntryKind : std::uint8_t {
  plain_messages_entry = 1,  // of earlier releases: messages, each with topic and payload
  tick_entry = 2,            // the clock has come so far while nothing came
  end_entry = 3,             // of a recording: the run ended its input here
  left_out_entry =
      4,           // of a recording: JournalRecord::left of the records of the next entry that the program did without
  lost_entry = 5,  // it was damaged or missing, and the operator has said to go on without it
  described_messages_entry = 6,  // of earlier releases: the same, each with time and members too
  receipt_entry = 7,             // rows that a sink has confirmed (receipts.h); no input
  answers_entry = 8,             // what lookups and models have answered (answer_journal.h); no input
  messages_entry = 9,            // MessageBatch
};
[[nodiscard]] constexpr bool is_input(std::uint8_t kind) { return kind != receipt_entry && kind != answers_entry; }
[[nodiscard]] constexpr bool has_messages(std::uint8_t kind) {
  return kind == messages_entry || kind == plain_messages_entry || kind == described_messages_entry;
}

/// In place of a connector, in a batch without messages: no line had continued the open records (open_records.h) until its arrival. With
/// this place, the sources have ended.
inline constexpr std::string_view silence_connector = "(silence)", final_silence_place = "end";

/// In place of a connector, in a batch without messages: the connector in its part has delivered what it had at the
/// arrival time in its place. See merge/split_watermarks.h.
inline constexpr std::string_view checked_connector = "(checked)";

/// The split that a batch makes active, so that watermarks wait for it.
enum class Activity : std::uint8_t { none, of_connector, of_part };

/// Messages that a source handed over at once, in the form in which the journal keeps them: arrival (8 bytes),
/// connector, part and place. Then for each message a byte that says which of topic, time (8 bytes) and members differ
/// from those of the message before, these, and the payload. A text has its size in front of it (4 bytes).
/// A further bit in that byte of the first message is unset in batches of releases that had DecodeOptions::has_legacy_rules,
/// and another in those of releases without a ClockGuard. A third is unset in those of release 0.4 and earlier ones.
/// Two more store `activity`.
struct MessageBatch {
  std::optional<std::size_t> input = std::nullopt;  // InputSpec::index; none: it was recovered, or no source made it
  std::uint64_t last = 0;       // number of its last message, for the source
  std::uint8_t kind = messages_entry;
  std::string bytes;
  std::uint64_t following = 0;  // messages of the same call of Intake::take(), in the next batches
  std::uint64_t call = 0;       // its number among the batches of its input

  bool has_legacy_rules = false;                // for encode()
  std::shared_ptr<SplitMeter> meter = nullptr;  // of a connector's batch with messages

  std::shared_ptr<codec::ScanCursor> scanned = nullptr;  // of a request; not journaled

  /// Requires a kind that has messages.
  [[nodiscard]] MessageBatchView view() const;

  /// Sets `kind` and `bytes`.
  void encode(std::string_view connector, std::int64_t arrival, const catalog::SourcePlace& place, std::span<const catalog::SourceMessage> messages);
  void set_arrival(std::int64_t arrival);
  /// Requires a message.
  void set_activity(Activity activity);
};

/// What encode() was given. The views are into its result.
struct MessageBatchView {
  std::string_view connector, part, place;
  std::int64_t arrival = 0;
  std::string_view messages;
  std::uint8_t kind = messages_entry;
  catalog::SourceMessage last = {};   // that was taken
  bool has_legacy_rules = false;      // by which the run that journaled it has read it
  bool is_guarded = false;            // that run had a ClockGuard
  bool breaks_ties = false;           // see SplitMerge::Batch
  bool accepts_untimed_rows = false;  // as in DecodeOptions
  Activity activity = Activity::none;

  /// `kind`: one that has messages.
  [[nodiscard]] static MessageBatchView of(std::uint8_t kind, std::string_view bytes);
  /// Takes the next one off the front.
  [[nodiscard]] bool next(catalog::SourceMessage& message);
  /// Takes messages with the topic and time of the last one, while their payloads begin with `prefix` and have 8 to
  /// `bytes_max` bytes. Returns how many of `payloads` it filled.
  [[nodiscard]] std::size_t next_alike(std::string_view prefix, std::size_t bytes_max,
                                       std::span<std::string_view> payloads);
};

/// Whether an entry that comes from outside can be read. Those of the own journal can: it has checked their bytes.
[[nodiscard]] bool is_well_formed(std::uint8_t kind, std::string_view bytes);

}  // namespace varpulis::live
