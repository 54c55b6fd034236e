#include "connect/row_format.h"

#include <algorithm>

#include "connect/loaded_lookup.h"
#include "data/one_line.h"
#include "data/text.h"
#include "formats/core_formats.h"

namespace varpulis::connect {
namespace {

/// In front of a line whose payload has line feeds, or begins like this.
constexpr char escaped_mark = '\x1f';

/// Makes a line of each row of a format that does not write lines.
class EscapedRows final : public codec::OutputWriter {
 public:
  explicit EscapedRows(std::unique_ptr<codec::OutputWriter> writer) : writer_(std::move(writer)) {}
  void write(const data::Rows& rows, std::size_t begin, std::size_t count, std::string& out) override {
    for (std::size_t i = begin; i < begin + count; ++i) {
      packed_.clear();
      writer_->write(rows, i, 1, packed_);
      append_payload(out, packed_);
    }
  }
  [[nodiscard]] std::uint64_t non_finite() const override { return writer_->non_finite(); }

 private:
  std::unique_ptr<codec::OutputWriter> writer_;
  std::string packed_;
};

}  // namespace

std::vector<std::string> listed_names(const catalog::ConnectorSettings& settings, std::string_view parameter) {
  std::vector<std::string> columns;
  const data::Value* const value = settings.find(parameter);
  if (value != nullptr && value->kind() == data::Kind::array) {
    for (const data::Value& name : value->as_array()) columns.push_back(data::display(name));
    return columns;
  }
  std::string_view names = text_of(settings, parameter);
  while (!names.empty()) {
    const std::string_view name = names.substr(0, names.find(','));
    names.remove_prefix(std::min(names.size(), name.size() + 1));
    const std::size_t begin = name.find_first_not_of(' ');
    if (begin != std::string_view::npos) columns.emplace_back(name.substr(begin, name.find_last_not_of(' ') + 1 - begin));
  }
  return columns;
}

void append_payload(std::string& lines, std::string_view payload) {
  if (payload.find('\n') == std::string_view::npos && !payload.starts_with(escaped_mark)) {
    lines += payload;
  } else {
    lines += escaped_mark;
    data::append_on_one_line(lines, payload);
  }
  lines += '\n';
}

std::string_view payload_of(std::string_view line, std::deque<std::string>& unescaped) {
  return line.starts_with(escaped_mark) ? unescaped.emplace_back(data::from_one_line(line.substr(1))) : line;
}

const codec::FormatDescriptor* row_format(const catalog::ConnectorSettings& settings) {
  const std::string_view name = text_of(settings, "format");
  return name.empty() ? &codec::json_format()
                      : codec::or_core_formats(settings.formats).find(name, codec::FormatUse::sink);
}

std::string_view media_type(const catalog::ConnectorSettings& settings) {
  const codec::FormatDescriptor* const format = row_format(settings);
  return (format != nullptr ? *format : codec::json_format()).media_type;
}

Result<std::unique_ptr<codec::OutputWriter>> row_writer(const catalog::ConnectorSettings& settings) {
  const codec::FormatDescriptor* const format = row_format(settings);
  if (format == nullptr) {
    return Error(
        ErrorCode::invalid_argument,
        fmt::format(R"(`format` must be {} for a sink, got "{}")",
                    codec::alternatives_text(codec::or_core_formats(settings.formats).names(codec::FormatUse::sink)),
                    text_of(settings, "format")));
  }
  if (format->make_writer == nullptr)
    return Error(
        ErrorCode::unsupported,
        fmt::format("this connector type cannot write the format {}. Hint: use json, or a message broker such as kafka",
                    format->name));
  const std::vector<std::string> columns = listed_names(settings, "columns");
  if (columns.empty() && format->supports(codec::FormatOption::columns))
    return Error(
        ErrorCode::invalid_argument,
        fmt::format(
            R"(missing parameter `columns` for format {}. Hint: list the fields, as in `columns: "timestamp,machine,celsius"`)",
            format->name));
  if (format->writes_lines) return format->make_writer(columns);
  return std::unique_ptr<codec::OutputWriter>(std::make_unique<EscapedRows>(format->make_writer(columns)));
}

Result<std::unique_ptr<codec::OutputWriter>> line_writer(const catalog::ConnectorSettings& settings) {
  const codec::FormatDescriptor* const format = is_csv(settings) ? &codec::json_format() : row_format(settings);
  if (format == &codec::json_format() || format == &codec::nested_json_format()) return format->make_writer({});
  return Error(
      ErrorCode::invalid_argument,
      fmt::format(R"(`format` must be "json", "json-nested", "csv", "parquet", "arrow" or "avro" for a file, got "{}")",
                  text_of(settings, "format")));
}

bool is_csv(const catalog::ConnectorSettings& settings) { return row_format(settings) == &codec::csv_format(); }

std::string format_mark(const catalog::ConnectorSettings& settings) {
  const std::string_view format = text_of(settings, "format");
  return format.empty() || format == "json" ? std::string() : fmt::format("\n{}", format);
}

}  // namespace varpulis::connect
