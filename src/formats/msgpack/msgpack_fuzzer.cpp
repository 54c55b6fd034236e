#include "base/assert.h"
#include "codec/input.h"
#include "formats/json/json_record.h"
#include "formats/testing/check_any_chunks.h"

/// Whatever comes, the text is JSON, and no byte beyond the input is read.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* bytes, std::size_t size) {
  using namespace varpulis::codec;
  const auto own = std::make_unique<char[]>(size);
  std::copy_n(bytes, size, own.get());
  std::string_view rest(own.get(), size);
  std::string json = "{\"value\": ";
  const FormatDescriptor* const format = varpulis::codec::testing::file_format("msgpack");
  varpulis::codec::testing::check_any_chunks(std::string(rest), format);
  std::string buffer;
  const auto value = format->message_as_json(rest, buffer);
  if (!value) return 0;
  json += *value;
  json += '}';
  VARPULIS_ASSERT(json.find('\n') == std::string::npos);
  const std::size_t end = json.size();
  json += '\n';
  json.append(Input::padding, '\0');
  DecodeOptions options;
  options.event_type = "E";
  Faults faults({.source = {}});
  JsonRecordDecoder decoder(options, faults);
  const bool is_read = decoder.read(json.data(), json.data() + end, nullptr, nullptr);
  VARPULIS_ASSERT(is_read || end > options.limits.payload_bytes_max);
  return 0;
}
