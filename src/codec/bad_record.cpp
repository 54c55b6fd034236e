#include "codec/bad_record.h"

#include <algorithm>

#include "base/hinted_message.h"
#include "codec/json_scanner.h"
#include "codec/padding.h"
#include "codec/record_faults.h"
#include "codec/time_order.h"
#include "codec/utf8.h"

namespace varpulis::codec {
namespace {

/// The remedy for an error that follows the valid beginning `before`.
std::string_view json_syntax_remedy(std::string_view before) {
  bool is_in_string = false;
  for (std::size_t i = 0; i < before.size(); ++i) {
    if (before[i] == '"') is_in_string = !is_in_string;
    else if (before[i] == '\\') ++i;
  }
  if (is_in_string)
    return R"(end each string with a quote; inside it, write a backslash as \\, a tab as \t, and other characters )"
           R"(as UTF-8 or as complete \u escapes)";
  return "JSON requires matching brackets, commas between items but not after the last, double quotes around names and "
         "strings, a colon after each name, numbers such as -1.5, and lowercase true, false and null";
}

/// Scans a rejected record again, so that decoding does not have to track the position of an error.
std::string json_position_and_hint(std::string_view cause, std::string_view raw) {
  if (!raw.starts_with('{')) return {};
  std::string text(raw);
  pad(text);
  const EventLimits limits{};
  ReadCounts counts;
  JsonScanner scanner(limits, counts);
  scanner.accepts_not_finite = true;
  scanner.at = text.data();
  if (scanner.skip_value() || scanner.error() != cause) return {};
  const auto offset = static_cast<std::size_t>(scanner.at - text.data());
  if (offset >= raw.size())
    return " (the record ends too early). Hint: close every string and bracket, and check that the record was not "
           "truncated";
  if (raw[offset] == '\n' || raw[offset] == '\r') return {};  // the scanner reads a single line
  return fmt::format(" (at byte {} of the record: `{}`). Hint: {}", offset + 1, excerpt(raw.substr(offset)),
                     json_syntax_remedy(raw.substr(0, offset)));
}

std::string_view bad_record_remedy(std::string_view cause) {
  if (cause == record_fault::event_syntax || cause == record_fault::field_syntax)
    return R"(correct the record to the form `Type { id: "a", v: 1 }` or `{"event_type": "Type", "v": 1}`, )"
           "or select another format with --format";
  if (cause == record_fault::long_payload || cause == record_fault::long_record || cause == record_fault::long_line)
    return "a record is limited to 1 MB; split it, or remove its large fields";
  if (cause == record_fault::batch_time) return "write the time in milliseconds, as in `BATCH 1000`";
  if (cause == record_fault::open_quote) return "close the quoted cell, and double each quote inside it";
  return "correct the record, or select the format that the input really has: --format for a file, `format` for a "
         "connector";
}

/// For a cause without a hint of its own. It is not stored with the dead letter.
std::string bad_record_hint(std::string_view cause, std::string_view raw) {
  const std::string of_json = json_position_and_hint(cause, raw);
  return of_json.empty() ? fmt::format("{}{}", hint_marker, bad_record_remedy(cause)) : of_json;
}

std::string describe_bad_record(std::string_view cause, std::string_view raw) {
  const std::string quote = is_utf8(raw) ? ": " + excerpt(raw) : "";
  if (cause.find(hint_marker) != std::string_view::npos) return before_hint(std::string(cause), quote);
  return fmt::format("{}{}{}", cause, quote, bad_record_hint(cause, raw));
}

}  // namespace

ReadCounts& ReadCounts::operator+=(const ReadCounts& other) {
  events += other.events;
  bad_records += other.bad_records;
  texts_cut += other.texts_cut;
  arrays_cut += other.arrays_cut;
  fields_dropped += other.fields_dropped;
  values_too_deep += other.values_too_deep;
  cells_unfit += other.cells_unfit;
  times_unread += other.times_unread;
  times_back += other.times_back;
  times_forward += other.times_forward;
  times_ambiguous += other.times_ambiguous;
  times_nonexistent += other.times_nonexistent;
  values_not_finite += other.values_not_finite;
  decimals_rounded += other.decimals_rounded;
  return *this;
}

void add_findings(std::vector<Finding>& to, const std::vector<Finding>& more) {
  for (const Finding& finding : more) {
    if (std::ranges::find(to, finding.topic, &Finding::topic) == to.end()) to.push_back(finding);
  }
}

std::string excerpt(std::string_view text) {
  static constexpr std::size_t bytes_max = 60;
  if (!is_utf8(text)) return "(not UTF-8)";
  std::string out(utf8_prefix(text, bytes_max));
  std::ranges::replace_if(out, [](char c) { return static_cast<unsigned char>(c) < 0x20 || c == 0x7f; }, ' ');
  return out.size() < text.size() ? out + "..." : out;
}

void Faults::bad(std::uint64_t line, std::uint64_t offset, std::string_view cause, std::string_view raw) {
  if (is_silent_) return;
  ++counts.bad_records;
  if (options_.sink != nullptr) {
    options_.sink->add({.source = options_.source, .line = line, .offset = offset, .cause = cause, .raw = raw});
  }
  static constexpr std::string_view topic = "record";
  if (options_.strict) stop_at(line, describe_bad_record(cause, raw));
  else if (wants(topic))
    tell(topic,
         fmt::format("{}, line {} is not a valid event: {}", options_.source, line, describe_bad_record(cause, raw)));
}

bool Faults::wants(std::string_view topic) const {
  return !is_silent_ && std::ranges::find(findings_, topic, &Finding::topic) == findings_.end();
}

void Faults::set_silent(bool is_silent) {
  is_silent_ = is_silent;
  counts = {};
  untimed = 0;
}

void Faults::misread(std::uint64_t line, std::string_view topic, std::string_view cause) {
  if (is_silent_) return;
  if (options_.strict) stop_at(line, cause);
  else if (wants(topic)) tell(topic, fmt::format("{}, line {}: {}", options_.source, line, cause));
}

void Faults::tell(std::string_view topic, std::string text, Severity severity) {
  findings_.push_back({.topic = std::string(topic), .text = std::move(text), .severity = severity});
}

void Faults::count_not_finite(std::uint64_t values) {
  static constexpr std::string_view topic = "not-finite";
  counts.values_not_finite += values;
  if (values == 0 || !wants(topic)) return;
  tell(topic, fmt::format("{}: NaN and infinite values are not valid JSON and are read as null", options_.source),
       Severity::note);
}

void Faults::tell_first(std::string_view topic, std::string text) {
  findings_.push_back({.topic = std::string(topic), .text = std::move(text), .comes_first = true});
}

/// What matters where the program asks for time.
void Faults::add_findings_of_order(std::vector<Finding>& all) const {
  const StepCounts steps{.forward = std::max<std::uint64_t>(counts.times_forward, 1) - 1, .back = counts.times_back};
  // One step back may be a late event.
  if (steps.runs_backwards() && counts.events > 2) {
    all.push_back(
        {.topic = "backwards",
         .text = fmt::format(
             "{}: events are in reverse order (newest first) and are processed as they arrive. .watermark reorders "
             "them "
             "by time, but events with equal timestamps stay reversed. Hint: read them from a file with --order time, "
             "which reverses the whole input",
             options_.source)});
  }
  static constexpr std::int64_t year_1971 = 365 * ns_per_day;  // offsets, as in `@5s`, are no dates
  if (untimed > 0 && times.last.ns >= year_1971) {
    all.push_back({.topic = "untimed",
                   .text = fmt::format("{}: some events have no timestamp, so for {} they are dated 1970-01-01. Hint: "
                                       "declare the timestamp field "
                                       "of each type: event Name @time(field: ...)",
                                       options_.source, options_.time_use)});
  }
}

std::vector<Finding> Faults::findings() const {
  std::vector<Finding> all = findings_;
  if (!options_.time_use.empty()) add_findings_of_order(all);
  if (types.has_override()) {
    all.push_back({.topic = types.has_requested_type() ? "type-overridden" : "type-absent",
                   .text = fmt::format("{}: {}", options_.source, types.describe()),
                   .severity = types.has_requested_type() ? Severity::note : Severity::warning});
  }
  if (!times.open_zone.empty()) {
    all.push_back(
        {.topic = "zone",
         .text = fmt::format(
             "{}: time zone abbreviation `{}` is ambiguous; assuming UTC. Hint: specify the zone with --time-zone",
             options_.source, times.open_zone)});
  }
  if (!times.serial_day.empty()) {
    all.push_back(
        {.topic = "serial-day",
         .text = fmt::format(
             "{}: the first timestamp, `{}`, is read as milliseconds since 1970. Hint: for spreadsheet serial dates, "
             "add --time-format excel",
             options_.source, times.serial_day)});
  }
  return all;
}

void Faults::stop_at(std::uint64_t line, std::string_view cause) {
  is_halted_ = true;
  if (!stop_)
    stop_ = Error(ErrorCode::invalid_data, fmt::format("{}: Error at line {}: {}", options_.source, line, cause));
}

}  // namespace varpulis::codec
