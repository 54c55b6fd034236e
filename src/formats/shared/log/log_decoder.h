#pragma once
#include <map>

#include "codec/splittable_decoder.h"
#include "formats/cri/partial_lines.h"
#include "formats/shared/log/log_format.h"
#include "formats/shared/text/character_set.h"
#include "formats/shared/text/record_copier.h"
#include "formats/shared/time/asked_time.h"

namespace varpulis::codec {

/// Decodes a file with a LogFormat. Event time is where the format has it, or in the field that the reader was told. A line that is none of
/// the format is a bad record; empty ones are passed over.
/// With DecodeOptions::is_multiline, a line with a time and the following lines without one are one record. It is consumed only when its
/// end is known, so the consumed bytes always end between two records.
class LogDecoder final : public SplittableDecoder {
 public:
  /// `options` and `faults` outlive the decoder.
  LogDecoder(std::unique_ptr<LogFormat> format, const DecodeOptions& options, Faults& faults)
      : format_(std::move(format)),
        options_(options),
        faults_(faults),
        characters_(options, faults),
        asked_times_(options, faults),
        time_keeper_(options, faults),
        time_reader_(options.time_spelling(), faults.times) {
    if (format_->has_partial_lines()) partial_lines_.emplace(options.limits.line_bytes_max, faults);
  }
  /// Only a decoder that can make further parsers is splittable.
  LogDecoder(const FormatDescriptor& format, const DecodeOptions& options, Faults& faults)
      : LogDecoder(format.make_parser(options), options, faults) {
    descriptor_ = &format;
  }

  [[nodiscard]] std::size_t decode(const Chunk& chunk, data::EpochBuilder& builder, std::size_t positions_max) override;
  [[nodiscard]] std::size_t scan(const Chunk& chunk, std::vector<Record>& records, std::size_t records_max,
                                 bool times_only) override;
  [[nodiscard]] bool holds_back() const override { return faults_.is_halted() && !faults_.stop(); }
  [[nodiscard]] bool awaits_lines() const override { return open_.has_value(); }
  void decode_record(const Record& record, const std::shared_ptr<const void>& owner,
                     data::EpochBuilder& builder) override;

  [[nodiscard]] bool is_splittable() const override;
  [[nodiscard]] std::optional<std::string> context() const override;
  [[nodiscard]] std::unique_ptr<SplittableDecoder> fork(Faults& faults) const override;
  /// Makes a new decoder a fork of `original`.
  void copy_context(const LogDecoder& original);
  [[nodiscard]] std::uint64_t lines() const override;
  void move_to(std::uint64_t lines, std::uint64_t bytes) override;

 private:
  /// The next line that is not blank, without line end. False: none is left in the chunk.
  bool next_line(const Chunk& chunk, std::size_t& used, std::string_view& line);
  /// The next record, without trailing blanks: a line, joined partial lines, or a line with its continuation. False: none is complete.
  bool next_record(const Chunk& chunk, std::size_t& used, std::string_view& record);
  /// How far an input was framed.
  struct FramePlace {
    ParserState state;
    std::uint64_t line = 1;  // in binary input: the number of the record
  };
  /// Advances `place` by the frame at `used`, unless that is incomplete or invalid: then it has no bytes.
  [[nodiscard]] Frame take_frame(const Chunk& chunk, std::size_t used, FramePlace& place);
  /// As next_record(), where records are not lines.
  bool next_framed_record(const Chunk& chunk, std::size_t& used, std::string_view& record);
  /// Extends `record`, the current line, by the lines that continue it. False: its end is not known yet.
  bool extend(const Chunk& chunk, std::size_t& used, std::string_view& record);
  [[nodiscard]] bool has_time(std::string_view line);
  void put_back(std::size_t& used);
  /// Takes the line apart. False: it is bad, and reported.
  bool read(std::string_view line, std::uint64_t number, std::uint64_t offset);
  /// Fills record_. False: the line is none of the format.
  bool take_apart(std::string_view line);
  [[nodiscard]] std::optional<EventTime> read_time(std::string_view text);
  /// The type of the events.
  [[nodiscard]] std::string_view name() const {
    if (!record_.type.empty() && !options_.ignores_type_members) return record_.type;
    return options_.event_type.empty() ? format_->name() : std::string_view(options_.event_type);
  }
  /// The time that record_ tells.
  [[nodiscard]] OwnTime own_time();
  [[nodiscard]] EventTime time();
  /// Puts the current line back and judges by it and what follows how times are written. False: that takes more input.
  bool put_back_and_judge(const Chunk& chunk, std::size_t& used);
  bool judge(const Chunk& chunk, std::size_t used);
  void write(std::string_view line, const std::shared_ptr<const void>& owner, data::EpochBuilder& builder,
             EventTime time);

  const FormatDescriptor* descriptor_ = nullptr;
  std::unique_ptr<LogFormat> format_;
  LogFormat::Framing framing_ = format_->framing();
  FramePlace frame_place_, next_frame_place_;
  std::map<std::uint64_t, std::shared_ptr<const void>> headers_{{0, nullptr}};  // of scanned records, from an offset on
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
  std::uint64_t continuations_ = 0;  // lines of the current record behind line_
  std::optional<PartialLines> partial_lines_;
  RecordCopier copier_;                              // gives joined partial lines an owner
  std::vector<std::shared_ptr<const void>> owners_;  // of those that the last scan() found
  bool is_joined_ = false;                           // the current record is in copier_
  /// The record that was put back because it may continue, as far as it was examined.
  struct Extent {
    std::size_t bytes = 0;
    std::uint64_t continuations = 0;
  };
  std::optional<Extent> open_;
  bool discards_line_ = false;  // the rest of an overlong line is to come
};

}  // namespace varpulis::codec
