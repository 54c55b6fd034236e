#include "base/assert.h"
#include "formats/testing/check_any_chunks.h"
#include "formats/testing/told_of.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* bytes, std::size_t size) {
  using namespace varpulis::codec;
  testing::check_any_chunks({reinterpret_cast<const char*>(bytes), size}, &evt_format());
  VARPULIS_ASSERT(testing::difference_of_ways(std::string(reinterpret_cast<const char*>(bytes), size),
                                              {.format = &evt_format()}, 7, true)
                      .empty());
  return 0;
}
