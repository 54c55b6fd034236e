#include "letters/letter_journal.h"

#include <algorithm>
#include <charconv>

#include "data/fingerprint.h"
#include "live/message_batch.h"

namespace varpulis::letters {
namespace {

constexpr std::size_t change_bytes_max = std::size_t{256} << 10U;
constexpr std::int64_t durability_timeout = 5 * ns_per_s, durability_poll_interval = 2 * ns_per_ms;
constexpr std::uint64_t file_bytes_max = codec::DeadLetterFile::state_bytes_max;

std::string receipt_key(const codec::RefusedRow& row) {
  return fmt::format("{} {}", row.target, data::fingerprint(row.record));
}

std::uint64_t entry_of_tag(std::string_view tag) {
  std::uint64_t entry = 0;
  std::from_chars(tag.data(), tag.data() + tag.size(), entry);
  return entry;
}

Error letters_in_transit() {
  return {ErrorCode::unavailable,
          "the dead letters are unavailable while the pipeline moves or restarts. Hint: retry in a few seconds"};
}

}  // namespace

/// The changes since a checkpoint.
struct LetterJournal::History {
  std::vector<std::string> added;  // lines that the file may lack
  std::set<std::string> removed;   // ids that it may still contain
  std::set<std::string, std::less<>> tags;

