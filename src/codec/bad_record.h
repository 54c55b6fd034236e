#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/diagnostic.h"
#include "base/result.h"
#include "codec/time_text.h"
#include "codec/type_overrides.h"

namespace varpulis::codec {

/// A record that is not an event. The views are valid during the call that gets it.
struct BadRecord {
  std::string_view source;   // file name, or "<stdin>"
  std::uint64_t line = 0;    // 1-based, of the record's first line
  std::uint64_t offset = 0;  // bytes of the uncompressed input before the record
  std::string_view cause;
  std::string_view raw;  // the record as it came; of an overlong one the beginning
  std::string_view origin = {};  // of a message, in place of line and offset: members of a JSON object, such as `"connector": "In", "topic": "orders"`
};

/// Takes bad records (dead_letter.h).
class BadRecords {
 public:
  virtual ~BadRecords() = default;
  virtual void add(const BadRecord& record) = 0;
};

/// What a reader counted. Nothing is dropped or changed silently.
struct ReadCounts {
  std::uint64_t events = 0;
  std::uint64_t bad_records = 0;
  std::uint64_t texts_cut = 0;        // texts above EventLimits::text_bytes_max
  std::uint64_t arrays_cut = 0;       // arrays above array_elements_max
  std::uint64_t fields_dropped = 0;   // fields above fields_max
  std::uint64_t values_too_deep = 0;  // nested below depth_max: null
  std::uint64_t cells_unfit = 0;      // CSV cells that are not of their column's type
  std::uint64_t times_unread = 0;     // events whose time is not where it should be, or cannot be read
  std::uint64_t times_back = 0;       // events that are earlier than the one before them
  std::uint64_t times_forward = 0;    // events that are later than the one before them, or the first
  std::uint64_t times_ambiguous = 0;    // local times in the hour that daylight saving repeats
  std::uint64_t times_nonexistent = 0;  // local times in the hour that daylight saving skips
  std::uint64_t values_not_finite = 0;  // bare NaN and infinities in JSON: null
  std::uint64_t decimals_rounded = 0;   // decimals that have more digits than a float

  ReadCounts& operator+=(const ReadCounts& other);
  /// With the bad records and times of `other`: what scanning finds out. All else counts when a record is decoded.
  [[nodiscard]] ReadCounts with_scanned(const ReadCounts& other) const {
    ReadCounts result = *this;
    result.bad_records = other.bad_records;
    result.times_unread = other.times_unread;
    result.times_ambiguous = other.times_ambiguous;
    result.times_nonexistent = other.times_nonexistent;
    result.times_back = other.times_back;
    result.times_forward = other.times_forward;
    return result;
  }
};

/// What there is to say about an input, once: place, cause and remedy.
struct Finding {
  std::string topic;  // of several with one topic the first is enough
  std::string text;
  Severity severity = Severity::warning;
  bool comes_first = false;  // results make no sense without it: it is told before them
};
/// Adds those whose topics are new.
void add_findings(std::vector<Finding>& to, const std::vector<Finding>& more);
/// The beginning of what stands in an input, on one line, for messages.
[[nodiscard]] std::string excerpt(std::string_view text);

/// Where decoders report; one for each input.
class Faults {
 public:
  struct Options {
    std::string source;
    BadRecords* sink = nullptr;  // may be null; outlives the reader
    bool strict = false;         // the first record that is bad or misread ends the input with an error
    std::string time_use = {};   // as in DecodeOptions
  };
  explicit Faults(Options options) : options_(std::move(options)) {}

  [[nodiscard]] const Options& options() const { return options_; }
  void set_sink(BadRecords* sink) { options_.sink = sink; }

  void bad(std::uint64_t line, std::uint64_t offset, std::string_view cause, std::string_view raw);
  /// Something of a record that is not read as it is meant; the caller also counts it. The record is taken all the
  /// same, unless there is a reason to stop() afterwards.
  void misread(std::uint64_t line, std::string_view topic, std::string_view cause);
  /// Something to be told that is no reason to stop.
  void tell(std::string_view topic, std::string text, Severity severity = Severity::warning);
  /// Counts bare NaN and infinities of a JSON record, and reports the first.
  void count_not_finite(std::uint64_t values);
  /// A warning that is to be read before the first result.
  void tell_first(std::string_view topic, std::string text);
  /// What was told turns out not to be so.
  void take_back(std::string_view topic) { std::erase_if(findings_, [topic](const Finding& finding) { return finding.topic == topic; }); }
  /// Whether misread() would do anything with this topic: worth making its text.
  [[nodiscard]] bool wants(std::string_view topic) const;
  /// Ends the input with an error that is not about one record.
  void fail(Error error) {
    if (!stop_) stop_ = std::move(error);
    is_halted_ = true;
  }
  /// Makes the decoder stop at the current record until more of the input is there.
  void await_sample() { is_halted_ = true; }
  void end_wait() { is_halted_ = stop_.has_value(); }
  /// There is an error, or a sample is awaited.
  [[nodiscard]] bool is_halted() const { return is_halted_; }
  /// While it is silent nothing is reported. What was counted meanwhile is forgotten when that ends.
  void set_silent(bool is_silent);
  /// The error that ends the input: the first bad record in strict mode, or what fail() was told.
  [[nodiscard]] const std::optional<Error>& stop() const { return stop_; }
  [[nodiscard]] const std::string& source() const { return options_.source; }
  [[nodiscard]] std::vector<Finding> findings() const;
  /// The findings without those that are derived from the members below.
  [[nodiscard]] const std::vector<Finding>& reported() const { return findings_; }

  ReadCounts counts;
  InputTimes times;
  TypeOverrides types;
  std::uint64_t untimed = 0;  // records that have no field for their time

 private:
  void stop_at(std::uint64_t line, std::string_view cause);
  void add_findings_of_order(std::vector<Finding>& all) const;

  Options options_;
  std::optional<Error> stop_;
  std::vector<Finding> findings_;
  bool is_silent_ = false;
  bool is_halted_ = false;
};

}  // namespace varpulis::codec
