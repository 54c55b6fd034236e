#include "apps/varpulis/state/journal_repair.h"

#include <filesystem>

#include "live/state_folder.h"
#include "live/stop_notes.h"

namespace varpulis::app {
namespace {

namespace fs = std::filesystem;

/// Appends to the new journal, under the old numbers where a checkpoint counts by them.
class Copy {
 public:
  Copy(journal::Journal& to, std::uint64_t first, std::uint64_t room)
      : to_(to), first_(first), next_(std::max<std::uint64_t>(first, 1)), room_(room) {}

  [[nodiscard]] Result<void> begin() {
    return first_ > 1 ? to_.release(live::journal_program, first_) : Result<void>();
  }
  [[nodiscard]] Result<void> add(const journal::Entry& entry) {
    if (entry.number < first_) return {};
    if (first_ > 0) VARPULIS_CHECK(give_up_before(entry.number));
    return append(entry.kind, entry.bytes);
  }
  [[nodiscard]] Result<void> give_up_before(std::uint64_t number) {
    while (next_ < number) { VARPULIS_CHECK(append(live::lost_entry, {})); }
    return {};
  }

 private:
  [[nodiscard]] Result<void> append(std::uint8_t kind, std::string_view bytes) {
    VARPULIS_TRY(const std::optional<journal::Journal::Appended> appended,
                 to_.append(live::journal_program, kind, std::span(&bytes, 1)));
    if (!appended)
      return Error(ErrorCode::limit_exceeded,
                   fmt::format("not enough disk space for the repaired journal. Hint: free {} bytes and retry", room_));
    ++next_;
    return {};
  }

  journal::Journal& to_;
  std::uint64_t first_;  // with which the newest checkpoint goes on; 0: none does, and the entries are counted anew
  std::uint64_t next_;
  std::uint64_t room_;
};

Result<void> rename(const std::string& from, const std::string& to) { return journal::system_disk()->rename(from, to); }

}  // namespace

Result<std::string> repair_journal(const std::string& folder, const StoredJournal& stored) {
  const std::unique_ptr<journal::Disk> disk = journal::system_disk();
  std::error_code error;
  const std::string made = folder + std::string(live::new_journal_folder);
  fs::remove_all(made, error);
  VARPULIS_TRY(live::GivenUp given_up, live::read_given_up(folder));
  ++given_up.repairs;
  // Entries that no checkpoint counts by get new numbers.
  if (stored.seen == 0) given_up.records.clear();
  {
    VARPULIS_TRY(const std::unique_ptr<journal::Journal> journal,
                 journal::Journal::open(*disk, made, {.left_free_bytes = 0, .now = {}}));
    Copy copy(*journal, stored.seen, stored.survey.bytes);
    VARPULIS_CHECK(copy.begin());
    Result<void> copied;
    const auto see = [&](const journal::Entry& entry) {
      if (copied) copied = copy.add(entry);
    };
    if (stored.is_there) {
      VARPULIS_TRY([[maybe_unused]] const journal::Survey survey,
                   journal::survey(*disk, stored.folder, live::journal_program, see));
    }
    VARPULIS_CHECK(copied);
    if (stored.seen > 0) VARPULIS_CHECK(copy.give_up_before(std::max(stored.survey.next, stored.seen + 1)));
    VARPULIS_CHECK(journal->sync());
  }
  VARPULIS_CHECK(live::write_given_up(folder, given_up));
  std::string old;
  if (stored.is_there) {
    int number = 1;
    do old = fmt::format("{}{}-{}", folder, live::damaged_journal_folder, number++);
    while (fs::exists(old, error));
    VARPULIS_CHECK(rename(stored.folder, old));
  }
  VARPULIS_CHECK(rename(made, stored.folder));
  VARPULIS_CHECK(disk->sync_folder(folder));
  return old;
}

}  // namespace varpulis::app
