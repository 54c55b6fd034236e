#include "formats/windows/evtx/evtx_chunk.h"

#include <algorithm>

#include "formats/windows/evtx/evtx_bytes.h"
#include "formats/windows/evtx/evtx_checksum.h"

namespace varpulis::formats::windows {
namespace {

constexpr std::string_view evtx_chunk_signature{"ElfChnk\0", 8}, evtx_record_signature{"**\0\0", 4};
constexpr std::size_t evtx_record_bytes_min = 28;

// Byte offsets.
namespace in_file {
constexpr std::size_t next_record = 24, chunks = 42, flags = 120;
}
namespace in_chunk {
constexpr std::size_t first_number = 8, last_number = 16, free_space = 48, records_checksum = 52, flags = 120,
                      checksum = 124, tables = 128, records = 512;
}
namespace in_record {
constexpr std::size_t size = 4, identifier = 8, binary_xml = 24;
}

/// Windows leaves the checksums of some logs at zero.
bool has_evtx_checksum(std::string_view chunk, std::size_t offset, std::uint32_t actual) {
  return evtx_number(chunk, offset) == actual || evtx_number(chunk, offset) == 0;
}

/// Where the records end according to the chunk's header; 0 if that is damaged.
std::size_t declared_records_end(std::string_view chunk) {
  const std::size_t end = evtx_number(chunk, in_chunk::free_space);
  const std::uint32_t checksum = evtx_checksum(chunk.substr(in_chunk::tables, in_chunk::records - in_chunk::tables),
                                               evtx_checksum(chunk.substr(0, in_chunk::flags)));
  const bool is_valid =
      chunk.starts_with(evtx_chunk_signature) && has_evtx_checksum(chunk, in_chunk::checksum, checksum);
  return is_valid && end >= in_chunk::records && end <= chunk.size() ? end : 0;
}

std::size_t declared_record_count(std::string_view chunk) {
  const std::uint64_t count = evtx_number<std::uint64_t>(chunk, in_chunk::last_number) -
                              evtx_number<std::uint64_t>(chunk, in_chunk::first_number) + 1;
  return count <= evtx_chunk_bytes / evtx_record_bytes_min ? static_cast<std::size_t>(count) : 0;
}

/// A record repeats its size in its last bytes. 0: it does not.
std::size_t evtx_record_size(std::string_view rest) {
  const std::size_t size = rest.size() < evtx_record_bytes_min ? 0 : evtx_number(rest, in_record::size);
  return size >= evtx_record_bytes_min && size <= rest.size() && evtx_number(rest, size - 4) == size ? size : 0;
}

/// Beyond `declared_end`, only the next identifier counts: the header of an open log lags behind its records, while
/// free space holds older ones or, in an export, those of another log. Without a header, identifiers must ascend.
EvtxChunk find_evtx_records(std::string_view chunk, std::size_t declared_end) {
  EvtxChunk found;
  found.records.reserve(declared_record_count(chunk));
  std::size_t end = in_chunk::records;
  std::uint64_t previous = 0;
  for (std::size_t at = chunk.find(evtx_record_signature, end); at != std::string_view::npos;
       at = chunk.find(evtx_record_signature, std::max(at + 1, end))) {
    const std::size_t size = evtx_record_size(chunk.substr(at));
    if (size == 0 || (at > end && at - end < evtx_record_bytes_min)) continue;
    const auto identifier = evtx_number<std::uint64_t>(chunk, at + in_record::identifier);
    const bool is_next = at == end && (identifier == previous + 1 || (previous == 0 && identifier > 0));
    if (at >= declared_end && !(declared_end > 0 ? is_next : identifier > previous)) continue;
    if (at > end) ++found.lost;
    found.records.push_back(
        {.offset = at, .binary_xml = chunk.substr(at + in_record::binary_xml, size - evtx_record_bytes_min)});
    end = at + size;
    previous = identifier;
  }
  return found;
}

}  // namespace

EvtxHeader read_evtx_header(std::string_view bytes) {
  if (bytes.size() < evtx_header_bytes || !bytes.starts_with(evtx_signature)) return {};
  const bool is_empty = evtx_number<std::uint64_t>(bytes, in_file::next_record) <= 1;
  return {.is_valid = true,
          .is_dirty = (evtx_number(bytes, in_file::flags) & 1U) != 0,
          .chunks = is_empty ? 0 : std::size_t{evtx_number<std::uint16_t>(bytes, in_file::chunks)}};
}

EvtxChunk read_evtx_chunk(std::string_view chunk) {
  const std::size_t end = declared_records_end(chunk);
  EvtxChunk result = find_evtx_records(chunk, end);
  const std::size_t expected = end > in_chunk::records ? declared_record_count(chunk) : std::size_t{end == 0 ? 1U : 0U};
  result.lost = std::max(result.lost, expected - std::min(expected, result.records.size()));
  return result;
}

bool has_valid_evtx_checksums(std::string_view chunk) {
  const std::size_t end = declared_records_end(chunk);
  return end > 0 && has_evtx_checksum(chunk, in_chunk::records_checksum,
                                      evtx_checksum(chunk.substr(in_chunk::records, end - in_chunk::records)));
}

}  // namespace varpulis::formats::windows
