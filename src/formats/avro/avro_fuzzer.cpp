#include "formats/avro/container.h"
#include "formats/avro/language.h"
#include "formats/testing/check_message.h"

/// The input is a container file, or schemas and a message.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* bytes, std::size_t size) {
  const std::string_view input(reinterpret_cast<const char*>(bytes), size);
  varpulis::schema::testing::check_message(varpulis::avro::language(), input);
  const auto rows = varpulis::avro::container_as_json(varpulis::codec::memory_source(std::string(input)),
                                                      varpulis::codec::Conversion::typed);
  char piece[4096];
  for (int i = 0; rows && i < 64; ++i) {
    const auto count = (*rows)->read(piece, sizeof piece);
    if (!count || *count == 0) break;
  }
  return 0;
}
