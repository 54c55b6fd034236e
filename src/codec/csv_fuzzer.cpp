#include "base/assert.h"
#include "codec/testing/check_any_chunks.h"
#include "codec/testing/told_of.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* bytes, std::size_t size) {
  using namespace varpulis::codec;
  testing::check_any_chunks({reinterpret_cast<const char*>(bytes), size}, &csv_format());
  VARPULIS_ASSERT(testing::difference_of_ways(std::string(reinterpret_cast<const char*>(bytes), size),
                                              {.format = &csv_format()}, 7, true)
                      .empty());
  return 0;
}
