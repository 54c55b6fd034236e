#include "formats/csv/csv_format.h"

#include "codec/writer.h"
#include "data/text.h"
#include "formats/core_formats.h"
#include "formats/csv/csv_decoder.h"
#include "formats/shared/message/message_format.h"

namespace varpulis::codec {
namespace {

/// Some fields of a row, by RFC 4180. Without a header line: the receiver knows the columns.
class CsvRowWriter final : public OutputWriter {
 public:
  explicit CsvRowWriter(std::span<const std::string> columns) : columns_(columns.begin(), columns.end()) {}
  void write(const data::Rows& rows, std::size_t begin, std::size_t count, std::string& out) override {
    for (std::size_t i = begin; i < begin + count; ++i) {
      for (const std::string& name : columns_) {
        if (&name != &columns_.front()) out += ',';
        append_field(rows, i, name, out);
      }
    }
  }
  [[nodiscard]] std::uint64_t non_finite() const override { return losses_.non_finite; }

 private:
  void append_field(const data::Rows& rows, std::size_t i, const std::string& name, std::string& out) {
    const data::Column* const column = rows.batch->find(name);
    if (column != nullptr && !column->is_missing(rows.row(i))) {
      const data::Value value = column->value(rows.row(i));
      if (value.is_null()) return;
      if (value.kind() == data::Kind::text) return append_csv_cell(out, value.as_text());
      std::string json;
      data::append_json(json, value, losses_);
      append_csv_cell(out, json);
    } else if (name == "event_type") {
      append_csv_cell(out, rows.type_of(i));
    } else if (name == "timestamp") {
      append_time(out, rows.time(i));
    }
  }

  std::vector<std::string> columns_;
  data::JsonLosses losses_;
};

}  // namespace

void append_csv_cell(std::string& out, std::string_view text) {
  if (!text.empty() && text.find_first_of("\",\r\n") == std::string_view::npos) {
    out += text;
    return;
  }
  out += '"';
  for (const char c : text) out.append(c == '"' ? 2U : 1U, c);
  out += '"';
}

const FormatDescriptor& csv_format() {
  static const FormatDescriptor format{
      .name = "csv",
      .summary = "Values separated by commas, semicolons, tabs or pipes. A sink writes the fields listed in `columns`.",
      .extensions = {".csv", ".tsv"},
      .options = {FormatOption::columns, FormatOption::decimal},
      .make_decoder =
          [](const DecoderContext& input) {
            return make_csv_decoder(input.options, input.csv, input.faults, input.filters);
          },
      .make_message_reader = &make_csv_messages,
      .make_writer = [](auto columns) -> std::unique_ptr<OutputWriter> {
        return std::make_unique<CsvRowWriter>(columns);
      },
      .media_type = "text/csv; charset=utf-8"};
  return format;
}

}  // namespace varpulis::codec
