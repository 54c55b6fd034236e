#include "formats/shared/message/message_format.h"
#include "formats/shared/message/parsed_message.h"
#include "formats/sparkplug/sparkplug_births.h"

namespace varpulis::formats {
codec::FormatDescriptor sparkplug_format();
}

/// The input is both a birth and a data message. It must give an event or a bad record.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* bytes, std::size_t size) {
  namespace codec = varpulis::codec;
  namespace sparkplug = varpulis::protobuf::sparkplug;
  struct Records final : codec::MessageRecords {
    void event(std::string_view /*type*/, std::string_view /*time*/, std::string_view fields) override {
      codec::append_parsed_members(text, fields);
    }
    void bad(std::string_view cause, std::string_view /*raw*/) override { text += cause; }
    std::string text;
  };
  const std::string_view input(reinterpret_cast<const char*>(bytes), size);
  sparkplug::Births births;
  std::vector<sparkplug::Births::Saved> changes;
  VARPULIS_ASSERT(births.learn(*sparkplug::Topic::parse("spBv1.0/g/NBIRTH/n"), input, changes));
  const auto reader = varpulis::formats::sparkplug_format().make_message_reader({});
  for (const char* const topic : {"spBv1.0/g/NDATA/n", "spBv1.0/g/NDEATH/n", "spBv1.0/STATE/h"}) {
    Records records;
    const std::optional<std::string> completed = births.complete(*sparkplug::Topic::parse(topic), input);
    reader->set_topic(topic);
    reader->read(completed ? *completed : input, records);
    VARPULIS_ASSERT(!records.text.empty() && codec::is_utf8(records.text));
  }
  return 0;
}
