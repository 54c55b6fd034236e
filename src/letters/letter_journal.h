#pragma once
// Dead letters that are as durable as the events of their pipeline.
//
// Each addition and removal is a journal entry (change.h). The file contains at least the changes before the newest
// checkpoint, and recovery applies the rest. Each letter is tagged with the journal entry that caused it: an input batch
// or a sink's receipt. Recovery processes those entries again, and the tag shows which letters were already added.
#include <atomic>
#include <deque>
#include <map>
#include <memory>
#include <set>

#include "base/clock.h"
#include "base/mutex.h"
#include "codec/dead_letter.h"
#include "journal/program_journal.h"
#include "letters/change.h"
#include "letters/letters.h"

namespace varpulis::letters {

/// Thread-safe.
class LetterJournal final : public codec::DeadLetters {
 public:
  struct Options {
    std::string path;
    bool is_replicated = false;
    /// The argument for recover(), if the letters are accessed before the pipeline has called it.
    std::function<Result<std::uint64_t>()> first_entry;
    std::shared_ptr<const Letters> file = nullptr;  // null: the one at `path`
  };
  /// `clock` outlives this.
  LetterJournal(std::shared_ptr<journal::ProgramJournal> journal, Clock& clock, Options options)
      : clock_(clock),
        options_(std::move(options)),
        file_(options_.file ? options_.file : std::make_shared<const Letters>(options_.path)),
        journal_(std::move(journal)) {}

  [[nodiscard]] Result<void> recover(std::uint64_t first_entry) override;
  void add(const codec::BadRecord& record) override { add_input(record, {}); }
  void add_input(const codec::BadRecord& record, const codec::LetterOrigin& origin) override;
  void note_receipt(const codec::RefusedRow& row, const codec::LetterOrigin& origin) override;
  void add_refused(const codec::RefusedRow& row) override;
  /// Retries after a write error, which check() reports meanwhile.
  [[nodiscard]] Result<void> flush(bool to_disk) override;
  [[nodiscard]] Result<void> check() const override;
  [[nodiscard]] Result<void> close() override;
  [[nodiscard]] bool is_replicated() const override { return options_.is_replicated; }
  [[nodiscard]] std::uint64_t written() const override { return written_; }
  [[nodiscard]] const std::string& path() const override { return options_.path; }

  /// Its reads and removals return once their result is durable, or fail with `unavailable`.
  [[nodiscard]] const Letters& letters() const { return view_; }
  /// The pipeline was handed over: nothing is read or changed until the next recover().
  void suspend();
  /// Releases the journal. Replicated letters become unavailable; others are then served from the file alone.
  void detach();

 private:
  class View final : public Letters {
   public:
    explicit View(LetterJournal& owner) : Letters(owner.path()), owner_(owner) {}
    [[nodiscard]] Result<Page> read(const Filter& filter, std::size_t offset, std::size_t letters_max) const override;
    [[nodiscard]] Result<std::uint64_t> remove_lines(const LineTest& goes) const override;

   private:
    LetterJournal& owner_;
  };
  struct History;

  [[nodiscard]] Result<void> recover_from(std::uint64_t first_entry) VARPULIS_REQUIRES(mutex_);
  [[nodiscard]] Result<void> repair_file(History history, std::uint64_t first_entry) VARPULIS_REQUIRES(mutex_);
  void add_line(std::string line, std::string_view record, const codec::LetterOrigin& origin) VARPULIS_REQUIRES(mutex_);
  [[nodiscard]] bool has_space() VARPULIS_REQUIRES(mutex_);
  void enqueue(Change::Kind kind, std::string_view line) VARPULIS_REQUIRES(mutex_);
  void write_journal() VARPULIS_REQUIRES(mutex_);
  void write_all(bool to_disk) VARPULIS_REQUIRES(mutex_);
  [[nodiscard]] Result<void> prepare_access() VARPULIS_REQUIRES(mutex_);
  [[nodiscard]] Result<Letters::Page> read_page(const Filter& filter, std::size_t offset, std::size_t letters_max);
  [[nodiscard]] Result<std::uint64_t> remove(const Letters::LineTest& goes);
  /// `includes_queued`: also waits for changes that do not fit into the journal yet.
  [[nodiscard]] Result<void> wait_until_durable(bool includes_queued);

  Clock& clock_;
  const Options options_;
  const std::shared_ptr<const Letters> file_;
  const View view_{*this};
  std::atomic<std::uint64_t> written_ = 0;
  std::atomic<bool> needs_flush_ = false;  // lets a step skip the mutex, which a removal holds for long

  mutable Mutex mutex_;
  std::shared_ptr<journal::ProgramJournal> journal_ VARPULIS_GUARDED_BY(mutex_);  // null after detach()
  std::deque<Change> queued_ VARPULIS_GUARDED_BY(mutex_);  // a full journal also stops the input, which bounds this
  std::string unwritten_ VARPULIS_GUARDED_BY(mutex_);      // lines that the file lacks
  std::set<std::string, std::less<>> known_tags_ VARPULIS_GUARDED_BY(mutex_);  // that recovery may produce again
  /// Between note_receipt() and add_refused(), by target and record.
  std::multimap<std::string, codec::LetterOrigin> receipts_ VARPULIS_GUARDED_BY(mutex_);
  std::optional<Error> write_error_ VARPULIS_GUARDED_BY(mutex_);
  /// Lasts until recover(): a second sync can succeed although the system has discarded the data.
  std::optional<Error> sync_error_ VARPULIS_GUARDED_BY(mutex_);
  std::uint64_t last_entry_ VARPULIS_GUARDED_BY(mutex_) = 0;
  std::uint64_t file_bytes_ VARPULIS_GUARDED_BY(mutex_) = 0;
  bool is_recovered_ VARPULIS_GUARDED_BY(mutex_) = false;
  bool is_suspended_ VARPULIS_GUARDED_BY(mutex_) = false;
  bool has_unsynced_ VARPULIS_GUARDED_BY(mutex_) = false;  // additions after the last Change::Kind::synced
  bool is_full_ VARPULIS_GUARDED_BY(mutex_) = false;
  bool has_reported_full_ VARPULIS_GUARDED_BY(mutex_) = false;
};

}  // namespace varpulis::letters
