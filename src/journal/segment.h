#pragma once
// The form of the journal on disk, and how its files are read.
//
// Segment `journal-<16 digits>`: a header, then records, one behind the other, each at a multiple of 8 bytes. A segment has its full size from the
// beginning; what lies behind its last record is zeros, or what the file held when it was another segment. Nothing of that can be taken for a
// record, since the checksum of a record covers its place.
//   header: magic (8 bytes), version (4), CRC-32C of what follows (4), number (8), place of the first byte (8), size (8), zeros up to 64 bytes
//   record: RecordHeader, its bytes, zeros up to a multiple of 8
// All numbers are little endian.
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "journal/disk.h"

namespace varpulis::journal {

struct SegmentHeader {
  std::uint64_t number = 0;  // 1, 2, ... as in the name of the file
  std::uint64_t first = 0;   // place of its first byte in the journal as a whole: behind all that the segment before it has room for
  std::uint64_t bytes = 0;   // with this header
  bool is_older = false;     // it had the version of an earlier release when it was read
};
inline constexpr std::uint64_t segment_header_bytes = 64;

[[nodiscard]] std::string segment_name(std::uint64_t number);
/// The number of a segment by the name of its file; nothing: it is none.
[[nodiscard]] std::optional<std::uint64_t> segment_number(std::string_view name);
[[nodiscard]] std::string header_text(const SegmentHeader& header);
/// Refuses segments of newer releases, damaged ones, and those of another number.
[[nodiscard]] Result<SegmentHeader> read_segment_header(File& file, const std::string& path, std::uint64_t number);

enum class RecordType : std::uint8_t {
  entry = 1,     // of a program
  programs = 2,  // the numbers of programs (programs.h): of all where a segment begins, of one where it has released something
  end = 3,       // the journal goes on in the next segment
  closed = 4,    // everything before is on the disk; written when the journal is closed
};
inline constexpr std::uint8_t record_type_max = 4;

struct RecordHeader {
  std::uint32_t checksum = 0;        // CRC-32C of the record's place and the rest of this header
  std::uint32_t bytes_checksum = 0;  // CRC-32C of the bytes
  std::uint32_t length = 0;          // of the bytes
  std::uint32_t program = 0;
  std::uint64_t number = 0;
  std::uint32_t unsynced = 0;        // when it was written, all up to so many times 8 bytes before it was on the disk; the largest: unknown
  RecordType type{};
  std::uint8_t kind = 0;
  std::uint16_t zero = 0;
};
static_assert(sizeof(RecordHeader) == 32);

/// What a record takes in its segment.
[[nodiscard]] constexpr std::uint64_t record_bytes(std::uint64_t length) { return sizeof(RecordHeader) + (length + 7) / 8 * 8; }
[[nodiscard]] std::uint32_t header_checksum(const RecordHeader& header, std::uint64_t place);
/// The place up to which everything was on the disk when this record was written; 0: unknown.
[[nodiscard]] std::uint64_t synced_before(const RecordHeader& header, std::uint64_t place);
[[nodiscard]] std::uint32_t unsynced_units(std::uint64_t synced, std::uint64_t place);

struct Segment {
  SegmentHeader header;
  std::string path;
  std::unique_ptr<File> file;
  std::uint64_t used = segment_header_bytes;  // where the next record goes
  std::uint64_t known_from = 0;               // place from which on it needs no older segment: behind the numbers of all programs
  std::uint32_t needed_by = 0;                // programs (programs.h)
  bool is_full = false;                       // nothing more may be added
  bool is_dirty = false;                      // written since the last sync; belongs to the writing thread
  bool is_raised = false;                     // by raise_version(); likewise

  [[nodiscard]] std::uint64_t end() const { return header.first + used; }
};

/// Before anything is added to a segment of an earlier release: that release refuses it from then on, rather than pass
/// over entries that it does not know.
[[nodiscard]] Result<void> raise_version(Segment& segment);

/// Reads the records of a segment, best from front to back.
class SegmentReader {
 public:
  explicit SegmentReader(const Segment& segment) : segment_(&segment) {}

  /// The header of the record at this offset; nothing: no record of this segment begins there.
  [[nodiscard]] Result<std::optional<RecordHeader>> header(std::uint64_t offset);
  /// The bytes of that record, until the next call; nothing: they are not what was written.
  [[nodiscard]] Result<std::optional<std::string_view>> bytes(std::uint64_t offset, const RecordHeader& header);

  struct Remains {
    std::uint64_t end = 0;     // offset behind the last record that begins at or behind `from`; `from`: there is none
    std::uint64_t synced = 0;  // the largest synced_before() of them
  };
  /// Looks for records at every place behind the end of those that can be read one after the other.
  [[nodiscard]] Result<Remains> look_behind(std::uint64_t from);

 private:
  /// So many bytes from this offset on, fewer where the file ends.
  Result<std::string_view> at(std::uint64_t offset, std::uint64_t bytes);

  const Segment* segment_;
  std::string buffer_;
  std::uint64_t begin_ = 0;  // offset of the buffer
  std::uint64_t piece_ = 0;  // how much is read at a time: more where one reads on
};

}  // namespace varpulis::journal
