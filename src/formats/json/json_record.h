#pragma once
#include <deque>
#include <memory>
#include <span>

#include "codec/decoder.h"
#include "codec/json_member.h"
#include "codec/json_scanner.h"
#include "formats/shared/time/asked_time.h"
#include "formats/shared/time/own_time.h"

namespace varpulis::codec {

class IndexedJsonRecord;
class JsonLayouts;
class SharedMaps;
struct KnownJsonLayout;
struct PendingJsonField;
struct RowFilters;
struct ScannedRun;
struct ValueSpan;
struct LineValues;

/// Decodes JSON objects as events. The type of an event comes from
///  1. `event_type` (or `_event_type`): the envelope. Fields are the members of the object `data`, else all others but the envelope's
///     `timestamp` (or `_timestamp`), which is a field where it holds no time. A member beside `data` is a field if the
///     program names it and `data` has no member of that name, so that events which are passed on whole do not grow;
///  2. an integer `EventID`: a Windows or Sysmon record;
///  3. `type`;
///  4. the reader's option.
/// In 2 and 3 texts that are ints in their shortest form become ints, and the members that say what the record is are no fields.
/// In all of them texts of fields that are declared as numbers become numbers, and those declared as texts stay what they are.
///
/// One pass, on the assumption that the object is like the one before; when it turns out otherwise (`_event_type` behind other fields,
/// `data` twice, ...) the object is read again in two passes: members first, then their meaning.
///
/// Both passes take the members from a structural index where that pays (json_indexed_record.h), and otherwise from the
/// scanner, which also diagnoses every malformed record.
///
/// Lines that are laid out like earlier ones need neither (json_known_record.cpp): recognise() and read_recognised() do the same at once.
class JsonRecordDecoder {
 public:
  JsonRecordDecoder(const DecodeOptions& options, Faults& faults);
  ~JsonRecordDecoder();
  JsonRecordDecoder(const JsonRecordDecoder&) = delete;
  JsonRecordDecoder& operator=(const JsonRecordDecoder&) = delete;

  /// Rows that `filters` reject may lack fields (json_row_filter.h). They may be null, and outlive the decoder.
  void use_filters(const RowFilters* filters);
  /// Drops what earlier records taught it, so that it calls a builder exactly as a new decoder would.
  void forget_history();

  /// Reads the object in [begin, end), which a control character ends, into a row of `builder`, or only checks it when that is null. The
  /// row is not ended: the caller knows the time rules of its file. False: not an event, see error(); no row is left over.
  [[nodiscard]] bool read(const char* begin, const char* end, const std::shared_ptr<const void>* owner,
                          data::EpochBuilder* builder);

  /// Keeps in mind how the line is laid out that read() has just read, from its brace to behind its line feed.
  void learn(std::string_view line);
  [[nodiscard]] bool has_learnt() const { return layouts_ != nullptr; }
  /// Where the line at the front of `text`, which is at `offset` of the input, is laid out like one before: finds its time(). False: it is for read(),
  /// and nothing has happened. `takes_utf8`: so is any line beyond ASCII, unless the input is known to be UTF-8.
  [[nodiscard]] bool recognise(std::string_view text, std::uint64_t offset, bool takes_utf8 = false);
  /// Does with that line what read() would do, which can't fail.
  void read_recognised(const std::shared_ptr<const void>* owner, data::EpochBuilder& builder);
  /// Reads up to `lines_max` lines of that layout which follow it in `text`, and ends their events, whose times `keeper`
  /// keeps. Returns how many they are. To be called when the event of that line is ended.
  [[nodiscard]] std::size_t read_run(std::string_view text, std::size_t lines_max, TimeKeeper& keeper,
                                     ScannedRun scanned);
  /// Behind the line feed of that line, or of the last one of its run.
  [[nodiscard]] const char* recognised_end() const { return end_; }
  /// To be called before records are written to another builder, or to the same one after it was used by others.
  void forget_types();

  /// Drops the row that read() wrote, and what it counted.
  void take_back() {
    abandon();
    faults_.counts = counts_before_;
  }

  [[nodiscard]] data::TypeBuilder* type() const { return type_; }
  /// The time found in the object.
  [[nodiscard]] const OwnTime& time() const { return time_; }
  [[nodiscard]] std::string_view error() const { return scanner_.error(); }

 private:
  enum class Form : std::uint8_t { unknown, envelope, record, option };  // 1; 2 and 3; 4
  enum class Outcome : std::uint8_t { done, failed, surprised };
  struct Member {
    std::string_view key;
    const char* value;  // its first byte
  };

