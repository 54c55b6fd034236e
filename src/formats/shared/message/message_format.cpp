#include "formats/shared/message/message_format.h"

#include <algorithm>

#include "codec/record_faults.h"
#include "codec/utf8.h"
#include "data/to_json.h"
#include "formats/csv/csv_layout.h"
#include "formats/csv/csv_record.h"
#include "formats/csv/csv_types.h"
#include "formats/shared/log/log_format.h"
#include "formats/shared/message/log_messages.h"
#include "formats/shared/message/parsed_message.h"
#include "formats/shared/text/encoding.h"
#include "formats/shared/time/own_time.h"

namespace varpulis::codec {
namespace {

std::string_view without_end(std::string_view line, std::string_view end = " \t\r\n") {
  return line.substr(0, line.find_last_not_of(end) + 1);
}

/// Packs the fields of one record.
class FieldWriter {
 public:
  explicit FieldWriter(const DeclaredFields* declared) : declared_(declared) {}

  void clear() { packed_.clear(); }
  [[nodiscard]] const std::string& text() const { return packed_; }
  [[nodiscard]] std::optional<DeclaredKind> declared(std::string_view name) const {
    if (declared_ == nullptr) return std::nullopt;
    const auto found = std::ranges::find(declared_->fields, name, &std::pair<std::string, DeclaredKind>::first);
    return found == declared_->fields.end() ? std::nullopt : std::optional(found->second);
  }

  void add_text(std::string_view name, std::string_view text) {
    ParsedField{.name = name, .text = text}.append_to(packed_);
  }
  void add_number(std::string_view name, Number number, std::string_view text) {
    const double real = number.is_integer ? 0 : number.as_real();
    if (declared(name) == DeclaredKind::text || real - real != 0)
      return add_text(name, text);  // infinity is no number of JSON
    ParsedField{.kind = ParsedField::Kind::number, .name = name, .number = number}.append_to(packed_);
  }
  void add_json(std::string_view name, std::string_view json) {
    ParsedField{.kind = ParsedField::Kind::json, .name = name, .text = json}.append_to(packed_);
  }

 private:
  const DeclaredFields* declared_;
  std::string packed_;
};

class LogMessages final : public MessageFormat {
 public:
  LogMessages(const FormatDescriptor& format, const MessageOptions& options, const DecodeOptions& program)
      : decoding_{.detects_layouts = program.detects_layouts,
                  .is_message = true,
                  .is_utf8 = options.is_utf8,
                  .records = options.records,
                  .names_read = program.detects_layouts ? program.names_read : std::vector<std::string>()},
        format_(format.make_parser(decoding_)),
        columns_(options.columns.empty() ? nullptr : format_->header_of(options.columns)),
        fields_(options.declared),
        is_multiline_(options.is_multiline) {}

  bool begins_record(std::string_view line, const TimeFormat* time_format) override {
    line = without_end(line);
    record_.clear();
    if (line.empty() || !format_->read(line, record_)) return false;
    if (!record_.time.empty()) return true;
    // No sample says where the time is, so only one in front or behind a level counts, and not one within a message.
    const std::optional<LineTime> time = first_time_in(line, time_format);
    if (!time || time->form.kind == LogTimeForm::Kind::day) return false;
    return time->form.place <= (time->form.kind == LogTimeForm::Kind::time_of_day ? 0 : 1);
  }

  void read(std::string_view payload, MessageRecords& records) override {
    if (format_->framing() != LogFormat::Framing::lines) return read_frames(payload, records);
    if (is_multiline_) {
      if (!without_end(payload).empty()) read_line(without_end(payload), records);
      return;
    }
    ParserState state{.header = columns_};
    record_.header = columns_.get();
    const std::string_view message = payload;
    // What is sent with a number in front may have line ends in it.
    const bool is_sent = payload.starts_with('<');
    while (!payload.empty()) {
      std::size_t end = payload.find('\n');
      while (is_sent && end < payload.size() && end + 1 < payload.size() && payload[end + 1] != '<')
        end = payload.find('\n', end + 1);
      end = std::min(end, payload.size());
      const std::string_view line = without_end(payload.substr(0, end));
      payload.remove_prefix(std::min(payload.size(), end + 1));
      const std::string_view unmarked = without_byte_order_mark(line);
      if (line.empty() || (unmarked.starts_with('#') && format_->read_directive(unmarked, state))) continue;
      record_.header = state.header.get();
      read_line(line, records);
    }
    if (columns_ && record_.header != state.header.get())
      records.bad("the directive differs from `columns`, and does not apply to later messages", message);
  }