  void apply(const Change& change) {
    if (change.kind == Change::Kind::synced) {
      added.clear();
      removed.clear();
    }
    for (const std::string_view line : lines_of(change.lines)) {
      if (change.kind == Change::Kind::removed) removed.emplace(line);
      else tags.emplace(tag_of(added.emplace_back(line)));
    }
  }
};

Result<void> LetterJournal::recover(std::uint64_t first_entry) {
  const MutexLock lock(mutex_);
  is_suspended_ = false;
  sync_error_.reset();
  return recover_from(first_entry);
}

Result<void> LetterJournal::recover_from(std::uint64_t first_entry) {
  History history;
  VARPULIS_TRY(const auto reader, journal_->read_from(first_entry));
  for (;;) {
    VARPULIS_TRY(const std::optional<journal::Entry> entry, reader->next());
    if (!entry) break;
    if (entry->kind != live::receipt_entry) continue;
    if (const std::optional<Change> change = Change::of(entry->bytes)) history.apply(*change);
  }
  for (const Change& change : queued_) history.apply(change);
  known_tags_.merge(history.tags);
  has_unsynced_ = has_unsynced_ || !history.added.empty();
  // After a reload or an aborted move, the file is already current.
  if (!is_recovered_) VARPULIS_CHECK(repair_file(std::move(history), first_entry));
  is_recovered_ = true;
  file_bytes_ = file_->bytes();
  write_all(false);
  return {};
}

Result<void> LetterJournal::repair_file(History history, std::uint64_t first_entry) {
  std::set<std::string_view> missing(history.added.begin(), history.added.end());
  std::vector<std::string> obsolete;
  std::set<std::string, std::less<>> tags;
  VARPULIS_TRY(const std::string torn, file_->scan([&](std::string_view line) {
    missing.erase(line);
    if (const std::string_view tag = tag_of(line); entry_of_tag(tag) >= first_entry) tags.emplace(tag);
    if (!history.removed.empty() && history.removed.erase(id_of(line)) > 0) obsolete.push_back(id_of(line));
  }));
  // An incomplete line is later than the checkpoint, so the journal has it or recovery produces it again.
  if (!torn.empty()) obsolete.push_back(id_of(torn));
  VARPULIS_CHECK(file_->remove(obsolete));
  known_tags_.merge(tags);
  for (const std::string& line : history.added) {
    if (missing.contains(line) && !history.removed.contains(id_of(line))) unwritten_.append(line).push_back('\n');
  }
  return {};
}

void LetterJournal::add_input(const codec::BadRecord& record, const codec::LetterOrigin& origin) {
  const MutexLock lock(mutex_);
  add_line(codec::dead_letter_line(record, clock_.date()), record.raw, origin);
}

void LetterJournal::note_receipt(const codec::RefusedRow& row, const codec::LetterOrigin& origin) {
  const MutexLock lock(mutex_);
  receipts_.emplace(receipt_key(row), origin);
}

void LetterJournal::add_refused(const codec::RefusedRow& row) {
  const MutexLock lock(mutex_);
  const auto [first, end] = receipts_.equal_range(receipt_key(row));
  const codec::LetterOrigin origin = first == end ? codec::LetterOrigin() : receipts_.extract(first).mapped();
  add_line(codec::dead_letter_line(row, clock_.date()), row.record, origin);
}

void LetterJournal::add_line(std::string line, std::string_view record, const codec::LetterOrigin& origin) {
  // Without an origin, the tag only makes the id unique. The hash guards against entry numbers that a repair reuses.
  const std::string tag = origin.entry == 0
                              ? fmt::format("0.{}.{}", journal_->next_number(), written_.load())
                              : fmt::format("{}.{}.{:.8}", origin.entry, origin.index, data::fingerprint(record));
  if (origin.entry != 0 && known_tags_.contains(tag)) {
    ++written_;
    return;
  }
  needs_flush_ = true;
  if (!has_space()) return;
  add_tag(line, tag);
  enqueue(Change::Kind::added, line);
  unwritten_.append(line).push_back('\n');
  has_unsynced_ = true;
  ++written_;
}

bool LetterJournal::has_space() {
  // Another process may have removed letters.
  if (file_bytes_ + unwritten_.size() >= file_bytes_max) file_bytes_ = file_->bytes();
  is_full_ = file_bytes_ + unwritten_.size() >= file_bytes_max;
  has_reported_full_ = has_reported_full_ && is_full_;
  return !is_full_;
}

void LetterJournal::enqueue(Change::Kind kind, std::string_view line) {
  if (queued_.empty() || queued_.back().kind != kind || queued_.back().lines.size() >= change_bytes_max)
    queued_.push_back({.kind = kind});
  queued_.back().lines.append(line).push_back('\n');
}

/// The pipeline and wait_until_durable() report a failed journal.
void LetterJournal::write_journal() {
  if (queued_.empty() || !journal_ || is_suspended_) return;
  for (; !queued_.empty(); queued_.pop_front()) {
    const auto number = journal_->append(live::receipt_entry, queued_.front().bytes());
    if (!number || !*number) break;
    last_entry_ = **number;
  }
  static_cast<void>(journal_->write());
}

void LetterJournal::write_all(bool to_disk) {
  if (!journal_ || is_suspended_) return;
  write_journal();
  // A takeover never reads the local file of a replicated pipeline.
  const bool syncs = to_disk && has_unsynced_ && !options_.is_replicated && !sync_error_;
  // A letter must not outlive its receipt in a power loss: the row would be sent and rejected again.
  const Result<void> journaled = syncs ? journal_->sync() : Result<void>();
  Result<void> stored = file_->append(unwritten_);
  if (stored) file_bytes_ += std::exchange(unwritten_, {}).size();
  if (stored && syncs) {
    stored = file_->sync();
    if (!stored) sync_error_ = stored.error();
  }
  write_error_ = stored ? std::nullopt : std::optional(stored.error());
  if (stored && !journaled) write_error_ = journaled.error();
  if (stored && syncs) {
    has_unsynced_ = false;
    queued_.push_back({.kind = Change::Kind::synced});
    write_journal();
  }
  needs_flush_ = !queued_.empty() || !unwritten_.empty();
}

Result<void> LetterJournal::flush(bool to_disk) {
  if (!to_disk && !needs_flush_) return {};
  const MutexLock lock(mutex_);
  write_all(to_disk);
  if (!is_full_ || std::exchange(has_reported_full_, true)) return {};
  return codec::dead_letters_full(path(), file_bytes_max);
}

Result<void> LetterJournal::check() const {
  const MutexLock lock(mutex_);
  if (sync_error_) return *sync_error_;
  return write_error_ ? *write_error_ : Result<void>();
}

Result<void> LetterJournal::close() {
  static_cast<void>(flush(true));
  return check();
}

void LetterJournal::suspend() {
  const MutexLock lock(mutex_);
  is_suspended_ = true;
}

void LetterJournal::detach() {
  const MutexLock lock(mutex_);
  // Later removals are not journaled, so recovery has to trust the file.
  if (!options_.is_replicated && is_recovered_) write_all(true);
  journal_.reset();
}

Result<void> LetterJournal::prepare_access() {
  if (is_suspended_ || (options_.is_replicated && (!journal_ || !journal_->check()))) return letters_in_transit();
  if (journal_ && !is_recovered_) {
    const Result<std::uint64_t> first = options_.first_entry();
    Result<void> recovered = first ? recover_from(*first) : first.error();
    // A local file is still useful if its pipeline has stopped because of a damaged journal.
    if (options_.is_replicated) return recovered;
  }
  write_all(false);
  return {};
}

Result<Letters::Page> LetterJournal::read_page(const Filter& filter, std::size_t offset, std::size_t letters_max) {
  MutexLock lock(mutex_);
  VARPULIS_CHECK(prepare_access());
  if (!unwritten_.empty()) return file_->read_with(unwritten_, filter, offset, letters_max);
  lock.unlock();
  return file_->read(filter, offset, letters_max);
}

/// The file changes first: a checkpoint after the journal entry must not contain the removed letters.
Result<std::uint64_t> LetterJournal::remove(const Letters::LineTest& goes) {
  const MutexLock lock(mutex_);
  VARPULIS_CHECK(prepare_access());
  std::vector<std::string> ids;
  const auto selects = [&](std::string_view line) {
    if (!goes(line)) return false;
    ids.push_back(id_of(line));
    return true;
  };
  const std::uint64_t bytes_before = file_->bytes();
  Result<std::uint64_t> removed = file_->remove_lines(selects);
  // If only the sync of the directory failed, the letters are gone, and a retry would not journal their removal.
  if (!removed && file_->bytes() >= bytes_before) return removed;
  const std::string unwritten = std::exchange(unwritten_, {});
  for (const std::string_view line : lines_of(unwritten)) {
    if (!selects(line)) unwritten_.append(line).push_back('\n');
  }
  // A synced local file needs no entry, so letters can be deleted to free a full disk.
  if (options_.is_replicated || has_unsynced_) {
    for (const std::string& id : ids) enqueue(Change::Kind::removed, id);
  }
  write_all(false);
  if (!removed) return removed;
  return std::uint64_t{ids.size()};
}

Result<void> LetterJournal::wait_until_durable(bool includes_queued) {
  const std::int64_t deadline = clock_.now() + durability_timeout;
  std::optional<std::uint64_t> entry;
  do {
    const MutexLock lock(mutex_);
    if (!journal_) return options_.is_replicated ? letters_in_transit() : Result<void>();
    write_journal();
    if (!entry && (queued_.empty() || !includes_queued)) entry = last_entry_;
    if (entry && !options_.is_replicated && journal_->durable_up_to() < *entry) VARPULIS_CHECK(journal_->sync());
    if (entry && journal_->durable_up_to() >= *entry) return {};
    VARPULIS_CHECK(journal_->check());
  } while (clock_.now() < deadline && clock_.wait_until(clock_.now() + durability_poll_interval));
  return Error(
      ErrorCode::unavailable,
      fmt::format("the journal did not store the latest change to the dead letters within {} s. Hint: check the disk "
                  "of the server's --state-dir, or JetStream in `varpulis cluster status` on a cluster, then retry",
                  durability_timeout / ns_per_s));
}

Result<Letters::Page> LetterJournal::View::read(const Filter& filter, std::size_t offset,
                                                std::size_t letters_max) const {
  VARPULIS_TRY(Page page, owner_.read_page(filter, offset, letters_max));
  if (const Result<void> durable = owner_.wait_until_durable(false); !durable && owner_.is_replicated())
    return durable.error();
  return page;
}

Result<std::uint64_t> LetterJournal::View::remove_lines(const LineTest& goes) const {
  VARPULIS_TRY(const std::uint64_t removed, owner_.remove(goes));
  VARPULIS_CHECK(owner_.wait_until_durable(true));
  return removed;
}

}  // namespace varpulis::letters
