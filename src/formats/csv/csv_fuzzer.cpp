#include "base/assert.h"
#include "formats/testing/check_any_chunks.h"
#include "formats/testing/check_csv_index.h"
#include "formats/testing/check_decompression.h"
#include "formats/testing/check_late_conversion.h"
#include "formats/testing/told_of.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* bytes, std::size_t size) {
  using namespace varpulis::codec;
  const std::string text(reinterpret_cast<const char*>(bytes), size);
  VARPULIS_ASSERT(testing::gzip_libraries_agree(text));
  // The number of records before a gzip error depends on the size of the reads.
  if (text.starts_with("\x1f\x8b") && !testing::gunzip(text, GzipLibrary::zlib, 0, 4096).error.empty()) return 0;
  testing::check_any_chunks(text, &csv_format());
  VARPULIS_ASSERT(testing::difference_of_ways(text, {.format = &csv_format()}, 7, true).empty());
  VARPULIS_ASSERT(testing::csv_index_difference(text, size % 4 == 0 ? '\t' : ',').empty());
  const bool has_given_types = size % 2 == 0;
  VARPULIS_ASSERT(testing::read_filtered_csv(text, has_given_types, true).visible ==
                  testing::read_filtered_csv(text, has_given_types, false).visible);
  return 0;
}
