#include "formats/parquet/reader.h"
#include "formats/testing/fuzz_table.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* bytes, std::size_t size) {
  varpulis::codec::testing::fuzz_table(bytes, size, &varpulis::formats::parquet::open_table);
  return 0;
}
