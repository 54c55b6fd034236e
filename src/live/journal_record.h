#pragma once
#include <atomic>
#include <cstdint>

namespace varpulis::live {

/// Identifies a record by the number of records that remain in its entry, including itself. 0: the whole entry.
struct JournalRecord {
  std::uint64_t entry = 0, left = 0;
  friend bool operator==(const JournalRecord&, const JournalRecord&) = default;
};

/// The input that a pipeline is processing. A signal handler may read it.
struct Taking {
  std::atomic<std::uint64_t> first = 0, last = 0;  // journal entries; 0: none
  std::atomic<std::uint64_t> left = 0;             // as in JournalRecord
  std::atomic<bool> is_alone = false;              // that record, and nothing else
};

}  // namespace varpulis::live
