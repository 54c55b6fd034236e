#pragma once
// What a worker has on its disk, and a process's way to it.
#include "letters/letters.h"
#include "sim/objects.h"

namespace varpulis::sim {

/// Checkpoints and the ledger are whole and durable once they are written, as files are that are synced and renamed.
struct StateFolder {
  struct LetterFile {
    std::string text;
    std::size_t synced = 0;  // bytes
  };

  explicit StateFolder(std::uint64_t seed) : journal(seed) {}

  journal::testing::MemoryDisk journal;
  std::map<std::string, std::string> checkpoints;  // the newest one of each program
  std::map<std::string, LetterFile> letters;       // by program
  Objects ledger;
  bool is_full = false;
};

inline constexpr std::string_view disk_is_full = "No space left on device";  // as the system reports ENOSPC

/// Before each use of the folder. Errors: the process is dead, or there is no room for what it `writes`.
[[nodiscard]] Result<void> reach(StateFolder& folder, Process& process, bool writes);
/// For the journal. Both outlive the result.
[[nodiscard]] std::unique_ptr<journal::Disk> disk_of(StateFolder& folder, Process& process);
/// The dead-letter file of a program. Likewise.
[[nodiscard]] std::unique_ptr<letters::Letters> letters_of(StateFolder& folder, Process& process, std::string program);
/// Of what was not synced, any part may remain.
void lose_power(StateFolder& folder, World& world);

}  // namespace varpulis::sim
