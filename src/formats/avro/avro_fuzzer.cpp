#include "formats/avro/language.h"
#include "formats/testing/check_message.h"
#include "formats/testing/read_all.h"

namespace varpulis::codec {
namespace {

std::vector<std::string> first_avro_events(std::string_view file, bool fast_paths) {
  ReaderOptions options = testing::text_options(std::string(file));
  options.format = testing::file_format("avro");
  options.decode.event_type = "T";
  options.decode.fast_paths = fast_paths;
  const auto reader = open_reader(options);
  if (!reader) return {reader.error().message()};
  const data::Projection projection = data::Projection::all();
  data::EpochBuilder builder(projection);
  std::vector<std::string> events;
  if ((*reader)->read(builder, 64).ok()) testing::append_events(builder.finish(), events);
  return events;
}

}  // namespace
}  // namespace varpulis::codec

/// The input is a container file, or schemas and a message.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* bytes, std::size_t size) {
  const std::string_view input(reinterpret_cast<const char*>(bytes), size);
  varpulis::schema::testing::check_message(varpulis::avro::language(), input);
  // Rows that are written directly to columns must equal their JSON lines.
  VARPULIS_ASSERT(varpulis::codec::first_avro_events(input, true) == varpulis::codec::first_avro_events(input, false));
  return 0;
}
