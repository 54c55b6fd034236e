// The events of shippers do not depend on chunks, whether the format `windows` or the JSON decoder reads them.
#include "formats/testing/check_any_chunks.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* bytes, std::size_t size) {
  namespace checks = varpulis::codec::testing;
  const std::string text(reinterpret_cast<const char*>(bytes), size);
  for (const char* const format : {"windows", "jsonl"})
    checks::check_any_chunks(text, checks::file_format(format), /*is_multiline=*/false, /*detects_layouts=*/true);
  return 0;
}
