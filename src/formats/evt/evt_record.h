#pragma once
#include <memory>

#include "formats/shared/time/asked_time.h"

namespace varpulis::codec {

class EvtLayouts;
struct EvtLayout;

/// Decodes the event form of `.evt` lines: `Type { field: value, ... }` or `Type(value, ...)`, whose fields are field_0, field_1, ...
/// A value is, in this order: `true`, `false`, `null` or `nil`; a text in double or single quotes; a number; an array `[...]`; a map
/// `{field: value, ...}`; else the raw text up to the comma or bracket that ends it. A backslash protects the next character.
/// Behind the event may stand semicolons and a comment.
///
/// Lines that are laid out like earlier ones are read at once (evt_known_record.cpp), as JsonRecordDecoder does it.
class EvtRecordDecoder {
 public:
  EvtRecordDecoder(const DecodeOptions& options, Faults& faults);
  ~EvtRecordDecoder();
  EvtRecordDecoder(const EvtRecordDecoder&) = delete;
  EvtRecordDecoder& operator=(const EvtRecordDecoder&) = delete;

  /// As JsonRecordDecoder::read().
  [[nodiscard]] bool read(const char* begin, const char* end, const std::shared_ptr<const void>* owner,
                          data::EpochBuilder* builder);

  /// Keeps in mind how the line is laid out that read() has just read, from its offset to behind its line feed.
  void learn(std::string_view line);
  void forget_history();
  [[nodiscard]] bool has_learnt() const { return layouts_ != nullptr; }
  /// Where the line at the front of `text` is laid out like one before: its end, behind the line feed. Null: it is for read(). `takes_utf8`: so is any
  /// line beyond ASCII, unless the input is known to be UTF-8.
  [[nodiscard]] const char* recognise(std::string_view text, bool takes_utf8);
  /// What that line says in front of the event.
  [[nodiscard]] std::optional<EventTime> recognised_offset() const { return offset_; }
  /// Does with that line what read() would do, which can't fail.
  void read_recognised(const std::shared_ptr<const void>* owner, data::EpochBuilder& builder);
  /// As JsonRecordDecoder::forget_types().
  void forget_types();

  /// As JsonRecordDecoder::take_back().
  void take_back() {
    type_->abandon_row();
    faults_.counts = counts_before_;
  }

  [[nodiscard]] data::TypeBuilder* type() const { return type_; }
  /// The time in the reader's time field, if there is one.
  [[nodiscard]] const OwnTime& time() const { return time_; }
  [[nodiscard]] std::string_view error() const { return error_; }

 private:
  struct Parsed {
    data::Kind kind = data::Kind::null;  // null, boolean, integer, real, text; array for nested
    bool truth = false;
    bool in_input = true;  // the text is a view into the input
    Number number;
    std::string_view text;
    std::string_view raw;  // what stands in the input
    data::Value nested;
  };
  bool fail(std::string_view cause) {
    error_ = cause;
    return false;
  }
  void skip_space() {
    while (*at_ == ' ' || *at_ == '\t') ++at_;
  }
  [[nodiscard]] bool is_value_end(char close) const { return at_ < end_ && (*at_ == ',' || *at_ == close); }
  bool named_fields();
  bool positional_fields();
  bool field_name(char close, std::string_view& name);
  /// What a field may be besides a value: the time, or a part of it.
  enum class TimeRole : std::uint8_t { none, whole, part };
  [[nodiscard]] TimeRole role_of(std::string_view name);
  bool field_value(data::ColumnBuilder* column, std::string_view name, char close);
  [[nodiscard]] bool append_time_part(std::string_view field, std::string& text) const;
  bool simple_value(data::ColumnBuilder* column, char close);
  bool parse(Parsed& out, char close, std::size_t depth);
  bool parse_quoted(Parsed& out);
  void parse_raw(Parsed& out, char close);
  bool parse_array(data::Value& out, std::size_t depth);
  bool parse_map(data::Value& out, std::size_t depth);
  bool skip_nested();
  bool behind_event();
  [[nodiscard]] data::Value to_value(Parsed& parsed);
  [[nodiscard]] bool fits_limits(const EvtLayout& layout, bool takes_utf8) const;
  [[nodiscard]] bool find_offset(const EvtLayout& layout);
  void write_known(data::ColumnBuilder& column, std::uint32_t value);

  const DecodeOptions& options_;
  Faults& faults_;
  TimeReader time_reader_;
  AskedTimes asked_times_;
  data::Map time_parts_;  // fields that a composed time is made of
  std::string event_type_;  // where the time depends on it
  ReadCounts counts_before_;
  std::vector<std::string> positional_names_;
  std::string decoded_;  // a quoted text with escapes

  std::unique_ptr<EvtLayouts> layouts_;  // null while there are none
  std::size_t records_seen_ = 0;         // by learn()
  EvtLayout* known_ = nullptr;           // of the line that recognise() has found
  std::optional<EventTime> offset_;      // of the same

  const char* at_ = nullptr;
  const char* end_ = nullptr;
  const std::shared_ptr<const void>* owner_ = nullptr;
  data::TypeBuilder* type_ = nullptr;
  OwnTime time_;
  std::string_view error_;
  std::size_t fields_ = 0;
};

}  // namespace varpulis::codec
