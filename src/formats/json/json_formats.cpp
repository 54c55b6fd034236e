// The forms of JSON, and `.evt`, which shares their decoder.
#include "codec/format.h"
#include "formats/core_formats.h"
#include "formats/json/json_document.h"
#include "formats/json/json_list.h"
#include "formats/json/json_writer.h"
#include "formats/json/text_decoder.h"

namespace varpulis::codec {
namespace {

Result<std::unique_ptr<Decoder>> make_text_decoder(const DecoderContext& input) {
  return std::unique_ptr<Decoder>(std::make_unique<TextDecoder>(input.options, input.faults, input.filters));
}

Result<std::unique_ptr<Decoder>> make_json_decoder(const DecoderContext& input) {
  const DecodeOptions& options = input.options;
  if (options.records)
    return std::unique_ptr<Decoder>(std::make_unique<JsonListDecoder>(options, *options.records, input.faults));
  if (!JsonDocumentDecoder::is_document(input.front)) return make_text_decoder(input);
  return std::unique_ptr<Decoder>(std::make_unique<JsonDocumentDecoder>(options, input.faults));
}

Result<std::string_view> unchanged_message(std::string_view payload, std::string& /*buffer*/) { return payload; }

}  // namespace

const FormatDescriptor& evt_format() {
  static const FormatDescriptor format{.name = "evt",
                                       .summary = "Handwritten events, such as `@5s Order {id: 7}`.",
                                       .extensions = {".evt"},
                                       .make_decoder = &make_text_decoder};
  return format;
}

const FormatDescriptor& json_lines_format() {
  static const FormatDescriptor format{.name = "jsonl",
                                       .aliases = {"ndjson"},
                                       .summary = "JSON objects: one per line, indented, or in an array.",
                                       .extensions = {".jsonl", ".ndjson", ".json"},
                                       .options = {FormatOption::records},
                                       .make_decoder = &make_json_decoder};
  return format;
}

const FormatDescriptor& json_format() {
  static const FormatDescriptor format{
      .name = "json",
      .summary = "An object or an array of objects per message. Anything else becomes the field `value`.",
      .options = {FormatOption::records},
      .message_as_json = &unchanged_message,
      .make_writer = [](auto /*columns*/) { return make_json_lines_writer(); },
      .writes_lines = true,
      .media_type = "application/json"};
  return format;
}

const FormatDescriptor& nested_json_format() {
  static const FormatDescriptor format{.name = "json-nested",
                                       .summary = "JSON with the fields in an object `data`.",
                                       .options = {FormatOption::records},
                                       .message_as_json = &unchanged_message,
                                       .make_writer = [](auto /*columns*/) { return make_nested_json_writer(); },
                                       .writes_lines = true,
                                       .media_type = "application/json"};
  return format;
}

}  // namespace varpulis::codec
