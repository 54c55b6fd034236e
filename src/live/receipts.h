#pragma once
// What sinks have confirmed, in the journal: after a crash the events since the last checkpoint are taken again, and these rows are not sent again.
//
// A receipt has the hashes of the rows, in their order. Rows are passed over only as long as they are the same ones, so a recovery that gives others
// (the program was changed, the journal was repaired) sends them. Receipts are handed to the operating system at once and reach the disk with
// the next sync of the journal: one that is missing costs repetitions, never a row.
//
// An exactly-once sink knows which rows it has delivered, but not which it has rejected. It gets a receipt only for a
// rejection, and that receipt is durable before the sink commits a later row.
#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "base/clock.h"
#include "catalog/sink.h"
#include "codec/dead_letter.h"
#include "journal/program_journal.h"

namespace varpulis::live {

/// Of one program, on its thread.
class Receipts {
 public:
  /// All arguments outlive this, and this outlives its sinks.
  Receipts(journal::ProgramJournal& journal, Clock& clock, codec::DeadLetters* letters = nullptr)
      : journal_(journal), clock_(clock), letters_(letters) {}
  Receipts(const Receipts&) = delete;
  Receipts& operator=(const Receipts&) = delete;

  /// The same sink, with a receipt whenever make_durable() finds that more has arrived. Its place() also says where later receipts begin, and
  /// go_back() reads them. `mark` tells it from the other sinks of the program.
  [[nodiscard]] std::unique_ptr<catalog::Sink> kept_for(std::unique_ptr<catalog::Sink> sink, std::string mark);
  /// Like kept_for(), for an exactly-once sink that was opened with SinkHost::confirms_refusals. After a rejection,
  /// make_durable() waits for a sync of the journal, and fails if the journal has failed.
  [[nodiscard]] std::unique_ptr<catalog::Sink> rejections_for(std::unique_ptr<catalog::Sink> sink, std::string mark);
  /// When the sinks are to be asked again, as Clock::now(): soon while rows arrive, less often while none does. None: no row is on its way.
  [[nodiscard]] std::optional<std::int64_t> looks_at() const;
  /// Receipts have refused rows, too, and give them again after a crash. True: the ports have taken all of them, and note_letters_kept() is due once
  /// their dead letters are on the disk.
  [[nodiscard]] bool awaits_letters() const { return has_refusals_ && untaken_ == 0 && trusts_letter_file(); }
  void note_letters_kept();

 private:
  class Sink;
  class AtLeastOnceSink;
  class ExactlyOnceSink;
  /// The entry number. 0: the journal has failed. None: it is full.
  std::optional<std::uint64_t> append(std::string_view bytes);
  /// A failover loses the file, so the refusals in a replicated journal stay valid until the next checkpoint.
  [[nodiscard]] bool trusts_letter_file() const { return letters_ == nullptr || !letters_->is_replicated(); }

  journal::ProgramJournal& journal_;
  Clock& clock_;
  codec::DeadLetters* letters_;
  std::uint64_t on_the_way_ = 0;  // rows, of all sinks
  std::int64_t moved_at_ = 0;     // when one of them arrived, or the first one left
  bool has_refusals_ = false;     // in receipts behind the last note_letters_kept()
  std::size_t untaken_ = 0;       // refusals that the sinks hold
};

}  // namespace varpulis::live