 private:
  void read_frames(std::string_view rest, MessageRecords& records) {
    std::string utf8;
    if (format_->framing() == LogFormat::Framing::text &&
        (rest.starts_with("\xff\xfe") || rest.starts_with("\xfe\xff"))) {
      utf8 = rest;
      if (convert(utf8, "UTF-16")) rest = utf8;
    }
    const std::string_view message = rest;
    for (ParserState state;;) {
      Frame frame = format_->frame(rest, true, state);
      if (!frame.error.empty()) return records.bad(frame.error, rest);
      if (!frame.fault.empty()) records.bad(frame.fault, rest.empty() ? message : rest.substr(0, frame.bytes));
      if (rest.empty()) return;
      record_.header = state.header.get();
      if (frame.bytes == 0) frame = {.bytes = rest.size()};
      if (frame.is_record) read_line(rest.substr(0, frame.bytes), records);
      rest.remove_prefix(frame.bytes);
    }
  }

  void read_line(std::string_view line, MessageRecords& records) {
    record_.clear();
    if (format_->framing() == LogFormat::Framing::lines && !is_utf8(line)) return records.bad("not valid UTF-8", line);
    if (!(is_multiline_ ? format_->read_lines(line, record_) : format_->read(line, record_)))
      return records.bad(record_.error.empty() ? fmt::format("the line does not match format {}", format_->name())
                                               : std::string(record_.error),
                         line);
    if (decoding_.detects_layouts && format_->framing() == LogFormat::Framing::lines)
      record_.add_raw_line(line, decoding_.limits);
    fields_.clear();
    for (const LogRecord::Field& field : record_.fields()) {
      switch (field.kind) {
        case data::Kind::integer:
        case data::Kind::real: fields_.add_number(field.name, field.number, field.text); break;
        case data::Kind::boolean:
          fields_.add_json(field.name, field.number.as_integer() != 0 ? "true" : "false");
          break;
        case data::Kind::map:
          // JSON is passed on as it is written, so that the decoder counts what it cuts or replaces.
          fields_.add_json(field.name, field.text.empty() ? data::to_json(field.nested) : std::string(field.text));
          break;
        default: fields_.add_text(field.name, field.text);
      }
    }
    records.event(record_.type, record_.time, fields_.text());
  }

  DecodeOptions decoding_;
  std::unique_ptr<LogFormat> format_;
  std::shared_ptr<const void> columns_;
  LogRecord record_;
  FieldWriter fields_;
  bool is_multiline_;
};

/// A header and records of RFC 4180. Each cell is what it looks like by itself, unless its field is declared: other messages may never come.
class CsvMessages final : public MessageFormat {
 public:
  explicit CsvMessages(const MessageOptions& options)
      : ignores_types_(options.ignores_types), decimal_(options.decimal), fields_(options.declared) {
    if (!options.columns.empty()) take_header(options.columns);
    has_fixed_columns_ = !columns_.empty();
  }

