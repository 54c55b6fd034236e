#pragma once
#include "codec/asked_time.h"
#include "codec/character_set.h"
#include "codec/log_format.h"

namespace varpulis::codec {

/// Decodes logs of one event a line. Event time is where the format has it, or in the field that the reader was told. A line that is none of
/// the format is a bad record; empty ones are passed over.
class LogDecoder final : public Decoder {
 public:
  /// `options` and `faults` outlive the decoder.
  LogDecoder(std::unique_ptr<LogFormat> format, const DecodeOptions& options, Faults& faults)
      : format_(std::move(format)),
        options_(options),
        faults_(faults),
        characters_(options, faults),
        asked_times_(options, faults),
        time_keeper_(options, faults),
        time_reader_(options.time_spelling(), faults.times) {}

  [[nodiscard]] std::size_t decode(const Chunk& chunk, data::EpochBuilder& builder, std::size_t positions_max) override;
  [[nodiscard]] std::size_t scan(const Chunk& chunk, std::vector<Record>& records, std::size_t records_max,
                                 bool times_only) override;
  [[nodiscard]] bool holds_back() const override { return faults_.is_halted() && !faults_.stop(); }
  void decode_record(const Record& record, const std::shared_ptr<const void>& owner,
                     data::EpochBuilder& builder) override;

 private:
  /// The next line that is not empty, without line end and blanks behind it. False: none is left in the chunk.
  bool next_line(const Chunk& chunk, std::size_t& used, std::string_view& line);
  /// Takes the line apart. False: it is bad, and reported.
  bool read(std::string_view line, std::uint64_t number, std::uint64_t offset);
  /// Fills record_. False: the line is none of the format.
  bool take_apart(std::string_view line);
  [[nodiscard]] std::optional<EventTime> read_time(std::string_view text);
  /// The type of the events.
  [[nodiscard]] std::string_view name() const {
    return options_.event_type.empty() ? format_->name() : std::string_view(options_.event_type);
  }
  /// The time that record_ tells.
  [[nodiscard]] OwnTime own_time();
  [[nodiscard]] EventTime time();
  /// Puts the current line back and judges by it and what follows how times are written. False: that takes more input.
  bool put_back_and_judge(const Chunk& chunk, std::size_t& used);
  bool judge(const Chunk& chunk, std::size_t used);
  void write(std::string_view line, const std::shared_ptr<const void>& owner, data::EpochBuilder& builder, EventTime time);

  std::unique_ptr<LogFormat> format_;
  const DecodeOptions& options_;
  Faults& faults_;
  CharacterSet characters_;
  AskedTimes asked_times_;
  TimeKeeper time_keeper_;
  TimeReader time_reader_;
  LogRecord record_;       // of the current line
  std::string_view text_;  // the line in UTF-8, in the chunk or kept by characters_
  std::string dated_;      // a time of day with a date in front
  std::uint64_t line_ = 0, offset_ = 0;
  std::uint64_t next_offset_ = 0;
  bool discards_line_ = false;  // the rest of an overlong line is to come
};

}  // namespace varpulis::codec
