// A damaged journal is opened or refused; what is read from it was written there. With an odd first byte the checksums are made to fit the damage:
// then anything may be read, and nothing may break.
#include <cstring>

#include "base/assert.h"
#include "journal/crc32c.h"
#include "journal/journal.h"
#include "journal/testing/memory_disk.h"

namespace varpulis::journal {
namespace {

constexpr std::uint32_t programs = 3;
const std::string path = "state/" + segment_name(1);

std::string text_of(std::uint32_t program, std::uint64_t number) { return std::string(number * 13 % 70, static_cast<char>('a' + program)); }

void append(Journal& journal, std::uint32_t program) {
  const std::string text = text_of(program, journal.next_number(program));
  const std::string_view part = text;
  VARPULIS_ASSERT(journal.append(program, 0, {&part, 1}).ok());
}

std::string whole_segment() {
  testing::MemoryDisk disk(1);
  {
    const auto journal = Journal::open(disk, "state", {.segment_bytes = 4096, .now = {}});
    for (std::uint32_t i = 0; i < 30; ++i) {
      append(**journal, 1 + i % programs);
      if (i % 7 == 0) VARPULIS_ASSERT((*journal)->sync().ok());
      if (i == 20) VARPULIS_ASSERT((*journal)->release(2, 3).ok());
    }
  }
  return disk.bytes(path);
}

void make_checksums_fit(std::string& file) {
  SegmentHeader header{.number = 1};
  std::memcpy(&header.first, file.data() + 24, 8);
  std::memcpy(&header.bytes, file.data() + 32, 8);
  file.replace(0, segment_header_bytes, header_text(header));
  for (std::uint64_t offset = segment_header_bytes; offset + sizeof(RecordHeader) <= file.size();) {
    RecordHeader record;
    std::memcpy(&record, file.data() + offset, sizeof record);
    record.bytes_checksum = crc32c(std::string_view(file).substr(offset + sizeof record, record.length));
    record.checksum = header_checksum(record, header.first + offset);
    std::memcpy(file.data() + offset, &record, sizeof record);
    offset += record_bytes(record.length);
  }
}

void try_damaged(std::span<const std::uint8_t> input) {
  static const std::string whole = whole_segment();
  testing::MemoryDisk disk(1, 1 << 20);
  std::string& file = disk.bytes(path) = whole;
  for (std::size_t i = 1; i + 3 <= input.size(); i += 3) {
    const std::size_t at = input[i] | std::size_t{input[i + 1]} << 8U;
    file[at % file.size()] = static_cast<char>(input[i + 2]);
  }
  const bool is_honest = input[0] % 2 == 0;
  if (!is_honest) make_checksums_fit(file);
  const auto journal = Journal::open(disk, "state", {.segment_bytes = 4096, .left_free_bytes = 0, .now = {}});
  if (!journal) return;
  for (std::uint32_t program = 1; program <= programs; ++program) {
    auto reader = (*journal)->read(program, program == 2 ? 3 : 1);
    while (reader) {
      const auto entry = reader->next();
      VARPULIS_ASSERT(entry.ok() || !is_honest);
      if (!entry || !*entry) break;
      VARPULIS_ASSERT(!is_honest || (*entry)->bytes == text_of(program, (*entry)->number));
    }
    const std::string_view part = "more";
    if (!(*journal)->append(program, 0, {&part, 1}) || !(*journal)->release(program, 5)) return;
  }
}

}  // namespace
}  // namespace varpulis::journal

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* bytes, std::size_t size) {
  if (size > 0) varpulis::journal::try_damaged({bytes, size});
  return 0;
}
