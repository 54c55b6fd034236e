#include "formats/windows/evtx_chunk.h"

#include <zlib.h>

#include <algorithm>
#include <bit>
#include <cstring>

namespace varpulis::formats::windows {
namespace {

constexpr std::string_view evtx_chunk_signature{"ElfChnk\0", 8}, evtx_record_signature{"**\0\0", 4};
constexpr std::size_t evtx_record_bytes_min = 28, evtx_header_size = 128;

// Byte offsets.
namespace in_file {
constexpr std::size_t next_record = 24, header_size = 32, version = 36, block_size = 40, chunks = 42, flags = 120;
}
namespace in_chunk {
constexpr std::size_t first_number = 8, last_number = 16, header_size = 40, last_record = 44, free_space = 48,
                      records_checksum = 52, flags = 120, checksum = 124, tables = 128, records = 512;
}
namespace in_record {
constexpr std::size_t size = 4, identifier = 8;
}

template <typename Integer = std::uint32_t>
Integer evtx_integer(std::string_view bytes, std::size_t offset) {
  static_assert(std::endian::native == std::endian::little);
  Integer value = 0;
  std::memcpy(&value, &bytes[offset], sizeof value);
  return value;
}

template <typename Integer = std::uint32_t>
void set_evtx_integer(std::string& bytes, std::size_t offset, std::size_t value) {
  const auto narrow = static_cast<Integer>(value);
  std::memcpy(&bytes[offset], &narrow, sizeof narrow);
}

std::uint32_t evtx_checksum(std::string_view bytes, std::size_t begin, std::size_t end, std::uint32_t seed = 0) {
  return static_cast<std::uint32_t>(
      crc32(seed, reinterpret_cast<const Bytef*>(&bytes[begin]), static_cast<uInt>(end - begin)));
}

/// Windows leaves the checksums of some logs at zero.
bool has_evtx_checksum(std::string_view chunk, std::size_t offset, std::uint32_t actual) {
  return evtx_integer(chunk, offset) == actual || evtx_integer(chunk, offset) == 0;
}

/// Where the records end according to the chunk's header; 0 if that is damaged.
std::size_t declared_records_end(std::string_view chunk) {
  const std::size_t end = evtx_integer(chunk, in_chunk::free_space);
  const std::uint32_t checksum =
      evtx_checksum(chunk, in_chunk::tables, in_chunk::records, evtx_checksum(chunk, 0, in_chunk::flags));
  const bool is_valid =
      chunk.starts_with(evtx_chunk_signature) && has_evtx_checksum(chunk, in_chunk::checksum, checksum);
  return is_valid && end >= in_chunk::records && end <= chunk.size() ? end : 0;
}

std::size_t declared_record_count(std::string_view chunk) {
  const std::uint64_t count = evtx_integer<std::uint64_t>(chunk, in_chunk::last_number) -
                              evtx_integer<std::uint64_t>(chunk, in_chunk::first_number) + 1;
  return count <= evtx_chunk_bytes / evtx_record_bytes_min ? static_cast<std::size_t>(count) : 0;
}

/// A record repeats its size in its last bytes. 0: it does not.
std::size_t evtx_record_size(std::string_view rest) {
  const std::size_t size = rest.size() < evtx_record_bytes_min ? 0 : evtx_integer(rest, in_record::size);
  return size >= evtx_record_bytes_min && size <= rest.size() && evtx_integer(rest, size - 4) == size ? size : 0;
}

/// Beyond `declared_end`, only ascending identifiers count: the header of an open log lags behind its records, while
/// the free space of a reused chunk holds older ones.
std::vector<EvtxChunk::Span> find_evtx_records(std::string_view chunk, std::size_t declared_end) {
  std::vector<EvtxChunk::Span> spans;
  std::size_t end = in_chunk::records;
  std::uint64_t previous = 0;
  for (std::size_t at = chunk.find(evtx_record_signature, end); at != std::string_view::npos;
       at = chunk.find(evtx_record_signature, std::max(at + 1, end))) {
    const std::size_t size = evtx_record_size(chunk.substr(at));
    if (size == 0 || (at > end && at - end < evtx_record_bytes_min)) continue;
    const auto identifier = evtx_integer<std::uint64_t>(chunk, at + in_record::identifier);
    if (at >= declared_end && (identifier <= previous || (declared_end > 0 && at > end))) continue;
    if (at > end) spans.push_back({.offset = end, .size = at - end, .is_record = false});
    spans.push_back({.offset = at, .size = size});
    end = at + size;
    previous = identifier;
  }
  return spans;
}

/// Frames damaged spans as records, which preserves the templates that later records refer to.
std::string single_chunk_file(std::string chunk, const std::vector<EvtxChunk::Span>& spans) {
  std::ranges::copy(evtx_chunk_signature, chunk.begin());
  set_evtx_integer(chunk, in_chunk::header_size, evtx_header_size);
  set_evtx_integer(chunk, in_chunk::last_record, spans.back().offset);
  set_evtx_integer(chunk, in_chunk::free_space, spans.back().offset + spans.back().size);
  for (const EvtxChunk::Span& span : spans) {
    std::ranges::copy(evtx_record_signature, &chunk[span.offset]);
    set_evtx_integer(chunk, span.offset + in_record::size, span.size);
    set_evtx_integer(chunk, span.offset + span.size - 4, span.size);
  }
  std::string file(evtx_signature);
  file.resize(evtx_header_bytes);
  set_evtx_integer(file, in_file::header_size, evtx_header_size);
  set_evtx_integer(file, in_file::version, 0x0003'0001);
  set_evtx_integer<std::uint16_t>(file, in_file::block_size, evtx_header_bytes);
  set_evtx_integer<std::uint16_t>(file, in_file::chunks, 1);
  return file + chunk;
}

}  // namespace

EvtxHeader read_evtx_header(std::string_view bytes) {
  if (bytes.size() < evtx_header_bytes || !bytes.starts_with(evtx_signature)) return {};
  const bool is_empty = evtx_integer<std::uint64_t>(bytes, in_file::next_record) <= 1;
  return {.is_valid = true,
          .is_dirty = (evtx_integer(bytes, in_file::flags) & 1U) != 0,
          .chunks = is_empty ? 0 : std::size_t{evtx_integer<std::uint16_t>(bytes, in_file::chunks)}};
}

EvtxChunk read_evtx_chunk(std::string_view bytes) {
  std::string chunk(bytes);
  chunk.resize(evtx_chunk_bytes);
  const std::size_t end = declared_records_end(chunk);
  EvtxChunk result;
  result.spans = find_evtx_records(chunk, end);
  result.has_valid_checksums =
      end > 0 && has_evtx_checksum(chunk, in_chunk::records_checksum, evtx_checksum(chunk, in_chunk::records, end));
  const auto found = static_cast<std::size_t>(std::ranges::count(result.spans, true, &EvtxChunk::Span::is_record));
  const std::size_t expected = end > in_chunk::records ? declared_record_count(chunk) : std::size_t{end == 0 ? 1U : 0U};
  result.lost = std::max(expected, result.spans.size()) - found;
  if (found > 0) result.file = single_chunk_file(std::move(chunk), result.spans);
  return result;
}

}  // namespace varpulis::formats::windows
