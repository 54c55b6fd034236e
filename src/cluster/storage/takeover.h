#pragma once
// A machine becomes the owner of a state in the stream, and fetches it.
#include <functional>

#include "cluster/storage/journal_form.h"
#include "cluster/storage/storage.h"
#include "hosting/transfer.h"

namespace varpulis::cluster {

/// The right to append, and what the journal has at that moment.
struct Claim {
  std::uint64_t generation = 0;
  std::uint64_t sequence = 0;  // of the owner's record; 0: there is none
  std::uint64_t next_entry = 1;
  NamedCheckpoint newest = {}, before = {};
};

/// It is stored only while its claim is the last one.
[[nodiscard]] Stream::Publication publication_of(const std::string& state, const JournalMessage& message);

/// For one thread, which may wait. Errors: `unavailable` where a higher generation may succeed.
class Takeover {
 public:
  /// `is_wanted` false: every wait ends.
  Takeover(const Storage& storage, std::string state, OwnerRecord owner, std::function<bool()> is_wanted)
      : storage_(storage), state_(std::move(state)), owner_(std::move(owner)), is_wanted_(std::move(is_wanted)) {}

  /// Gives an empty import that has its identity.
  using OpenImport = std::function<Result<std::unique_ptr<hosting::StateImport>>()>;
  /// Fences the owner before, and imports the newest checkpoint that counts and all entries behind it.
  [[nodiscard]] Result<Claim> fetch(const OpenImport& open_import);
  /// Only fences: the machine has the state from a move.
  [[nodiscard]] Result<Claim> claim();
  /// As fetch(), and the owner stays. Errors: also `invalid_data` where that has removed what was being read.
  [[nodiscard]] Result<Claim> copy(const OpenImport& open_import);
  /// The entries that were appended since copy() returned `copied`, and the piece `end`. Errors: as for copy().
  [[nodiscard]] Result<void> copy_later_entries(const Claim& copied, hosting::StateImport& into);
  /// After claim(), for who is no program.
  [[nodiscard]] Result<void> append(const JournalMessage& message);
  /// With the generation OwnerRecord::retired: fences all owners for ever, and removes the state.
  [[nodiscard]] Result<void> retire();

  /// Of the state of this pipeline. Known when OpenImport is called.
  [[nodiscard]] std::string identity(const std::string& program) const;
  /// Of the owner before, where that was not lower.
  [[nodiscard]] std::uint64_t higher_generation() const { return higher_generation_; }
  /// Checkpoints that were passed over.
  [[nodiscard]] const std::vector<std::string>& damaged() const { return damaged_; }

 private:
  using Take = std::function<Result<void>(JournalMessage& message)>;

  /// Asks again while the outcome is unknown.
  template <typename T, typename Ask>
  [[nodiscard]] Result<T> patiently(const Ask& ask);
  /// The last owner, and the sequence of its record (0: there is none). Inherits its identity.
  [[nodiscard]] Result<OwnerRecord> read_owner(std::uint64_t& sequence);
  [[nodiscard]] Result<std::uint64_t> write_owner();
  /// What the journal has now. The sequence is that of its last message.
  [[nodiscard]] Result<Claim> read_end();
  /// Gives each message from `from` up to the owner's record once.
  [[nodiscard]] Result<void> read_messages(std::uint64_t from, std::uint64_t claim, const Take& take);
  [[nodiscard]] Result<Claim> import_state(Claim claim, const OpenImport& open_import);
  [[nodiscard]] Result<void> import_entries(const Claim& claim, hosting::StateImport& into);

  const Storage& storage_;
  const std::string state_;
  OwnerRecord owner_;
  const std::function<bool()> is_wanted_;
  std::uint64_t higher_generation_ = 0;
  std::vector<std::string> damaged_;
};

}  // namespace varpulis::cluster
