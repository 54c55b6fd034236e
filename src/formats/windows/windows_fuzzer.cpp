// Exported Windows events do not depend on chunks, and the records found in an .evtx chunk lie within it.
#include "formats/testing/check_any_chunks.h"
#include "formats/windows/evtx_chunk.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* bytes, std::size_t size) {
  namespace windows = varpulis::formats::windows;
  namespace checks = varpulis::codec::testing;
  const std::string text(reinterpret_cast<const char*>(bytes), size);
  checks::check_any_chunks(text, checks::file_format("windows"));
  for (const auto& span : windows::read_evtx_chunk(text.substr(0, windows::evtx_chunk_bytes)).spans)
    VARPULIS_ASSERT(span.offset + span.size <= windows::evtx_chunk_bytes);
  return 0;
}
