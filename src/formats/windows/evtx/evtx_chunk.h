#pragma once
// Record boundaries and checksums of `.evtx` files. A file is a header and independent chunks.
#include <cstdint>
#include <string_view>
#include <vector>

namespace varpulis::formats::windows {

inline constexpr std::string_view evtx_signature{"ElfFile\0", 8};
inline constexpr std::size_t evtx_header_bytes = 4096, evtx_chunk_bytes = 65536;

struct EvtxHeader {
  bool is_valid = false;
  bool is_dirty = false;   // the log was not closed, so the file may have more chunks
  std::size_t chunks = 0;  // that hold records
};
[[nodiscard]] EvtxHeader read_evtx_header(std::string_view bytes);

struct EvtxChunk {
  struct Record {
    std::size_t offset = 0;
    std::string_view binary_xml;  // in the chunk
  };
  std::vector<Record> records;
  std::size_t lost = 0;  // records that should be there and are not
};
/// Both require evtx_chunk_bytes.
[[nodiscard]] EvtxChunk read_evtx_chunk(std::string_view chunk);
[[nodiscard]] bool has_valid_evtx_checksums(std::string_view chunk);

}  // namespace varpulis::formats::windows
