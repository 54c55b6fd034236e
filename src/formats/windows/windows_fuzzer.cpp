// Exported Windows events do not depend on chunks.
#include "formats/testing/check_any_chunks.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* bytes, std::size_t size) {
  namespace checks = varpulis::codec::testing;
  const std::string text(reinterpret_cast<const char*>(bytes), size);
  checks::check_any_chunks(text, checks::file_format("windows"));
  return 0;
}
