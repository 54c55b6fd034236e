#pragma once
// What the stream has of a state. Later releases read it, too (tests/stored/README.md).
//
//   journal.<state>.own   an OwnerRecord for each takeover; the last one says who may append
//   journal.<state>.e     JournalMessages: the entries, and which checkpoints count
//
// Task stream N stores them as journal.N.<state>.own and journal.N.<state>.e (transport/jetstream.h).
#include <string>
#include <vector>

#include "cluster/wire.h"

namespace varpulis::cluster {

inline constexpr std::uint64_t stream_form = 1;
/// Of messages that name an increment, which older releases must refuse.
inline constexpr std::uint64_t incremental_stream_form = 2;

[[nodiscard]] inline std::string subjects_of(const std::string& state) { return "journal." + state + "."; }
[[nodiscard]] inline std::string owner_subject(const std::string& state) { return subjects_of(state) + "own"; }
[[nodiscard]] inline std::string entries_subject(const std::string& state) { return subjects_of(state) + "e"; }

struct OwnerRecord {
  /// Of a state whose program was removed.
  static constexpr std::uint64_t retired = INT64_MAX;

  std::uint64_t form = stream_form;
  std::uint64_t generation = 0;
  std::string process = {};   // the machine, and a word that no other start of it has had
  std::string identity = {};  // of an imported state, which each owner copies; empty: hosting::identity_for()
};

/// An object in the store of checkpoints, and where the journal goes on behind it. As it is made here: none, and all
/// entries.
struct NamedCheckpoint {
  std::uint64_t generation = 0, count = 0;  // of the owner that wrote it
  std::uint64_t first_entry = 1;
  std::uint64_t sequence = 1;  // no message below it has a part of that entry
  std::uint64_t base = 0;      // of an increment: the count of its full checkpoint, in the same generation

  [[nodiscard]] bool is_none() const { return generation == 0; }
  /// Names the object of the full checkpoint that this one needs, which may be its own.
  [[nodiscard]] NamedCheckpoint full() const { return {.generation = generation, .count = base == 0 ? count : base}; }
  bool operator==(const NamedCheckpoint&) const = default;
};

[[nodiscard]] inline std::uint64_t form_naming(const NamedCheckpoint& newest, const NamedCheckpoint& before) {
  return newest.base == 0 && before.base == 0 ? stream_form : incremental_stream_form;
}

/// An entry, or a part of one that is too long for a message.
struct Fragment {
  std::uint64_t entry = 0;
  std::uint8_t kind = 0;
  bool is_first = true, is_last = true;
  std::string bytes = {};
};

/// Each one names the checkpoints, so that the last one tells a successor where to begin.
struct JournalMessage {
  std::uint64_t form = stream_form;
  std::uint64_t claim = 0;   // the sequence of the owner's record
  std::uint64_t number = 0;  // among the messages of that owner, from 1
  NamedCheckpoint newest = {}, before = {};
  std::uint64_t next_entry = 1;  // all before it are whole with this message
  std::vector<Fragment> fragments = {};
};

auto members(Wire /*wire*/, A<OwnerRecord> auto& of) {
  return std::tie(of.form, of.generation, of.process, of.identity);
}
auto members(Wire /*wire*/, A<NamedCheckpoint> auto& of) {
  return std::tie(of.generation, of.count, of.first_entry, of.sequence, of.base);
}
auto members(Wire /*wire*/, A<Fragment> auto& of) {
  return std::tie(of.entry, of.kind, of.is_first, of.is_last, of.bytes);
}
auto members(Wire /*wire*/, A<JournalMessage> auto& of) {
  return std::tie(of.form, of.claim, of.number, of.newest, of.before, of.next_entry, of.fragments);
}

/// As wire_value(). Further errors: `version_mismatch`.
template <typename Record>
[[nodiscard]] Result<Record> stored_value(std::string_view bytes) {
  VARPULIS_TRY(Record record, wire_value<Record>(bytes));
  if (record.form <= incremental_stream_form) return record;
  return Error(ErrorCode::version_mismatch,
               "the pipeline's journal was written by a newer release. Hint: upgrade this node");
}

}  // namespace varpulis::cluster
