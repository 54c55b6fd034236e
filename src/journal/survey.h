#pragma once
// What a journal holds, read without locking or changing it: for inspection, also while a program writes to it, and for
// what is left of a damaged one.
#include <functional>
#include <string>
#include <vector>

#include "journal/journal.h"

namespace varpulis::journal {

struct Survey {
  std::uint64_t bytes = 0;          // of all files
  std::uint64_t next = 1;           // number of the program's next entry
  std::vector<std::string> damage;  // what can't be read although it was on the disk: a sentence for each place
};

/// Gives all entries of the program that can be read, in their order.
[[nodiscard]] Result<Survey> survey(Disk& disk, const std::string& folder, std::uint32_t program, const std::function<void(const Entry& entry)>& see);

}  // namespace varpulis::journal