  void read(std::string_view payload, MessageRecords& records) override {
    if (!is_utf8(payload)) return records.bad("not valid UTF-8", payload);
    bool has_header = has_fixed_columns_;
    std::size_t found = 0;
    const std::string_view whole = without_end(payload, "\r\n");
    for (std::string_view rest = whole; !rest.empty();) {
      const char* const begin = rest.data();
      const char* const end_of_text = begin + rest.size();
      bool is_open = false;
      const char delimiter = has_header ? splitter_.delimiter() : guess_csv_delimiter(rest.substr(0, rest.find('\n')));
      const char* const end = csv_record_end(begin, end_of_text, delimiter, is_open);
      const std::string_view record =
          without_end(rest.substr(0, end == nullptr ? rest.size() : static_cast<std::size_t>(end - begin)), "\r");
      rest.remove_prefix(end == nullptr ? rest.size() : static_cast<std::size_t>(end - begin) + 1);
      if (record.empty()) continue;
      if (end == nullptr && is_open) return records.bad(record_fault::open_quote, record);
      if (!has_header) {
        take_header(record);
        has_header = true;
        continue;
      }
      ++found;
      read_record(record, records);
    }
    if (found == 0 && !whole.empty())
      records.bad("the message contains only a header line; set `columns` if messages have no header", whole);
  }

 private:
  void take_header(std::string_view header) {
    splitter_ = CsvSplitter(guess_csv_delimiter(header));
    columns_.clear();
    if (!splitter_.split(header)) return;
    for (const CsvCell& cell : splitter_.cells()) columns_.emplace_back(cell.text);
  }

  void read_record(std::string_view record, MessageRecords& records) {
    if (!splitter_.split(record)) return records.bad("unexpected text after a closing quote", record);
    const std::vector<CsvCell>& cells = splitter_.cells();
    if (cells.size() != columns_.size())
      return records.bad(fmt::format("the record has {} cells, expected {}. Hint: write one cell for each column, and "
                                     "quote cells that contain the separator",
                                     cells.size(), columns_.size()),
                         record);
    if (std::ranges::equal(cells, columns_, {}, &CsvCell::text)) return;  // the header again
    fields_.clear();
    std::string_view type, time;
    std::size_t time_rank = std::size(own_time_fields);
    for (std::size_t i = 0; i < cells.size(); ++i) {
      if (!ignores_types_ && columns_[i] == "event_type" && !cells[i].is_null()) {
        type = cells[i].text;
        continue;
      }
      add(columns_[i], cells[i]);
      const auto rank =
          static_cast<std::size_t>(std::ranges::find(own_time_fields, columns_[i]) - std::begin(own_time_fields));
      if (rank >= time_rank || cells[i].is_null()) continue;
      time = cells[i].text;
      time_rank = rank;
    }
    records.event(type, time, fields_.text());
  }

  void add(const std::string& name, const CsvCell& cell) {
    const std::optional<DeclaredKind> declared = fields_.declared(name);
    const bool is_declared_number = declared == DeclaredKind::integer || declared == DeclaredKind::real;
    if (cell.is_null() || (is_declared_number && !cell.is_quoted && is_no_value(cell.text)))
      return fields_.add_json(name, "null");
    if (cell.is_quoted && !is_declared_number) return fields_.add_text(name, cell.text);
    const std::optional<Number> number =
        decimal_ == '.' ? plain_cell_number(cell.text) : local_cell_number(cell.text, decimal_);
    const bool is_number = number && is_digit(cell.text.back()) && !is_bare_exponent(cell.text);  // not `inf`
    if (is_number) return fields_.add_number(name, *number, cell.text);
    if (declared != DeclaredKind::text && (cell.text == "true" || cell.text == "false"))
      return fields_.add_json(name, cell.text);
    fields_.add_text(name, cell.text);
  }

  CsvSplitter splitter_;
  std::vector<std::string> columns_;
  bool has_fixed_columns_ = false;
  bool ignores_types_;
  char decimal_;
  FieldWriter fields_;
};

}  // namespace

std::unique_ptr<MessageFormat> make_csv_messages(const MessageOptions& options) {
  return std::make_unique<CsvMessages>(options);
}

std::unique_ptr<MessageFormat> make_message_format(const FormatDescriptor& format, const MessageOptions& options) {
  return make_message_format(format, options, {});
}

std::unique_ptr<MessageFormat> make_message_format(const FormatDescriptor& format, const MessageOptions& options,
                                                   const DecodeOptions& program) {
  if (format.message_as_json != nullptr) return nullptr;
  if (format.make_message_reader != nullptr) return format.make_message_reader(options);
  return std::make_unique<LogMessages>(format, options, program);
}

}  // namespace varpulis::codec
