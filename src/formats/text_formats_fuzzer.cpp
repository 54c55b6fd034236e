// Text formats: files do not depend on chunks, and messages yield valid UTF-8 on one line.
#include "codec/utf8.h"
#include "formats/shared/message/log_messages.h"
#include "formats/shared/message/message_format.h"
#include "formats/shared/message/parsed_message.h"
#include "formats/testing/check_any_chunks.h"

namespace varpulis::codec {
namespace {

struct CheckedRecords final : MessageRecords {
  void event(std::string_view type, std::string_view time, std::string_view fields) override {
    std::string json;
    append_parsed_members(json, fields);
    VARPULIS_ASSERT(is_utf8(type) && is_utf8(time) && is_utf8(json) && json.find('\n') == std::string::npos);
  }
  void bad(std::string_view cause, std::string_view /*raw*/) override { VARPULIS_ASSERT(!cause.empty()); }
};

void check_format(std::string_view name, const std::string& text) {
  const FormatDescriptor* const format = testing::file_format(name);
  if (format->detection.matches != nullptr) format->detection.matches(text);
  testing::check_any_chunks(text, format);
  CheckedRecords records;
  make_message_format(*format, {}, {.detects_layouts = true})->read(text, records);
}

}  // namespace
}  // namespace varpulis::codec

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* bytes, std::size_t size) {
  const std::string text(reinterpret_cast<const char*>(bytes), size);
  varpulis::codec::check_format("w3c", "#Fields: time a\n" + text);
  varpulis::codec::check_format("influx", text);
  varpulis::codec::check_format("xml", text);
  varpulis::codec::check_format("auditd", text);
  varpulis::codec::check_format("syslog", text);
  return 0;
}
