// Logs, and input whose format is guessed: where the times are does not depend on how the input comes.
#include "codec/testing/check_any_chunks.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* bytes, std::size_t size) {
  using varpulis::codec::Format;
  for (const Format format : {Format::lines, Format::guess})
    varpulis::codec::testing::check_any_chunks({reinterpret_cast<const char*>(bytes), size}, format);
  return 0;
}
