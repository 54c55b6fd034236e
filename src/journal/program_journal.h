#pragma once
// The journal as one program sees it. Entries are numbered by program, so nothing in a checkpoint names a file or a machine.
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.h"
#include "journal/sync_thread.h"

namespace varpulis::journal {

/// All functions may be called on any thread.
class ProgramJournal {
 public:
  using Waiter = SyncThread::Waiter;

  ProgramJournal() = default;
  ProgramJournal(const ProgramJournal&) = delete;
  ProgramJournal& operator=(const ProgramJournal&) = delete;
  virtual ~ProgramJournal() = default;

  /// Gives the number of the entry, and does not wait until it is durable. None: there is no room. Errors as of check().
  [[nodiscard]] virtual Result<std::optional<std::uint64_t>> append(std::uint8_t kind, std::string_view bytes) = 0;
  /// Appends an entry of another journal. An implementation may keep its original number.
  [[nodiscard]] virtual Result<std::optional<std::uint64_t>> append_copy(const Entry& entry) {
    return append(entry.kind, entry.bytes);
  }
  /// Of the entry that is appended next; the first one has 1.
  [[nodiscard]] virtual std::uint64_t next_number() const = 0;

  /// All entries up to this number survive the machine.
  [[nodiscard]] virtual std::uint64_t durable_up_to() = 0;
  /// Waits until all that was appended is durable.
  [[nodiscard]] virtual Result<void> sync() = 0;
  /// The same while the caller goes on. Unless it is done when this returns, the waiter is told once, or until forget().
  [[nodiscard]] virtual Result<void> sync_soon(Waiter& waiter) = 0;
  virtual void forget(Waiter& waiter) = 0;
  /// All that was appended survives the process, though not yet the machine.
  [[nodiscard]] virtual Result<void> write() = 0;

  /// Another instance has taken the program up: this one may neither append nor cover anything any more.
  [[nodiscard]] virtual bool is_fenced() const = 0;
  /// Why nothing is appended any more: the program is fenced, or a write has failed.
  [[nodiscard]] virtual Result<void> check() const = 0;

  class Reader {
   public:
    virtual ~Reader() = default;
    /// None: that was the last one. The bytes live until the next call.
    [[nodiscard]] virtual Result<std::optional<Entry>> next() = 0;
  };
  /// The entries that are there now, from `number` on. Errors: `not_found`, they were covered and are gone.
  [[nodiscard]] virtual Result<std::unique_ptr<Reader>> read_from(std::uint64_t number) = 0;

  /// Checkpoints cover all entries before `number`, so the journal may drop them.
  [[nodiscard]] virtual Result<void> cover_up_to(std::uint64_t number) = 0;
  /// Whether it lacks room until more is covered.
  [[nodiscard]] virtual bool needs_room() const = 0;
  /// Where it is, for messages.
  [[nodiscard]] virtual std::string where() const = 0;
};

}  // namespace varpulis::journal
