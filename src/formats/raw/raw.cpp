// `raw`: the whole message is one text.
#include "codec/format.h"
#include "codec/utf8.h"
#include "data/text.h"
#include "formats/json/json_writer.h"

namespace varpulis::formats {
namespace {

Result<std::string_view> raw_as_json(std::string_view payload, std::string& json) {
  if (!codec::is_utf8(payload)) return Error(ErrorCode::invalid_data, "not valid UTF-8");
  json = R"({"value": )";
  data::append_json_text(json, payload);
  return std::string_view(json += '}');
}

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

}  // namespace

codec::FormatDescriptor raw_format() {
  return {.name = "raw",
          .summary =
              "The whole message is the field `value`. A sink writes the field `value` or `text`, or JSON if the row "
              "has neither.",
          .message_as_json = &raw_as_json,
          .make_writer = [](auto) -> std::unique_ptr<codec::OutputWriter> { return std::make_unique<RawWriter>(); },
          .writes_lines = true,
          .media_type = "text/plain; charset=utf-8"};
}

}  // namespace varpulis::formats
