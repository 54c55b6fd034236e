#pragma once
// The answers of lookups and models as entries of the journal, so that a recovery gives the rows that have left.
#include <atomic>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "base/mutex.h"
#include "catalog/answer_log.h"
#include "journal/program_journal.h"
#include "plan/plan.h"

namespace varpulis::live {

/// Whether a program has `.enrich` or `.score`.
[[nodiscard]] bool asks_others(const plan::Plan& plan);

class AnswerJournal final : public catalog::AnswerLog {
 public:
  struct Options {
    bool reads = true;  // the answers of an earlier run; false spares a program that asks nothing the search for them
    bool keeps = true;  // new answers
  };
  /// `journal` outlives this.
  AnswerJournal(journal::ProgramJournal& journal, Options options) : journal_(journal), options_(options) {}

  /// Before the first event: the answers from this entry on are given again. Later calls change nothing.
  [[nodiscard]] Result<void> go_on_from(std::uint64_t entry);
  /// So are those that others have appended since.
  [[nodiscard]] Result<void> read_on();
  /// For a checkpoint: the entry from which the run that goes on from it has to read.
  [[nodiscard]] std::uint64_t first_needed() const { return has_earlier_ ? first_ : journal_.next_number(); }
  /// Between two epochs: the events before this position are done.
  void forget_before(std::uint64_t position);
  /// Positions are those of another state from now on.
  void forget_all();

  /// Whether rows that come out now may depend on answers that are not durable.
  [[nodiscard]] bool has_unsafe() const { return has_unsafe_.load(std::memory_order_acquire); }
  /// Waits until all answers are durable. False: the journal has failed, or had no room for some of them; then only a
  /// checkpoint makes safe what came of them.
  [[nodiscard]] bool make_safe();
  /// A checkpoint has all that came of the answers so far.
  void note_checkpoint();
  /// Why answers can be neither read nor kept any more.
  [[nodiscard]] Result<void> check() const;

  [[nodiscard]] bool has_earlier() const override { return has_earlier_; }
  [[nodiscard]] bool has(const Question& question) override;
  [[nodiscard]] std::optional<std::string> take(const Question& question) override;
  void add(const Answers& answers) override;

 private:
  /// Reads entries until one is of an epoch behind this position.
  void read_up_to(std::uint64_t position) VARPULIS_REQUIRES(mutex_);
  [[nodiscard]] Result<void> read_entry(std::string_view bytes) VARPULIS_REQUIRES(mutex_);

  journal::ProgramJournal& journal_;
  const Options options_;
  std::uint64_t first_ = 0;  // entry of go_on_from()
  std::atomic<bool> has_earlier_ = false, has_unsafe_ = false;

  mutable Mutex mutex_;
  std::unique_ptr<journal::ProgramJournal::Reader> reader_ VARPULIS_GUARDED_BY(mutex_);  // null: all was read
  std::uint64_t next_entry_ VARPULIS_GUARDED_BY(mutex_) = 0;                             // behind those that were read
  std::uint64_t read_epoch_ VARPULIS_GUARDED_BY(mutex_) = 0;  // first position of that of the last entry read
  std::multimap<Question, std::shared_ptr<const std::string>> earlier_ VARPULIS_GUARDED_BY(mutex_);
  bool lacks_some_ VARPULIS_GUARDED_BY(mutex_) = false;  // the journal had no room for them
  std::optional<Error> failure_ VARPULIS_GUARDED_BY(mutex_);
};

}  // namespace varpulis::live
