#pragma once
// Formats that are parsed one record at a time, usually a line. The rest is the same for all of them (log_decoder.h).
#include <deque>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "codec/bad_record.h"
#include "codec/format.h"
#include "codec/limits.h"
#include "codec/number.h"
#include "data/value.h"

namespace varpulis::codec {

/// The fields of one line, in its order. Names and texts are views into the line, into constants or into what the record keeps.
class LogRecord {
 public:
  struct Field {
    std::string_view name;
    data::Kind kind = data::Kind::text;  // text, integer, real, boolean, or map: any value, in `nested`
    std::string_view text;
    bool in_line = true;  // the text is a view into the line
    Number number;
    data::Value nested;
  };

  void clear();
  void add(Field field) { fields_.push_back(std::move(field)); }
  void add_text(std::string_view name, std::string_view text, bool in_line = true) {
    // Filled in place: copying a field that was just written stalls the processor.
    Field& field = fields_.emplace_back();
    field.name = name;
    field.text = text;
    field.in_line = in_line;
  }
  /// A text that does not stand in the line as it is.
  void add_decoded(std::string_view name, std::string text);
  void add_integer(std::string_view name, std::int64_t value);
  void add_map(std::string_view name, data::Map map);
  /// What the text is by itself: an int, a float, true or false, else the text. Numbers in names' clothes (`007`, `12e4`) stay texts.
  [[nodiscard]] static Field inferred(std::string_view name, std::string_view text);
  void add_value(std::string_view name, std::string_view text) { add(inferred(name, text)); }
  /// A value of any kind, and how the line writes it in JSON, if it does.
  void add_json(std::string_view name, std::string_view json, data::Value value);
  /// Keeps the parsed line for keyword searches, unless it is a field already or longer than a string can be.
  void add_raw_line(std::string_view line, const EventLimits& limits);
  void remove(std::string_view name);
  /// Puts a text field in front, in place of any field of that name.
  void set_first(std::string_view name, std::string_view text);
  /// Appends further lines, each preceded by a line feed, to the field `line`, `message` or `msg`; without one they become `message`.
  void append_lines(std::string_view lines);
  /// Keeps a name that is not in the line as it is, until clear().
  [[nodiscard]] std::string_view keep(std::string name) { return decoded_.emplace_back(std::move(name)); }
  [[nodiscard]] const std::vector<Field>& fields() const { return fields_; }
  [[nodiscard]] const Field* find(std::string_view name) const;
  /// Also of a value that was added without a text.
  [[nodiscard]] std::string_view text_of(const Field& field);

  const void* header = nullptr;  // ParserState::header at this record, set by the caller
  std::string_view type;         // empty: the record names none
  std::string_view error;        // why LogFormat::read() failed; may be empty
  std::string_view time;         // where the line tells it; empty: nowhere
  ReadCounts counts;             // what was cut or replaced in the values of add_json()

 private:
  std::vector<Field> fields_;
  std::deque<std::string> decoded_;
};

/// What a parser carries through one file or message. The caller owns it, and restores it when it goes back.
struct ParserState {
  std::uint64_t word = 0;
  std::string text = {};
  std::shared_ptr<const void> header =
      nullptr;  // what read() needs, such as field names; replace it only if it changes
};

/// The next part of an input whose records are not lines.
struct Frame {
  std::size_t bytes = 0;        // 0: more input is needed
  bool is_record = true;        // false: the bytes lie between records
  std::string_view error = {};  // no further record can be found: this ends the input
  std::string_view fault = {};  // why bytes that are not a record, possibly none, are reported as a bad one
  std::string note = {};        // for the user; only the first is shown
};

/// The parser of one format. A record may be read several times, and in any order.
class LogFormat {
 public:
  /// Lines are passed as UTF-8. Other records are passed as they are: the parser validates their encoding.
  enum class Framing : std::uint8_t { lines, text, binary };

  virtual ~LogFormat() = default;
  /// The type of its events, unless the user says another.
  [[nodiscard]] virtual std::string_view name() const = 0;
  /// Takes a line apart that is not empty. False: it is none of this format.
  virtual bool read(std::string_view line, LogRecord& record) = 0;
  /// Called for a line that begins with `#`. True: it is a directive or a comment, not a record.
  virtual bool read_directive(std::string_view /*line*/, ParserState& /*state*/) { return false; }
  /// The initial ParserState::header of messages, from the `columns` of a connector.
  [[nodiscard]] virtual std::shared_ptr<const void> header_of(std::string_view /*columns*/) const { return nullptr; }
  /// Whether lines may be partial ones (cri_line.h), which the caller joins before read().
  [[nodiscard]] virtual bool has_partial_lines() const { return false; }
  [[nodiscard]] virtual Framing framing() const { return Framing::lines; }
  /// Unless records are lines: the frame at the front of `bytes`. What is left at the end of the input is a record.
  [[nodiscard]] virtual Frame frame(std::string_view /*bytes*/, bool /*is_last*/, ParserState& /*state*/) { return {}; }

  /// As read(), for a line that may be followed by continuation lines.
  bool read_lines(std::string_view lines, LogRecord& record);
};

/// The size up to which lines are appended to a multiline record: one that no limit cuts.
[[nodiscard]] std::size_t multiline_bytes_max(const EventLimits& limits);

/// For FormatDescriptor::make_parser.
template <typename Parser>
[[nodiscard]] std::unique_ptr<LogFormat> make_parser([[maybe_unused]] const DecodeOptions& options) {
  if constexpr (std::is_default_constructible_v<Parser>) return std::make_unique<Parser>();
  else return std::make_unique<Parser>(options);
}

/// The plain time with which a line of `lines` begins, perhaps in a bracket; empty when there is none.
[[nodiscard]] std::string_view time_in_front_of(std::string_view line);
/// Takes the next line off `rest`, and returns it without trailing blanks.
[[nodiscard]] std::string_view next_log_line(std::string_view& rest);
/// The text up to the next blank; takes it and the blanks behind it off `rest`.
[[nodiscard]] std::string_view next_log_word(std::string_view& rest);
/// The time at the front of a line, as far as it can be told without reading it: `2026-03-02T09:00:01Z`, `2026-03-02 09:00:01,123`,
/// `Mar  2 09:00:01`. Takes it and the blanks behind it off `rest`; empty when there is none.
[[nodiscard]] std::string_view take_log_time(std::string_view& rest);

}  // namespace varpulis::codec
