#include "codec/testing/fuzz_table.h"
#include "formats/parquet/reader.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* bytes, std::size_t size) {
  varpulis::codec::testing::fuzz_table(bytes, size, &varpulis::formats::parquet::open_table);
  return 0;
}
