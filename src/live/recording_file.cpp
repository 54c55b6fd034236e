#include "live/recording_file.h"

#include <cstring>

#include "journal/crc32c.h"
#include "live/message_batch.h"

namespace varpulis::live {
namespace {

constexpr std::uint8_t recording_commit_kind = 0;
constexpr std::size_t recording_frame_bytes = 21;

template <typename T>
T take_recording_field(std::string_view& bytes) {
  T value = 0;
  std::memcpy(&value, &bytes.front(), sizeof value);
  bytes.remove_prefix(sizeof value);
  return value;
}

}  // namespace

void append_recording_entry(std::string& file, const journal::Entry& entry) {
  std::string head(1, static_cast<char>(entry.kind));
  for (const std::uint64_t word : {entry.number, std::uint64_t{entry.bytes.size()}})
    head.append(reinterpret_cast<const char*>(&word), sizeof word);
  const std::uint32_t checksum = journal::crc32c(entry.bytes, journal::crc32c(head));
  file.append(reinterpret_cast<const char*>(&checksum), sizeof checksum).append(head).append(entry.bytes);
}

void append_recording_commit(std::string& file, std::uint64_t next_entry) {
  append_recording_entry(file, {.number = next_entry, .kind = recording_commit_kind, .bytes = ""});
}

CommittedRecording parse_recording(std::string_view file) {
  CommittedRecording found;
  if (!file.starts_with(recording_header)) return found;
  std::size_t committed = 0;
  for (std::string_view rest = file.substr(recording_header.size()); rest.size() >= recording_frame_bytes;) {
    const auto checksum = take_recording_field<std::uint32_t>(rest);
    const std::string_view head = rest.substr(0, recording_frame_bytes - sizeof checksum);
    const auto kind = take_recording_field<std::uint8_t>(rest);
    const auto number = take_recording_field<std::uint64_t>(rest);
    const auto size = take_recording_field<std::uint64_t>(rest);
    const std::string_view bytes = rest.substr(0, size);
    if (bytes.size() != size || journal::crc32c(bytes, journal::crc32c(head)) != checksum) break;
    rest.remove_prefix(size);
    if (kind != recording_commit_kind) {
      if (!is_well_formed(kind, bytes)) break;
      found.entries.push_back({.number = number, .kind = kind, .bytes = bytes});
      continue;
    }
    committed = found.entries.size();
    found.next_entry = number;
    found.size = file.size() - rest.size();
  }
  found.entries.resize(committed);
  return found;
}

}  // namespace varpulis::live