  void start(const char* begin, data::EpochBuilder* builder);
  bool build_index(std::string_view record);
  bool read_record(const char* begin, data::EpochBuilder* builder);
  /// Calls `visit(key, is_predicted)` for the members of the object at the scanner, with the scanner at their values.
  /// Members that are known to be unread may be left out.
  template <class Visit>
  Outcome for_each_member(Visit visit);
  [[nodiscard]] bool is_known_unread(std::string_view key) const;
  bool skip_value() { return is_indexed_ || scanner_.skip_value(); }
  bool indexed_field(std::string_view key, bool converts_integers);
  /// Writes `placeholder` instead if there is one, after building it from this field if it is missing.
  bool write_indexed(const PendingJsonField& pending, data::Value* placeholder);
  bool write_pending(bool may_reject);
  Outcome read_in_one_pass();
  bool read_in_two_passes();
  bool resolve_form();
  bool replay();
  Outcome member(std::string_view key, bool is_predicted);
  Outcome member_before_form(std::string_view key);
  void begin_type(Form form, std::string_view type);
  Outcome set_form(Form form, std::string_view type);
  bool data_object();
  bool members_before_data();
  /// Whether the program reads a field of the current type by this name.
  [[nodiscard]] bool is_named_by_program(std::string_view key) const;
  [[nodiscard]] bool is_field_beside_data(std::string_view key);
  bool field_beside_data(std::string_view key);
  void note_type();
  bool field(std::string_view key, bool is_predicted, bool converts_integers);
  [[nodiscard]] std::optional<Number> number_of_text(std::string_view key, std::string_view text, bool converts_integers) const;
  bool write(data::ColumnBuilder& column, std::string_view key, bool converts_integers);
  /// False: the object is not an annotation (codec/annotation.h).
  [[gnu::noinline]] bool write_annotated(data::ColumnBuilder& column, std::string_view key);
  bool write_long_or_escaped_text(data::ColumnBuilder& column, std::string_view key, bool converts_integers);
  /// Takes the value as the time if it is one, and tells whether it is. Returns the value's end, or null when it is not plain.
  const char* time_candidate(std::string_view key, int rank, bool& is_time);
  const char* unusual_time_candidate(std::optional<EventTime>& time);
  void note_unread_time(std::string_view key, bool is_unusual);
  void find_asked_time(const char* begin);
  void enter_object(bool& more);
  std::string_view next_member(bool& is_predicted);
  std::string_view escaped_name();
  bool after_member(bool& more);
  bool at_end();
  void abandon();

  /// One of the times of the record: it counts if it is the first, or of a better place.
  void take_time(EventTime time, int rank) {
    if (time_.time && rank > time_rank_) return;
    time_.time = time;
    time_.is_asked = rank == 0;
    time_rank_ = rank;
  }
  [[nodiscard]] bool checks_others(bool takes_utf8);
  [[nodiscard]] bool find_known_time();
  [[nodiscard]] std::optional<EventTime> time_of_digits(const ValueSpan& span);
  [[nodiscard]] bool find_uses(KnownJsonLayout& known, const LineValues& values) const;
  [[nodiscard]] bool plan_objects(KnownJsonLayout& known) const;
  void write_span(data::ColumnBuilder& column, std::uint32_t value);
  [[nodiscard]] std::size_t find_run_times(std::span<EventTime> times, TimeKeeper& keeper);
  void write_run(std::span<const EventTime> times);
  void write_run_values(data::ColumnBuilder& column, std::uint32_t member, std::size_t first_row,
                        std::pair<std::size_t, std::size_t> lines);

  static constexpr std::uint8_t records_before_first_layout = 8;  // a shorter input ends before a layout pays

  const DecodeOptions& options_;
  const RowFilters* filters_ = nullptr;
  Faults& faults_;
  JsonScanner scanner_;
  TimeReader time_reader_;
  AskedTimes asked_times_;
  JsonMembers members_of_text_;
  Form expected_form_ = Form::unknown;         // of the record before
  std::uint8_t records_before_learning_ = records_before_first_layout;
  std::uint16_t failures_to_learn_ = 0;
  const DeclaredFields* declared_ = nullptr;   // of the last type; null: it has no fields that texts depend on

  std::unique_ptr<JsonLayouts> layouts_;       // null while there are none
  std::unique_ptr<IndexedJsonRecord> indexed_;  // null before the first long record
  std::unique_ptr<SharedMaps> maps_;            // null before the first object of a layout
  KnownJsonLayout* known_ = nullptr;           // of the line that recognise() has found

  /// Times as numbers that begin with the same eight digits.
  struct DigitTimes {
    std::uint64_t front = 0;  // these digits
    std::uint32_t size = 0;   // digits in all; 0: there are none
    std::int64_t begin_ns = 0, unit_ns = 0;
  } digit_times_;

  // The record being read.
  const std::shared_ptr<const void>* owner_ = nullptr;
  const char* begin_ = nullptr;
  const char* end_ = nullptr;
  data::EpochBuilder* builder_ = nullptr;
  data::TypeBuilder* type_ = nullptr;  // null while unknown, and when only checking
  OwnTime time_;
  std::string time_text_;   // of a time that is written with escapes, or inside an object
  std::string event_type_;  // only where the time depends on it
  ReadCounts counts_before_;
  int time_rank_ = 0;  // of time_.time; smaller ones win
  Form form_ = Form::unknown;
  bool speculates_ = true;  // else the flags below are facts
  bool type_is_underscored_ = false, time_is_underscored_ = false, time_was_envelope_ = false, has_data_ = false;
  const char* data_value_ = nullptr;  // the `data` that counts; in one pass only once it is reached
  bool has_written_ = false;          // a field that the program reads
  bool is_typed_by_id_ = false;       // by `EventID`
  bool is_indexed_ = false;           // it is valid, and the scanner need not move past values
  std::size_t fields_ = 0;
  std::vector<Member> members_;  // not yet written
  std::deque<std::string> decoded_keys_;
};

}  // namespace varpulis::codec
