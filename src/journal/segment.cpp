#include "journal/segment.h"

#include <bit>
#include <charconv>
#include <utility>

#include "journal/crc32c.h"

namespace varpulis::journal {
namespace {

static_assert(std::endian::native == std::endian::little, "the journal is written as it lies in memory");

constexpr std::string_view segment_prefix = "journal-";
constexpr std::size_t segment_digits = 16;
constexpr std::string_view segment_magic = "VPJRNL\r\n";
/// 2 has messages with times and members of their own, 3 receipts of sinks, 4 answers of lookups and models,
/// 5 messages that say only what differs from the one before, and members that are packed.
constexpr std::uint32_t segment_version = 6, oldest_version = 1;
/// No journal gets there; so sums of places cannot overflow.
constexpr std::uint64_t place_max = std::uint64_t{1} << 62U;

struct HeaderOnDisk {
  char magic[8];
  std::uint32_t version;
  std::uint32_t checksum;  // of all that follows
  std::uint64_t number;
  std::uint64_t first;
  std::uint64_t bytes;
  std::uint64_t zeros[3];
};
static_assert(sizeof(HeaderOnDisk) == segment_header_bytes);

std::uint32_t checksum_of(const HeaderOnDisk& header) {
  return crc32c({reinterpret_cast<const char*>(&header.number), sizeof header - offsetof(HeaderOnDisk, number)});
}

/// The record header at `from`, if it is one of this place.
std::optional<RecordHeader> record_at(const char* from, const SegmentHeader& segment, std::uint64_t offset) {
  RecordHeader header;
  std::memcpy(&header, from, sizeof header);
  const auto type = static_cast<std::uint8_t>(header.type);
  if (type == 0 || type > record_type_max || header.zero != 0) return std::nullopt;
  if (record_bytes(header.length) > segment.bytes - offset) return std::nullopt;
  if (header.checksum != header_checksum(header, segment.first + offset)) return std::nullopt;
  return header;
}

}  // namespace

std::string segment_name(std::uint64_t number) { return fmt::format("{}{:0{}}", segment_prefix, number, segment_digits); }

std::optional<std::uint64_t> segment_number(std::string_view name) {
  if (!name.starts_with(segment_prefix) || name.size() != segment_prefix.size() + segment_digits) return std::nullopt;
  name.remove_prefix(segment_prefix.size());
  std::uint64_t number = 0;
  const char* const end = name.data() + name.size();
  if (const auto read = std::from_chars(name.data(), end, number); read.ptr != end || read.ec != std::errc()) return std::nullopt;
  return number;
}

std::string header_text(const SegmentHeader& header) {
  HeaderOnDisk text{};
  std::memcpy(text.magic, segment_magic.data(), sizeof text.magic);
  text.version = segment_version;
  text.number = header.number;
  text.first = header.first;
  text.bytes = header.bytes;
  text.checksum = checksum_of(text);
  return {reinterpret_cast<const char*>(&text), sizeof text};
}

Result<SegmentHeader> read_segment_header(File& file, const std::string& path, std::uint64_t number) {
  HeaderOnDisk text{};
  VARPULIS_TRY(const std::size_t size, file.read(0, {reinterpret_cast<char*>(&text), sizeof text}));
  const bool is_ours = size == sizeof text && std::string_view(text.magic, sizeof text.magic) == segment_magic;
  if (is_ours && text.version > segment_version) {
    return Error(ErrorCode::version_mismatch,
                 fmt::format("{} was written by a newer release. Hint: use that release to resume", path));
  }
  const bool is_whole = is_ours && text.version >= oldest_version && text.checksum == checksum_of(text);
  const bool makes_sense = text.number == number && text.first < place_max && text.first % 8 == 0 && text.bytes < place_max && text.bytes % 8 == 0 &&
                           text.bytes >= segment_header_bytes;
  if (!is_whole || !makes_sense) return Error(ErrorCode::invalid_data, fmt::format("{} has a corrupt header", path));
  return SegmentHeader{
      .number = text.number, .first = text.first, .bytes = text.bytes, .is_older = text.version < segment_version};
}

Result<void> raise_version(Segment& segment) {
  if (!segment.header.is_older || std::exchange(segment.is_raised, true)) return {};
  // The checksum does not cover the version, so one byte changes: a crash leaves the old header or the new one.
  VARPULIS_CHECK(write_all(*segment.file, 0, header_text(segment.header)));
  return segment.file->sync();
}

std::uint32_t header_checksum(const RecordHeader& header, std::uint64_t place) {
  const std::uint32_t of_place = crc32c({reinterpret_cast<const char*>(&place), sizeof place});
  return crc32c({reinterpret_cast<const char*>(&header) + sizeof header.checksum, sizeof header - sizeof header.checksum}, of_place);
}

std::uint32_t unsynced_units(std::uint64_t synced, std::uint64_t place) {
  return static_cast<std::uint32_t>(std::min<std::uint64_t>((place - synced) / 8, UINT32_MAX));
}

std::uint64_t synced_before(const RecordHeader& header, std::uint64_t place) {
  const std::uint64_t distance = std::uint64_t{header.unsynced} * 8;
  return header.unsynced == UINT32_MAX || distance > place ? 0 : place - distance;
}

Result<std::string_view> SegmentReader::at(std::uint64_t offset, std::uint64_t bytes) {
  static constexpr std::uint64_t piece_min = 4096, piece_max = 256 * 1024;
  if (offset < begin_ || offset + bytes > begin_ + buffer_.size()) {
    const bool reads_on = offset >= begin_ && offset <= begin_ + buffer_.size();
    piece_ = reads_on ? std::clamp(piece_ * 2, piece_min, piece_max) : piece_min;
    VARPULIS_TRY(const std::uint64_t size, segment_->file->size());
    const std::uint64_t wanted = std::min(std::max(bytes, piece_), size > offset ? size - offset : 0);
    buffer_.resize(wanted);
    begin_ = offset;
    VARPULIS_TRY(const std::size_t read, segment_->file->read(offset, buffer_));
    buffer_.resize(read);
  }
  return std::string_view(buffer_).substr(offset - begin_, bytes);
}

Result<std::optional<RecordHeader>> SegmentReader::header(std::uint64_t offset) {
  if (offset + sizeof(RecordHeader) > segment_->header.bytes) return std::optional<RecordHeader>();
  VARPULIS_TRY(const std::string_view text, at(offset, sizeof(RecordHeader)));
  if (text.size() < sizeof(RecordHeader)) return std::optional<RecordHeader>();
  return record_at(text.data(), segment_->header, offset);
}

Result<std::optional<std::string_view>> SegmentReader::bytes(std::uint64_t offset, const RecordHeader& header) {
  VARPULIS_TRY(const std::string_view text, at(offset + sizeof header, header.length));
  const bool is_whole = text.size() == header.length && crc32c(text) == header.bytes_checksum;
  return is_whole ? std::optional(text) : std::nullopt;
}

Result<SegmentReader::Remains> SegmentReader::look_behind(std::uint64_t from) {
  static constexpr std::uint64_t piece = 256 * 1024;
  Remains remains{.end = from};
  const SegmentHeader& segment = segment_->header;
  for (std::uint64_t offset = from; offset + sizeof(RecordHeader) <= segment.bytes;) {
    VARPULIS_TRY(const std::string_view text, at(offset, std::min(piece, segment.bytes - offset)));
    if (text.size() < sizeof(RecordHeader)) break;
    std::size_t i = 0;
    for (; i + sizeof(RecordHeader) <= text.size(); i += 8) {
      const std::optional<RecordHeader> header = record_at(text.data() + i, segment, offset + i);
      if (!header) continue;
      remains.end = std::max(remains.end, offset + i + record_bytes(header->length));
      remains.synced = std::max(remains.synced, synced_before(*header, segment.first + offset + i));
    }
    offset += i;
  }
  // What the last one says of its length may be all that there is of it.
  VARPULIS_TRY(const std::uint64_t size, segment_->file->size());
  remains.end = std::min(remains.end, std::max(size, from));
  return remains;
}

}  // namespace varpulis::journal
