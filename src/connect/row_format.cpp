#include "connect/row_format.h"

#include <algorithm>

#include "base/time.h"
#include "connect/csv_table.h"
#include "connect/loaded_lookup.h"
#include "data/one_line.h"
#include "data/text.h"

namespace varpulis::connect {
namespace {

/// Values alone. Rows that have none are written as JSON, so that nothing of them is lost.
class RawWriter final : public codec::OutputWriter {
 public:
  void write(const data::Rows& rows, std::size_t begin, std::size_t count, std::string& out) override {
    for (std::size_t i = begin; i < begin + count; ++i) {
      const data::Column* column = rows.batch->find("value");
      if (column == nullptr || column->is_missing(rows.row(i))) column = rows.batch->find("text");
      if (column == nullptr || column->is_missing(rows.row(i))) {
        json_->write(rows, i, 1, out);
        continue;
      }
      // A record is a line.
      for (const char c : data::display(column->value(rows.row(i)))) out += c == '\n' ? ' ' : c;
      out += '\n';
    }
  }
  [[nodiscard]] std::uint64_t non_finite() const override { return json_->non_finite(); }

 private:
  std::unique_ptr<codec::OutputWriter> json_ = codec::make_json_lines_writer();
};

/// In front of a line whose payload has line feeds, or begins like this.
constexpr char escaped_mark = '\x1f';

void append_payload(std::string& lines, std::string_view payload) {
  if (payload.find('\n') == std::string_view::npos && !payload.starts_with(escaped_mark)) {
    lines += payload;
  } else {
    lines += escaped_mark;
    data::append_on_one_line(lines, payload);
  }
  lines += '\n';
}

class MessagePackRows final : public codec::OutputWriter {
 public:
  void write(const data::Rows& rows, std::size_t begin, std::size_t count, std::string& out) override {
    for (std::size_t i = begin; i < begin + count; ++i) {
      packed_.clear();
      writer_->write(rows, i, 1, packed_);
      append_payload(out, packed_);
    }
  }

 private:
  std::unique_ptr<codec::OutputWriter> writer_ = codec::make_message_pack_writer();
  std::string packed_;
};

/// Some fields of a row, by RFC 4180. Without a header line: the receiver knows the columns.
class CsvLines final : public codec::OutputWriter {
 public:
  explicit CsvLines(std::vector<std::string> columns) : columns_(std::move(columns)) {}
  void write(const data::Rows& rows, std::size_t begin, std::size_t count, std::string& out) override {
    for (std::size_t i = begin; i < begin + count; ++i) {
      line_.clear();
      for (const std::string& name : columns_) {
        if (&name != &columns_.front()) line_ += ',';
        append_field(rows, i, name);
      }
      append_payload(out, line_);
    }
  }
  [[nodiscard]] std::uint64_t non_finite() const override { return losses_.non_finite; }

 private:
  void append_field(const data::Rows& rows, std::size_t i, const std::string& name) {
    const data::Column* const column = rows.batch->find(name);
    if (column != nullptr && !column->is_missing(rows.row(i))) {
      const data::Value value = column->value(rows.row(i));
      if (value.is_null()) return;
      if (value.kind() == data::Kind::text) return append_csv_cell(line_, value.as_text());
      std::string json;
      data::append_json(json, value, losses_);
      append_csv_cell(line_, json);
    } else if (name == "event_type") {
      append_csv_cell(line_, rows.type_of(i));
    } else if (name == "timestamp") {
      append_time(line_, rows.time(i));
    }
  }

  std::vector<std::string> columns_;
  std::string line_;
  data::JsonLosses losses_;
};

/// Those of the parameter `columns`: a list, or names with commas between.
std::vector<std::string> columns_of(const catalog::ConnectorSettings& settings) {
  std::vector<std::string> columns;
  const data::Value* const value = settings.find("columns");
  if (value != nullptr && value->kind() == data::Kind::array) {
    for (const data::Value& name : value->as_array()) columns.push_back(data::display(name));
    return columns;
  }
  std::string_view names = text_of(settings, "columns");
  while (!names.empty()) {
    const std::string_view name = names.substr(0, names.find(','));
    names.remove_prefix(std::min(names.size(), name.size() + 1));
    const std::size_t begin = name.find_first_not_of(' ');
    if (begin != std::string_view::npos) columns.emplace_back(name.substr(begin, name.find_last_not_of(' ') + 1 - begin));
  }
  return columns;
}

}  // namespace

std::string_view payload_of(std::string_view line, std::deque<std::string>& unescaped) {
  return line.starts_with(escaped_mark) ? unescaped.emplace_back(data::from_one_line(line.substr(1))) : line;
}

std::string_view media_type(const catalog::ConnectorSettings& settings) {
  const std::string_view format = text_of(settings, "format");
  if (format == "raw") return "text/plain; charset=utf-8";
  if (format == "csv") return "text/csv; charset=utf-8";
  return format == "msgpack" ? "application/msgpack" : "application/json";
}

Result<std::unique_ptr<codec::OutputWriter>> row_writer(const catalog::ConnectorSettings& settings) {
  const std::string_view format = text_of(settings, "format");
  if (format == "msgpack") return std::unique_ptr<codec::OutputWriter>(std::make_unique<MessagePackRows>());
  if (format == "csv") {
    std::vector<std::string> columns = columns_of(settings);
    if (columns.empty()) return Error(ErrorCode::invalid_argument, R"(rows as csv need `columns`, such as `columns: "timestamp,machine,celsius"`)");
    return std::unique_ptr<codec::OutputWriter>(std::make_unique<CsvLines>(std::move(columns)));
  }
  if (format.empty() || format == "json") return codec::make_json_lines_writer();
  if (format == "json-nested") return codec::make_nested_json_writer();
  if (format == "raw") return std::unique_ptr<codec::OutputWriter>(std::make_unique<RawWriter>());
  return Error(ErrorCode::invalid_argument, fmt::format(R"(`format` of rows is "json", "json-nested", "csv", "msgpack" or "raw", found "{}")", format));
}

Result<std::unique_ptr<codec::OutputWriter>> line_writer(const catalog::ConnectorSettings& settings) {
  const std::string_view format = text_of(settings, "format");
  if (format.empty() || format == "json" || format == "csv") return codec::make_json_lines_writer();
  if (format == "json-nested") return codec::make_nested_json_writer();
  return Error(ErrorCode::invalid_argument, fmt::format(R"(`format` of a file is "json", "json-nested" or "csv", found "{}")", format));
}

bool is_csv(const catalog::ConnectorSettings& settings) { return text_of(settings, "format") == "csv"; }

std::string format_mark(const catalog::ConnectorSettings& settings) {
  const std::string_view format = text_of(settings, "format");
  return format.empty() || format == "json" ? std::string() : fmt::format("\n{}", format);
}

}  // namespace varpulis::connect
