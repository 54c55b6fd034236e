#pragma once
// Record boundaries and checksums of `.evtx` files. libevtx skips damage without saying what was lost, and rejects a
// whole file for one invalid chunk header, so it gets one repaired chunk at a time.
#include <cstdint>
#include <string>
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
  struct Span {
    std::size_t offset = 0, size = 0;
    bool is_record = true;  // false: damaged bytes between records
  };
  std::vector<Span> spans;
  std::size_t lost = 0;  // records that should be there and are not
  bool has_valid_checksums = false;
  std::string file;  // an `.evtx` file with one record for each span
};
/// `bytes` is at most one chunk, and may be truncated.
[[nodiscard]] EvtxChunk read_evtx_chunk(std::string_view bytes);

}  // namespace varpulis::formats::windows
