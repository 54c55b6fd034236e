// How a RecordSource selects the format of its input.
#include "formats/core_formats.h"
#include "formats/json/event_list.h"
#include "formats/json/json_list.h"
#include "formats/shared/log/log_format.h"
#include "formats/shared/schema/row_source.h"
#include "input/file_set.h"
#include "input/format_guess.h"
#include "input/log_layout.h"
#include "input/record_source.h"
#include "input/sigma_input.h"

namespace varpulis::codec {
namespace {

constexpr std::string_view records_topic = "records", log_topic = "log";
constexpr std::size_t table_lines_judged = 200, export_lines_judged = 1000;

/// Whether the first member of the object that is no plain value is a list of objects, as far as the text goes.
bool may_have_list(std::string_view object) {
  const char* p = object.data() + 1;
  const char* const end = object.data() + object.size();
  while (p < end && *p != '[' && *p != '{' && *p != '}') {
    if (*p++ != '"') continue;
    for (p = find_text_end(p); p < end && *p == '\\'; p = find_text_end(p + 2)) {}
    if (p < end) ++p;
  }
  if (p >= end || *p != '[') return false;
  p = std::find_if_not(p + 1, end, [](char c) { return c == ' ' || (c >= '\t' && c <= '\r'); });
  return p < end && *p == '{';
}

}  // namespace

Result<void> RecordSource::begin() {
  const bool is_told = options_.format != nullptr;
  options_.format = format_by_name_;
  if (options_.format == nullptr || options_.format == &json_lines_format()) {
    // The first line decides; wait for it.
    while (!input_.at_end() && !has_line(input_.bytes()) &&
           input_.bytes().size() <= options_.decode.limits.line_bytes_max) {
      VARPULIS_CHECK(input_.fill());
    }
    if (options_.format == nullptr) VARPULIS_CHECK(guess_format());
  }
  const bool is_guessed = format_by_first_line_ != nullptr && format_by_first_line_ != &json_lines_format();
  if (is_guessed || (!is_told && options_.format == &csv_format())) {
    VARPULIS_TRY(const std::string_view front, read_front(log_lines_judged, 0));
    const std::string_view text = without_leading(front.empty() ? input_.bytes() : front, " \t\r\n");
    format_by_text_ = options_.formats->detect(DetectionStage::text, text);
  }
  use_guess();
  report_unused_options();
  verdict_.is_multiline = options_.decode.is_multiline;
  if (options_.decode.records && !options_.format->supports(FormatOption::records)) {
    return Error(ErrorCode::invalid_argument,
                 fmt::format("cannot select array `{}` because the input is not JSON. Hint: remove --records",
                             options_.decode.records->text()));
  }
  if (options_.format == &json_lines_format() && !is_told && !options_.decode.records) VARPULIS_CHECK(look_for_list());
  const bool may_be_csv_export = options_.decode.detects_layouts && format_by_name_ == &csv_format();
  const bool may_be_export =
      !is_told && (may_be_csv_export || format_by_name_ == nullptr || format_by_name_ == &json_lines_format());
  if (may_be_export && !options_.decode.records && options_.decode.reads_sigma_events)
    VARPULIS_CHECK(look_for_windows_export());
  if (may_be_export && options_.decode.reads_sigma_events) look_for_log_layout();
  return renew_decoder();
}

void RecordSource::look_for_log_layout() {
  // The search also runs without the option, because the verdict of an earlier run can replace this one.
  verdict_.detects_layouts = options_.decode.detects_layouts;
  if (options_.decode.records) return;
  if (options_.format == &json_lines_format()) records_by_layout_ = detect_cloud_batch(input_.bytes(), options_.decode);
  else format_by_layout_ = detect_linux_log(front_lines(input_.bytes(), export_lines_judged, true), *options_.formats);
  if (records_by_layout_ || format_by_layout_ != nullptr) use_guess();
}

Result<void> RecordSource::look_for_windows_export() {
  // An indented event may still be arriving.
  if (front_lines(input_.bytes(), 1, true).find('}') == std::string_view::npos)
    VARPULIS_CHECK(read_front(2 * log_lines_judged, pause_ms));
  VARPULIS_CHECK(read_front(export_lines_judged, 0));
  const std::string_view front = front_lines(input_.bytes(), export_lines_judged, true);
  const FormatDescriptor* windows = nullptr;
  if (options_.decode.detects_layouts) windows = detect_windows_export(front, *options_.formats, ExportSyntax::csv);
  if (windows == nullptr && format_by_name_ != &csv_format())
    windows = detect_windows_export(front, *options_.formats, ExportSyntax::json_or_xml);
  if (windows != nullptr) {
    format_by_text_ = windows;
    use_guess();
  }
  return {};
}

void RecordSource::begin_rows() {
  // Unlike in JSON, `type` is an ordinary column.
  if (const schema::SchemaPtr columns = rows_->row_schema(); !columns || !columns->has_field("event_type"))
    options_.decode.ignores_type_members = true;
  if (!options_.decode.records) return;
  std::exchange(rows_, nullptr)->use_json(options_.decode.time_zone);
  format_by_name_ = &json_lines_format();
}

Result<void> RecordSource::begin_table() {
  options_.format = format_by_name_;
  options_.csv.delimiter = ',';
  if (std::exchange(names_type_by_path_, false)) options_.decode.event_type = event_type_of_table(options_);
  if (rows_ != nullptr) VARPULIS_CHECK(input_.fill());
  else VARPULIS_CHECK(read_front(1, -1));
  if (options_.format != &csv_format() && !options_.csv.column_types.empty())
    faults_.tell("columns-unused",
                 fmt::format("{}: --columns has no effect, because the file declares its types", name()));
  return begin();
}

Result<std::string_view> RecordSource::read_front(std::size_t lines, int wait_ms) {
  static constexpr std::size_t bytes_max = 1U << 20U;
  const auto has_lines = [this, lines] {
    return static_cast<std::size_t>(std::ranges::count(front_lines(input_.bytes(), lines, false), '\n')) >= lines;
  };
  while (!input_.at_end() && input_.bytes().size() < bytes_max && !has_lines() && input_.ready(wait_ms))
    VARPULIS_CHECK(input_.fill());
  return front_lines(input_.bytes(), lines, input_.at_end());
}

Result<void> RecordSource::guess_format() {
  options_.format = format_by_first_line_ = format_of_first_line(input_.bytes(), *options_.formats);
  const CsvOptions& csv = options_.csv;
  if (!csv.column_names.empty() && options_.format != &json_lines_format()) {
    options_.format = format_by_first_line_ = &csv_format();
    return {};
  }
  if (options_.format->make_parser == nullptr && !input_.bytes().starts_with('{')) {
    // Any number is a day of a spreadsheet, and begins no line of a log.
    const TimeFormat* time_format = options_.decode.time_format.get();
    if (time_format != nullptr && time_format->text() == "excel") time_format = nullptr;
    VARPULIS_CHECK(
        read_front(log_lines_judged, may_be_log(input_.bytes(), options_.format, time_format) ? pause_ms : 0));
    VARPULIS_TRY(const std::string_view front, read_front(table_lines_judged, 0));
    verdict_.is_log = is_log(front, time_format);
    const bool has_csv_options = csv.header_line > 0 || !csv.column_types.empty() || csv.decimal != DecimalMark::open;
    is_unstructured_ =
        !verdict_.is_log && !has_csv_options && is_unstructured(front, options_.format, options_.decode.names_read);
    verdict_.is_log |= is_unstructured_;
  }
  const std::string_view text = without_leading(input_.bytes(), "\r\n");
  format_of_plain_log_ =
      options_.formats->detect(DetectionStage::plain_log, text.substr(0, text.find_first_of("\r\n")));
  verdict_.is_container_log =
      (verdict_.is_log || options_.format == &lines_format()) && format_of_plain_log_ != nullptr;
  return {};
}

void RecordSource::use_guess() {
  faults_.take_back(log_topic);
  // Earlier releases had no such stage, and a resumed run must skip the same records.
  options_.format = format_by_text_ != nullptr && !options_.decode.has_legacy_rules ? format_by_text_ : format_by_name_;
  if (format_by_layout_ != nullptr && verdict_.detects_layouts) options_.format = format_by_layout_;
  if (records_by_layout_) options_.decode.records = verdict_.detects_layouts ? records_by_layout_ : std::nullopt;
  if (options_.format == nullptr && verdict_.is_container_log) options_.format = format_of_plain_log_;
  if (options_.format != nullptr) return;
  options_.format = verdict_.is_log ? &lines_format() : format_by_first_line_;
  if (!verdict_.is_log) return;
  faults_.tell(
      log_topic,
      fmt::format("{}: {}, so each line is read as an event with the field `line` (equivalent to --format lines). Use "
                  "--format to select another "
                  "format",
                  faults_.source(),
                  is_unstructured_ ? "the input has no consistent separator" : "the lines start with a timestamp"),
      Severity::note);
}

void RecordSource::report_unused_options() {
  if (is_multiline() && !options_.format->supports(FormatOption::multiline)) {
    options_.decode.is_multiline = false;
    const std::string_view reason = options_.format->is_plain_text
                                        ? "every line of a container log has a timestamp"
                                        : "the input is not read as a log. Use --format lines if it is one";
    faults_.tell("multiline-unused",
                 fmt::format("{}: --multiline has no effect, because {}", faults_.source(), reason));
  }
  if (!options_.csv.column_names.empty() && !options_.format->supports(FormatOption::columns))
    faults_.tell(
        "column-names-unused",
        fmt::format("{}: --column-names has no effect, because the input is not read as CSV", faults_.source()));
}

Result<void> RecordSource::look_for_list() {
  if (has_line_suffix(options_.path)) return {};
  const auto object = [this] { return without_leading(input_.bytes(), " \t\r\n"); };
  if (!object().starts_with('{') || !may_have_list(object())) return {};
  BracketSearch brackets;
  const char* end = nullptr;
  // An input that goes on behind the object, or may do so, has one event a line.
  for (;;) {
    const std::string_view text = object();
    if (end == nullptr) end = brackets.find(text.data(), text.data() + text.size());
    const std::size_t size = end == nullptr ? text.size() : static_cast<std::size_t>(end - text.data());
    if (text.find_first_not_of(" \t\r\n", size) != std::string_view::npos) return {};
    if (input_.at_end()) break;
    if (size > JsonListDecoder::document_bytes_max || !input_.ready(pause_ms)) return {};
    VARPULIS_CHECK(input_.fill());
    if (end != nullptr) end = object().data() + size;  // the bytes may have moved
  }
  if (end == nullptr) return {};
  document_bytes_ = static_cast<std::size_t>(end - object().data());
  return choose_list();
}

Result<void> RecordSource::choose_list() {
  options_.decode.records.reset();
  faults_.take_back(records_topic);
  if (verdict_.rules < InputVerdict::Rules::takes_lists) return {};
  const std::string list =
      event_list_of(input_.bytes().substr(input_.bytes().find('{'), document_bytes_), options_.decode);
  if (list.empty()) return {};
  VARPULIS_TRY(options_.decode.records, RecordPath::parse(list));
  faults_.tell(
      records_topic,
      fmt::format("{}: reading events from the array `{}` (equivalent to --records {})", faults_.source(), list, list),
      Severity::note);
  return {};
}

}  // namespace varpulis::codec
