#include "formats/windows/export_decoder.h"

#include "codec/utf8.h"
#include "formats/shared/log/log_decoder.h"
#include "formats/windows/event_csv.h"
#include "formats/windows/event_xml.h"
#include "formats/windows/frames.h"
#include "formats/windows/layouts/layout_reader.h"

namespace varpulis::formats::windows {
namespace {

class ExportParser final : public codec::LogFormat {
 public:
  /// Messages have no `faults`.
  ExportParser(const codec::DecodeOptions& options, codec::Faults* faults)
      : options_(options), faults_(faults), json_(options, event_), layouts_(options, event_) {}

  [[nodiscard]] std::string_view name() const override { return "WindowsEvent"; }
  [[nodiscard]] Framing framing() const override { return Framing::text; }
  codec::Frame frame(std::string_view bytes, bool is_last, codec::ParserState& state) override {
    if (options_.detects_layouts) {
      if (auto row = next_table_frame(bytes, is_last, options_.limits.payload_bytes_max, state)) return std::move(*row);
    }
    return next_event_frame(bytes, is_last, options_.limits.payload_bytes_max, state);
  }

  bool read(std::string_view text, codec::LogRecord& record) override {
    event_.begin(record, needs_only_time_);
    if (!needs_only_time_ && !codec::is_utf8(text) && !convert(text, record))
      record.error = "not valid UTF-8. Hint: specify the encoding of the input";
    else record.error = read_event(text, record);
    if (record.error.empty()) event_.finish();
    return record.error.empty();
  }

  void read_only_times(bool is_enough) {
    needs_only_time_ = is_enough && options_.time_field.empty() && options_.declared_times.empty();
  }

 private:
  std::string_view read_event(std::string_view text, codec::LogRecord& record) {
    const bool is_row = record.header != nullptr;
    if (!is_row && text.starts_with('<')) return read_event_xml(text, event_, record);
    const auto error = is_row ? read_event_row(text, record.header, cells_, event_) : json_.read(text, record.counts);
    if (!error.empty() || !options_.detects_layouts) return error;
    return layouts_.read(is_row ? EventJsonReader::Found{.underscore = true} : json_.found(), record);
  }

  /// wevtutil writes the ANSI code page unless it is asked for Unicode.
  bool convert(std::string_view& text, codec::LogRecord& record) {
    std::string converted;
    if (faults_ == nullptr || options_.is_utf8 || !codec::append_windows_1252(converted, text)) return false;
    text = record.keep(std::move(converted));
    if (faults_->wants("encoding"))
      faults_->tell("encoding",
                    faults_->source() +
                        ": events that are not UTF-8 are read as Windows-1252. Use --encoding to "
                        "select another encoding",
                    Severity::note);
    return true;
  }

  const codec::DecodeOptions& options_;
  codec::Faults* faults_;
  FlatEvent event_;
  EventJsonReader json_;
  LayoutReader layouts_;
  codec::CsvSplitter cells_;
  bool needs_only_time_ = false;
};

/// A LogDecoder that parses each event only up to its time while the order of a file is checked.
class ExportDecoder final : public codec::SplittableDecoder {
 public:
  ExportDecoder(const codec::DecodeOptions& options, codec::Faults& faults)
      : ExportDecoder(std::make_unique<ExportParser>(options, &faults), options, faults) {}

  std::size_t decode(const codec::Chunk& chunk, data::EpochBuilder& builder, std::size_t positions_max) override {
    return records_.decode(chunk, builder, positions_max);
  }
  std::size_t scan(const codec::Chunk& chunk, std::vector<codec::Record>& records, std::size_t records_max,
                   bool times_only) override {
    parser_.read_only_times(times_only);
    const std::size_t used = records_.scan(chunk, records, records_max, times_only);
    parser_.read_only_times(false);
    return used;
  }
  void decode_record(const codec::Record& record, const std::shared_ptr<const void>& owner,
                     data::EpochBuilder& builder) override {
    records_.decode_record(record, owner, builder);
  }
  [[nodiscard]] bool holds_back() const override { return records_.holds_back(); }

  [[nodiscard]] std::optional<std::string> context() const override { return records_.context(); }
  [[nodiscard]] std::unique_ptr<SplittableDecoder> fork(codec::Faults& faults) const override {
    auto copy = std::make_unique<ExportDecoder>(options_, faults);
    copy->records_.copy_context(records_);
    return copy;
  }
  [[nodiscard]] std::uint64_t lines() const override { return records_.lines(); }
  void move_to(std::uint64_t lines, std::uint64_t bytes) override { records_.move_to(lines, bytes); }

 private:
  ExportDecoder(std::unique_ptr<ExportParser> parser, const codec::DecodeOptions& options, codec::Faults& faults)
      : options_(options), parser_(*parser), records_(std::move(parser), options, faults) {}

  const codec::DecodeOptions& options_;
  ExportParser& parser_;
  codec::LogDecoder records_;
};

}  // namespace

std::unique_ptr<codec::LogFormat> make_export_parser(const codec::DecodeOptions& options) {
  return std::make_unique<ExportParser>(options, nullptr);
}

Result<std::unique_ptr<codec::Decoder>> make_export_decoder(const codec::DecoderContext& context) {
  return std::unique_ptr<codec::Decoder>(std::make_unique<ExportDecoder>(context.options, context.faults));
}

}  // namespace varpulis::formats::windows
