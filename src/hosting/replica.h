#pragma once
// Where the state of a program is kept beside its own machine, so that another one can go on from it.
#include <functional>
#include <memory>
#include <string_view>

#include "hosting/transfer.h"
#include "journal/program_journal.h"
#include "state/stored_bytes.h"

namespace varpulis::hosting {

/// A checkpoint, with what belongs to it. The texts are the caller's, and are those of the pieces of a transfer.
struct KeptCheckpoint {
  state::StoredBytes bytes;
  std::uint64_t first_entry = 1;  // of the journal, that a start from it reads
  std::string_view memory = {}, letters = {};
  bool is_increment = false;  // its base is the last full checkpoint that this replica was given
};

/// Any thread.
class Replica {
 public:
  virtual ~Replica() = default;

  /// The journal for the program, whose entries are durable once the replica has them. `wake` is called while the result
  /// lives, when it has failed or has room again.
  [[nodiscard]] virtual std::unique_ptr<journal::ProgramJournal> journal_over(
      std::unique_ptr<journal::ProgramJournal> local, std::function<void()> wake) = 0;
  /// Whether the next checkpoint may be an increment.
  [[nodiscard]] virtual bool accepts_increments() const = 0;
  /// Waits until it counts. One call at a time.
  [[nodiscard]] virtual Result<void> keep(const KeptCheckpoint& checkpoint) = 0;
};

}  // namespace varpulis::hosting
