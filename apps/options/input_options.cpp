#include "apps/options/input_options.h"

#include <chrono>
#include <filesystem>

#include "formats/csv/csv_column_names.h"
#include "library/builtin_catalog.h"

namespace varpulis::app {

std::vector<Option> input_options(std::string_view format_name) {
  std::vector<std::string_view> formats = builtin_formats().names(codec::FormatUse::file);
  formats.insert(formats.begin(), "guess");
  return {
      {.name = format_name,
       .kind = ValueKind::choice,
       .value_name = "FORMAT",
       .default_value = "guess",
       .summary = "Input format; guess detects it from the file name, then from the content",
       .choices = std::move(formats)},
      {.name = "event-type",
       .kind = ValueKind::text,
       .value_name = "NAME",
       .summary = "Event type for records that specify none (CSV rows, JSON objects without event_type)"},
      {.name = "type-field",
       .kind = ValueKind::choice,
       .value_name = "MODE",
       .default_value = "auto",
       .summary = "Whether event_type, type and EventID set the type of a record; with none they are ordinary fields, "
                  "and all records have the "
                  "type of --event-type",
       .choices = {"auto", "none"}},
      {.name = "time-field",
       .kind = ValueKind::text,
       .value_name = "FIELD",
       .summary = "Field that holds the event time: a name, a path (payload.ts_ms) or two fields (Date,Time); none "
                  "disables detection. Default: "
                  "timestamp, or else a field whose values are ordered times"},
      {.name = "time-format",
       .kind = ValueKind::text,
       .value_name = "FORMAT",
       .summary = "Timestamp format in strptime syntax, such as '%d/%m/%Y %H:%M:%S', with %f for fractional seconds; "
                  "or excel for spreadsheet "
                  "serial dates"},
      {.name = "time-zone",
       .kind = ValueKind::text,
       .value_name = "ZONE",
       .summary = "Time zone for timestamps that specify none, such as Europe/Copenhagen. Default: UTC"},
      {.name = "time-unit",
       .kind = ValueKind::choice,
       .value_name = "UNIT",
       .default_value = "auto",
       .summary = "Unit of numeric timestamps; auto infers it from the magnitude",
       .choices = {"auto", "s", "ms", "us", "ns"}},
      {.name = "records",
       .kind = ValueKind::text,
       .value_name = "PATH",
       .summary = "Path of the XML elements (channel/item) or JSON array (Records[], "
                  "resourceLogs[].scopeLogs[].logRecords[]) with the events. "
                  "Enclosing fields are available in _parent"},
      {.name = "columns",
       .kind = ValueKind::text,
       .value_name = "NAME:TYPE,...",
       .summary = "Types of CSV columns: int, float, str, bool or timestamp. Default: the types of the declared event, "
                  "or else inferred from the first "
                  "1,000 rows"},
      {.name = "column-names",
       .kind = ValueKind::text,
       .value_name = "NAME,...",
       .summary = "Names of the columns of a CSV without a header. Default: the fields of the declared event, else "
                  "column1, column2 and so on"},
      {.name = "decimal",
       .kind = ValueKind::choice,
       .value_name = "MARK",
       .default_value = "auto",
       .summary = "Decimal separator for ambiguous CSV numbers such as 1,234 and 1.234",
       .choices = {"auto", "comma", "point"}},
      {.name = "header-line",
       .kind = ValueKind::integer,
       .value_name = "N",
       .summary = "Line number of the CSV header. Default: detected automatically, skipping any lines before the table",
       .minimum = 1},
      {.name = "sheet",
       .kind = ValueKind::text,
       .value_name = "NAME",
       .summary =
           "Sheet of an Excel workbook: a name, a number from 1, or * for all. Default: the first visible sheet"},
      {.name = "multiline",
       .summary = "Append log lines without a time, such as stack traces, to the record before them"},
      {.name = "encoding",
       .kind = ValueKind::text,
       .value_name = "NAME",
       .summary = "Character encoding of the input, such as windows-1252 or shift_jis. Default: detect UTF-8 or "
                  "UTF-16, and fall back to Windows-1252"},
      {.name = "dead-letter",
       .kind = ValueKind::file,
       .value_name = "FILE",
       .default_value = "varpulis-dlq.jsonl",
       .summary = "Dead-letter file, created on first use, to which bad records are appended as JSON Lines with line, "
                  "cause and text. With none, bad "
                  "records are only counted"},
      {.name = "strict",
       .summary = "Stop at the first bad or misread record. By default, such records are counted and the first is "
                  "reported. Also fail if no Sigma rule could apply to the input"},
  };
}

Option equal_times_option() {
  return {.name = "tie-order",
          .kind = ValueKind::choice,
          .value_name = "ORDER",
          .default_value = "auto",
          .summary =
              "Order of events with equal timestamps after sorting: input order or reversed. auto reverses them if the "
              "input is ordered "
              "newest first",
          .choices = {"auto", "keep", "reverse"}};
}

bool keeps_bad_records(const Invocation& invocation) { return invocation.text("dead-letter") != "none"; }

namespace {

/// "zip:str,v:float" as pairs; a part without a colon has no type, which the reader refuses.
std::vector<std::pair<std::string, std::string>> column_types(std::string_view list) {
  std::vector<std::pair<std::string, std::string>> types;
  while (!list.empty()) {
    const std::string_view part = list.substr(0, list.find(','));
    const std::size_t colon = std::min(part.rfind(':'), part.size());
    types.emplace_back(part.substr(0, colon), part.substr(std::min(colon + 1, part.size())));
    list.remove_prefix(std::min(part.size() + 1, list.size()));
  }
  return types;
}

}  // namespace

codec::ReaderOptions reader_options(const Invocation& invocation, const std::string& path,
                                    std::string_view format_name) {
  codec::ReaderOptions options;
  options.csv.column_types = column_types(invocation.text("columns"));
  options.path = path;
  options.expands_path = true;
  options.table.sheet = invocation.text("sheet");
  std::error_code error;
  if (const auto folder = std::filesystem::temp_directory_path(error); !error)
    options.table.temporary_directory = folder.string();
  options.formats = &builtin_formats();
  options.format = options.formats->find(invocation.text(format_name), codec::FormatUse::file);
  const std::string unit = invocation.text("time-unit");
  options.decode.event_type = invocation.text("event-type");
  options.decode.is_event_type_explicit = !options.decode.event_type.empty();
  options.decode.ignores_type_members = invocation.text("type-field") == "none";
  options.decode.is_multiline = invocation.has("multiline");
  options.csv.column_names = codec::split_column_names(invocation.text("column-names"));
  options.times = {{.event = {},
                    .field = invocation.text("time-field"),
                    .format = invocation.text("time-format"),
                    .zone = invocation.text("time-zone")}};
  options.records = invocation.text("records");
  options.now = EventTime{std::chrono::nanoseconds(std::chrono::system_clock::now().time_since_epoch()).count()};
  if (unit == "s") options.decode.time_unit = codec::TimeUnit::seconds;
  if (unit == "ms") options.decode.time_unit = codec::TimeUnit::milliseconds;
  if (unit == "us") options.decode.time_unit = codec::TimeUnit::microseconds;
  if (unit == "ns") options.decode.time_unit = codec::TimeUnit::nanoseconds;
  const std::string decimal = invocation.text("decimal");
  if (decimal == "comma") options.csv.decimal = codec::DecimalMark::comma;
  if (decimal == "point") options.csv.decimal = codec::DecimalMark::point;
  if (invocation.has("header-line"))
    options.csv.header_line = static_cast<std::uint64_t>(invocation.integer("header-line"));
  const std::string equal_times = invocation.text("tie-order");
  if (equal_times == "keep") options.equal_times = codec::EqualTimes::keep;
  if (equal_times == "reverse") options.equal_times = codec::EqualTimes::reverse;
  options.encoding = invocation.text("encoding");
  options.strict = invocation.has("strict");
  return options;
}

}  // namespace varpulis::app
