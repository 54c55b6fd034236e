#pragma once
// The stored form of a recording: the header, then records of CRC-32C (4 bytes), kind (1), journal entry number (8),
// size (8) and bytes. A record of kind 0 is a commit: the file has the input before that entry number.
#include <string>
#include <string_view>
#include <vector>

#include "journal/journal.h"

namespace varpulis::live {

inline constexpr std::string_view recording_header = "varpulis recording 1\n";

void append_recording_entry(std::string& file, const journal::Entry& entry);
void append_recording_commit(std::string& file, std::uint64_t next_entry);

/// The part of a file up to its last intact commit.
struct CommittedRecording {
  std::vector<journal::Entry> entries;  // views into the file
  std::uint64_t next_entry = 0;
  std::size_t size = 0;
};
[[nodiscard]] CommittedRecording parse_recording(std::string_view file);

}  // namespace varpulis::live
