#include "cluster/storage/takeover.h"

#include "cluster/storage/checkpoint_objects.h"
#include "hosting/transfer.h"

namespace varpulis::cluster {
namespace {

constexpr std::int64_t takeover_patience = 30 * ns_per_s;  // with one request; well within the duplicate window

}  // namespace

Stream::Publication publication_of(const std::string& state, const JournalMessage& message) {
  return {.subject = entries_subject(state),
          .id = fmt::format("{}-{}", message.claim, message.number),
          .bytes = wire_bytes(message),
          .expected = message.claim,
          .expected_subject = owner_subject(state)};
}

template <typename T, typename Ask>
Result<T> Takeover::patiently(const Ask& ask) {
  Scheduler& scheduler = storage_.scheduler;
  for (const std::int64_t end = scheduler.now() + takeover_patience; is_wanted_();) {
    Result<T> answer = scheduler.awaited<T>(ask);
    if (answer || answer.error().code() != ErrorCode::unavailable || scheduler.now() >= end) return answer;
  }
  return Error(ErrorCode::unavailable,
               "the pipeline is no longer assigned to this worker. Hint: run `varpulis cluster status` to see where "
               "the pipeline runs now");
}

std::string Takeover::identity(const std::string& program) const {
  return owner_.identity.empty() ? hosting::identity_for(program) : owner_.identity;
}

Result<OwnerRecord> Takeover::read_owner(std::uint64_t& sequence) {
  VARPULIS_TRY(const auto last, patiently<std::optional<Stream::Message>>(
                                    [&](const auto& done) { storage_.stream.last(owner_subject(state_), done); }));
  sequence = last ? last->sequence : 0;
  VARPULIS_TRY(OwnerRecord record, last ? stored_value<OwnerRecord>(last->bytes) : OwnerRecord());
  if (owner_.identity.empty()) owner_.identity = record.identity;
  return record;
}

Result<std::uint64_t> Takeover::write_owner() {
  Stream::Publication record{.subject = owner_subject(state_),
                             .id = fmt::format("{}-{}-{}", state_, owner_.generation, owner_.process),
                             .bytes = {},
                             .expected_subject = owner_subject(state_)};
  for (;;) {
    VARPULIS_TRY(const OwnerRecord before, read_owner(record.expected));
    if (before.generation == OwnerRecord::retired && owner_.generation == OwnerRecord::retired) return record.expected;
    if (before.generation >= owner_.generation) {
      higher_generation_ = before.generation;
      return Error(ErrorCode::unavailable,
                   fmt::format("the journal was already taken over by generation {} of the pipeline. Hint: run "
                               "`varpulis cluster status` to see where the pipeline runs now",
                               before.generation));
    }
    record.bytes = wire_bytes(owner_);
    Result<std::uint64_t> written =
        patiently<std::uint64_t>([&](const auto& done) { storage_.stream.publish(record, done); });
    if (written || written.error().code() != ErrorCode::already_exists) return written;
  }
}

Result<void> Takeover::read_messages(std::uint64_t from, std::uint64_t claim, const Take& take) {
  const std::string entries = entries_subject(state_);
  std::pair<std::uint64_t, std::uint64_t> last;  // claim and number
  const std::int64_t begun = storage_.scheduler.now();
  // The owner's own record proves that the server which answers has all before it.
  while (from <= claim) {
    VARPULIS_TRY(const auto messages, patiently<std::vector<Stream::Message>>([&](const auto& done) {
                   storage_.stream.read(subjects_of(state_), from, done);
                 }));
    if (messages.empty() && storage_.scheduler.now() - begun > takeover_patience)
      return Error(
          ErrorCode::unavailable,
          "timed out reading the takeover record from JetStream. Hint: check JetStream in `varpulis cluster status`");
    if (messages.empty()) storage_.scheduler.pause(20 * ns_per_ms);
    for (const Stream::Message& each : messages) {
      from = each.sequence + 1;
      if (each.sequence > claim || each.subject != entries) continue;
      VARPULIS_TRY(JournalMessage message, stored_value<JournalMessage>(each.bytes));
      if (const std::pair id(message.claim, message.number); id > last) {
        last = id;
        VARPULIS_CHECK(take(message));
      }
    }
  }
  return {};
}

Result<Claim> Takeover::claim() {
  Claim claim{.generation = owner_.generation};
  VARPULIS_TRY(claim.sequence, write_owner());
  VARPULIS_TRY(const auto last, patiently<std::optional<Stream::Message>>(
                                    [&](const auto& done) { storage_.stream.last(entries_subject(state_), done); }));
  if (last && last->sequence > claim.sequence)
    return Error(ErrorCode::unavailable,
                 "another worker took over the journal during recovery. Hint: run `varpulis cluster status` to see "
                 "where the pipeline runs now");
  VARPULIS_CHECK(read_messages(last ? last->sequence : 1, claim.sequence, [&claim](const JournalMessage& message) {
    claim.next_entry = message.next_entry;
    claim.newest = message.newest;
    claim.before = message.before;
    return Result<void>();
  }));
  return claim;
}

Result<Claim> Takeover::fetch(const OpenImport& open_import) {
  VARPULIS_TRY(const Claim claim, this->claim());
  return import_state(claim, open_import);
}

Result<Claim> Takeover::read_end() {
  VARPULIS_TRY(const auto last, patiently<std::optional<Stream::Message>>(
                                    [&](const auto& done) { storage_.stream.last(entries_subject(state_), done); }));
  VARPULIS_TRY(const JournalMessage message, last ? stored_value<JournalMessage>(last->bytes) : JournalMessage());
  return Claim{.sequence = last ? last->sequence : 0,
               .next_entry = message.next_entry,
               .newest = message.newest,
               .before = message.before};
}

Result<Claim> Takeover::copy(const OpenImport& open_import) {
  std::uint64_t owner_sequence = 0;
  VARPULIS_CHECK(read_owner(owner_sequence));
  VARPULIS_TRY(const Claim end, read_end());
  return import_state(end, open_import);
}

Result<void> Takeover::copy_later_entries(const Claim& copied, hosting::StateImport& into) {
  VARPULIS_TRY(Claim end, read_end());
  if (end.next_entry == copied.next_entry) return into.add(hosting::PieceKind::end, {});
  // The next entry may have begun in any message since the checkpoint.
  end.newest = {.first_entry = copied.next_entry, .sequence = copied.newest.sequence};
  return import_entries(end, into);
}

Result<void> Takeover::append(const JournalMessage& message) {
  const Stream::Publication publication = publication_of(state_, message);
  VARPULIS_CHECK(patiently<std::uint64_t>([&](const auto& done) { storage_.stream.publish(publication, done); }));
  return {};
}

Result<Claim> Takeover::import_state(Claim claim, const OpenImport& open_import) {
  VARPULIS_TRY(const std::unique_ptr<journal::ObjectStore> store, storage_.open_store(state_));
  for (;; claim.newest = claim.before) {
    VARPULIS_TRY(const std::unique_ptr<hosting::StateImport> import, open_import());
    const Result<void> read = read_checkpoint(*store, claim.newest, *import);
    if (read) {
      VARPULIS_CHECK(import_entries(claim, *import));
      return claim;
    }
    const std::string place = store->place_of(object_name(claim.newest));
    const ErrorCode code = read.error().code();
    const bool is_damaged = code == ErrorCode::not_found || code == ErrorCode::invalid_data;
    if (!is_damaged || claim.newest == claim.before) {
      return Error(is_damaged ? ErrorCode::invalid_data : ErrorCode::unavailable,
                   fmt::format("cannot read checkpoint {}: {}", place, read.error().message()));
    }
    damaged_.push_back(place);
  }
}

Result<void> Takeover::import_entries(const Claim& claim, hosting::StateImport& into) {
  std::uint64_t next = claim.newest.first_entry;
  std::string entry;  // its kind and its bytes, as far as they have come
  const auto lacking = [&next] {
    return Error(ErrorCode::invalid_data,
                 fmt::format("journal entry {} is missing: JetStream has lost messages. Hint: restore the pipeline "
                             "from a backup with `varpulis restore BACKUP --pipeline PIPELINE --replace`; without a "
                             "backup, remove the pipeline and deploy it again, which loses its state",
                             next));
  };
  const Take take = [&](const JournalMessage& message) -> Result<void> {
    for (const Fragment& fragment : message.fragments) {
      if (fragment.entry < next) continue;
      // An owner may have ended in the middle of an entry, whose number its successor has given to another one.
      if (fragment.is_first) entry.assign(1, static_cast<char>(fragment.kind));
      if (fragment.entry > next || entry.empty()) return lacking();
      entry += fragment.bytes;
      if (!fragment.is_last) continue;
      VARPULIS_CHECK(into.add(hosting::PieceKind::entry, std::exchange(entry, {})));
      ++next;
    }
    return {};
  };
  VARPULIS_CHECK(read_messages(claim.newest.sequence, claim.sequence, take));
  return next == claim.next_entry ? into.add(hosting::PieceKind::end, {}) : lacking();
}

Result<void> Takeover::retire() {
  VARPULIS_TRY(const std::uint64_t sequence, write_owner());
  VARPULIS_CHECK(
      patiently<void>([&](const auto& done) { storage_.stream.purge(entries_subject(state_), sequence, done); }));
  VARPULIS_TRY(const std::unique_ptr<journal::ObjectStore> store, storage_.open_store(state_));
  VARPULIS_CHECK(remove_old_checkpoints(*store, {.generation = OwnerRecord::retired}, {}));
  store->remove_if_empty();
  return {};
}

}  // namespace varpulis::cluster
