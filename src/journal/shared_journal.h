#pragma once
// The programs of one folder share its files, and each of them gets a ProgramJournal over these.
#include <map>
#include <memory>

#include "base/mutex.h"
#include "journal/program_journal.h"

namespace varpulis::journal {

class SharedJournal {
 public:
  /// Both outlive all that take() gives, which this object need not. Without `syncs`, sync_soon() waits for the disk.
  explicit SharedJournal(Journal& journal, SyncThread* syncs = nullptr) : journal_(journal), syncs_(syncs) {}

  /// Any thread. What an earlier call gave for the same program is fenced from now on.
  [[nodiscard]] std::unique_ptr<ProgramJournal> take(std::uint32_t program);

 private:
  struct Owner;
  class Part;

  Journal& journal_;
  SyncThread* syncs_;
  Mutex mutex_;
  std::map<std::uint32_t, std::weak_ptr<Owner>> owners_ VARPULIS_GUARDED_BY(mutex_);
};

}  // namespace varpulis::journal
