#pragma once
#include "codec/splittable_decoder.h"
#include "formats/evt/evt_record.h"
#include "formats/json/json_record.h"
#include "formats/json/json_time.h"
#include "formats/shared/text/character_set.h"

namespace varpulis::codec {

struct ScanCursor;
struct ScannedLines;

/// Whether a line is of an event stream as web servers send it (Server-Sent Events): `data: {...}`, `event: message`, `id: 7`, a comment
/// `: ok`. A header of CSV may begin like one; it has delimiters.
[[nodiscard]] bool is_event_stream_line(std::string_view line);

/// Decodes `.evt` files and JSON Lines, which may be mixed line by line. Lines are trimmed; empty ones and those that begin with `#` or
/// `//` are passed over. `BATCH n` sets the time of the events that follow to n milliseconds after the epoch, `@off` in front of an event
/// that of this event (`off` is a number with the unit ms, s, m, h or d). Without either an event's own time counts, else the epoch.
/// Of an event stream the data are read, and its other lines passed over.
class TextDecoder final : public SplittableDecoder {
 public:
  /// All outlive the decoder; `filters` may be null.
  TextDecoder(const DecodeOptions& options, Faults& faults, const RowFilters* filters = nullptr)
      : options_(options),
        faults_(faults),
        filters_(filters),
        characters_(options, faults),
        json_(options, faults),
        evt_(options, faults),
        json_time_(options.time_spelling(), faults.times),
        time_keeper_(options, faults) {
    json_.use_filters(filters);
  }

  [[nodiscard]] std::size_t decode(const Chunk& chunk, data::EpochBuilder& builder, std::size_t positions_max) override;
  /// The same result without a second scan, if the chunk begins at the cursor. Advances the cursor.
  [[nodiscard]] std::size_t decode_scanned(const Chunk& chunk, ScanCursor& cursor, data::EpochBuilder& builder,
                                           std::size_t positions_max);
  [[nodiscard]] std::size_t scan(const Chunk& chunk, std::vector<Record>& records, std::size_t records_max,
                                 bool times_only) override;
  [[nodiscard]] bool holds_back() const override { return faults_.is_halted() && !faults_.stop(); }
  void decode_record(const Record& record, const std::shared_ptr<const void>& owner,
                     data::EpochBuilder& builder) override;

  [[nodiscard]] std::optional<std::string> context() const override;
  [[nodiscard]] std::unique_ptr<SplittableDecoder> fork(Faults& faults) const override;
  void begin_block() override;
  [[nodiscard]] std::uint64_t lines() const override { return line_number_; }
  /// Counts a line that was decoded elsewhere.
  void skip_line() { ++line_number_; }
  void move_to(std::uint64_t lines, std::uint64_t bytes) override {
    line_number_ = lines;
    bytes_consumed_ = bytes;
  }

 private:
  struct Line {
    const char* begin;  // trimmed
    const char* end;
  };
  enum class Event : std::uint8_t { none, json, evt };
  bool next_line(const Chunk& chunk, std::size_t& used, Line& line);
  /// Decodes the lines at the front that are laid out like earlier ones.
  void decode_alike(const Chunk& chunk, std::size_t& used, data::EpochBuilder& builder, std::size_t positions_max);
  /// Handles what is not an event; of an event strips and notes the offset, and leaves it as UTF-8 in text_.
  Event classify(Line& line);
  Event timing(Line& line);
  /// Strips `data:`. False: the line is another one of an event stream.
  bool take_stream_data(Line& line);
  /// Leaves in `line` the event without its offset.
  Event read(Line& line, const std::shared_ptr<const void>* owner, data::EpochBuilder* builder);
  /// The time of the event that read() has read.
  [[nodiscard]] EventTime time_of(Event event) {
    if (line_time_) return time_keeper_.keep(*line_time_);
    return time_keeper_.time_of(event == Event::json ? json_.time() : evt_.time(), line_number_);
  }
  /// Takes the event that read() has read back and reports it, if TimeKeeper::rejects() it.
  [[nodiscard]] bool reject_untimed(Event event, Line line);
  void take_back(Event event);
  /// Finds time_ of the line's event, looking at no more than that takes.
  Event read_time(Line& line, const std::shared_ptr<const void>* owner);
  /// Puts the current line back and judges the input by it and what follows. False: that takes more input.
  bool put_back_and_judge(const Chunk& chunk, std::size_t& used);
  bool judge(const Chunk& chunk, std::size_t used);
  void bad(std::string_view cause, Line line) {
    faults_.bad(line_number_, line_offset_, cause, {line.begin, static_cast<std::size_t>(line.end - line.begin)});
  }

  const DecodeOptions& options_;
  Faults& faults_;
  const RowFilters* filters_;
  CharacterSet characters_;
  JsonRecordDecoder json_;
  EvtRecordDecoder evt_;
  JsonTimeFinder json_time_;
  TimeKeeper time_keeper_;
  std::uint64_t line_number_ = 0;  // of the current line
  const ScannedLines* scanned_ = nullptr;  // during decode_scanned()
  std::uint64_t lines_before_scanned_ = 0;
  std::uint64_t line_offset_ = 0;
  std::uint64_t bytes_consumed_ = 0;
  bool discards_line_ = false;  // the rest of an overlong line is to come
  std::string_view text_;       // of the current event, in the chunk or kept by characters_
  bool is_event_stream_ = false;
  std::optional<EventTime> batch_time_;
  EventTime time_;                      // what read_time() found
  std::optional<EventTime> line_time_;  // of the current line: its `@`, or the batch's
};

}  // namespace varpulis::codec
