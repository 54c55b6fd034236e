// What a cluster has stored opens in every later release. These bytes never change; a new form adds its own.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cluster/etcd/directory_rows.h"
#include "cluster/routing_snapshot.h"
#include "cluster/storage/checkpoint_objects.h"
#include "cluster/transport/jetstream.h"
#include "cluster/worker/ledger.h"
#include "transfer/record_bytes.h"

namespace varpulis::cluster {
namespace {

using hosting::PieceKind;
using ::testing::ElementsAre;
using ::testing::Pair;

constexpr std::string_view owner_record_1 = "0800000001ac020477312078";
constexpr std::string_view journal_message_1 =
    "200000000105020400000003020704040000000000010109010700000009020100026162";
constexpr std::string_view checkpoint_object_1 =
    "020200000027d9a86f34320305000000e8e09df673746174650703000000aa836e317b7d0a0a00000000d36fd79c";
constexpr std::string_view ledger_1 = "1400000001027731016401630101700500000003702d3106";

std::string bytes_of(std::string_view digits) {
  std::string bytes;
  for (; !digits.empty(); digits.remove_prefix(2))
    bytes += static_cast<char>(std::stoi(std::string(digits.substr(0, 2)), nullptr, 16));
  return bytes;
}

/// Has one object, and takes no other.
class OneObject final : public journal::ObjectStore {
 public:
  OneObject(std::string name, std::string bytes) : name_(std::move(name)), bytes_(std::move(bytes)) {}
  Result<void> write(const std::string& name, const Source& /*source*/) override { return Error(ErrorCode::io, name); }
  Result<void> read(const std::string& name, const Sink& sink) override {
    return name == name_ ? sink(bytes_) : Error(ErrorCode::not_found, name);
  }
  Result<std::vector<std::string>> names() override { return std::vector{name_}; }
  Result<void> remove(const std::string& name) override { return Error(ErrorCode::io, name); }
  [[nodiscard]] std::string place_of(const std::string& name) const override { return name; }

 private:
  std::string name_, bytes_;
};

class KeptPieces final : public hosting::StateImport {
 public:
  Result<void> add(PieceKind kind, std::string_view bytes) override {
    all.emplace_back(kind, bytes);
    return {};
  }
  Result<Progress> wait(std::int64_t /*time*/) override { return Progress::caught_up; }
  void take_over() override {}

  std::vector<std::pair<PieceKind, std::string>> all;
};

TEST(StoredForms, of_an_owners_record_open) {
  const OwnerRecord record = stored_value<OwnerRecord>(bytes_of(owner_record_1)).value();
  EXPECT_EQ(record.generation, 300U);
  EXPECT_EQ(record.process, "w1 x");
  EXPECT_EQ(owner_subject("p-1"), "journal.p-1.own");
}

TEST(StoredForms, of_an_owners_record_have_an_optional_identity) {
  EXPECT_EQ(stored_value<OwnerRecord>(bytes_of(owner_record_1)).value().identity, "");
  EXPECT_EQ(stored_value<OwnerRecord>(bytes_of("0b00000001ac020477312078026162")).value().identity, "ab");
}

TEST(StoredForms, of_a_journal_message_open) {
  const JournalMessage message = stored_value<JournalMessage>(bytes_of(journal_message_1)).value();
  EXPECT_EQ(std::tuple(message.claim, message.number, message.next_entry), std::tuple(5U, 2U, 9U));
  EXPECT_EQ(message.newest, (NamedCheckpoint{.generation = 3, .count = 2, .first_entry = 7, .sequence = 4}));
  EXPECT_TRUE(message.before.is_none());
  const Fragment& part = message.fragments.at(0);
  EXPECT_EQ(std::tuple(part.entry, part.kind, part.is_first, part.is_last, part.bytes),
            std::tuple(9U, 2, true, false, "ab"));
  EXPECT_EQ(entries_subject("p-1"), "journal.p-1.e");
  EXPECT_EQ(JetStream::journal_stream(0).stream_name(), "VARPULIS_JOURNAL");
  EXPECT_EQ(JetStream::journal_stream(0).stored_subject("journal.p-1.e"), "journal.p-1.e");
  EXPECT_EQ(JetStream::journal_stream(12).stream_name(), "VARPULIS_JOURNAL_12");
  EXPECT_EQ(JetStream::journal_stream(12).stored_subject("journal.p#0-2.e"), "journal.12.p#0-2.e");
  EXPECT_EQ(JetStream::journal_stream(12).plain_subject("journal.12.p#0-2.e"), "journal.p#0-2.e");
}

TEST(StoredForms, of_a_journal_message_with_an_increment_open) {
  const JournalMessage message =
      stored_value<JournalMessage>(bytes_of("170000000205020500000003020704010500000000000101000900")).value();
  EXPECT_EQ(message.newest, (NamedCheckpoint{.generation = 3, .count = 2, .first_entry = 7, .sequence = 4, .base = 1}));
  EXPECT_EQ(form_naming(message.newest, message.before), 2U);
  EXPECT_EQ(form_naming(message.newest.full(), message.before), 1U);
}

TEST(StoredForms, of_a_checkpoint_open_only_as_a_whole) {
  const std::string name = "varpulis-checkpoint-0000000000000000003-0000000002", bytes = bytes_of(checkpoint_object_1);
  const NamedCheckpoint named{.generation = 3, .count = 2, .first_entry = 7};
  OneObject store(name, bytes);
  KeptPieces pieces;
  ASSERT_TRUE(read_checkpoint(store, named, pieces));
  EXPECT_THAT(pieces.all, ElementsAre(Pair(PieceKind::memory, "42"), Pair(PieceKind::checkpoint, "state"),
                                      Pair(PieceKind::journal, "7"), Pair(PieceKind::letters, "{}\n")));
  for (std::size_t size = 0; size < bytes.size(); ++size) {
    OneObject cut(name, bytes.substr(0, size));
    EXPECT_EQ(read_checkpoint(cut, named, pieces).error().code(), ErrorCode::invalid_data);
  }
}

TEST(StoredForms, of_a_ledger_open) {
  const Ledger::Contents contents =
      Ledger::open(std::make_unique<OneObject>("ledger", bytes_of(ledger_1)), {}).value()->contents();
  EXPECT_EQ(std::tuple(contents.machine, contents.disk, contents.cluster), std::tuple("w1", "d", "c"));
  EXPECT_EQ(contents.programs.at("p").state, "p-1");
  EXPECT_EQ(contents.programs.at("p").number, 6U);
}

TEST(StoredForms, of_a_pipeline_grow_only_with_its_trailing_fields) {
  const std::string key = "d/programs/p";
  tenancy::Program program{.id = "p"};
  const auto row = [&] { return *RowWriter().rows_of({std::make_shared<const tenancy::Program>(program)}).at(key); };
  const std::string plain = row();
  program.partitioning = {.count = 4, .key = "user", .count_min = 2, .count_max = 8};
  EXPECT_TRUE(row().starts_with(plain));
  const tenancy::Change read = RowWriter().change_of({.key = key, .value = row()}).value();
  EXPECT_EQ(*std::get<std::shared_ptr<const tenancy::Program>>(read), program);
}

template <typename Record>
void expect_trailing_bytes(const Record& record, const std::string& trailing) {
  const auto [key, row] = *RowWriter().rows_of({std::make_shared<const Record>(record)}).begin();
  EXPECT_EQ(*row, transfer::record_bytes(record) + trailing);
  const tenancy::Change read = RowWriter().change_of({.key = key, .value = *row}).value();
  EXPECT_EQ(*std::get<std::shared_ptr<const Record>>(read), record);
  EXPECT_EQ(wire_value<Record>(wire_bytes(record)).value(), record);
}

TEST(StoredForms, have_independent_tasks_and_journal_streams_only_where_they_are_used) {
  tenancy::Program program{.id = "p", .partitioning = {.count = 8, .has_stateful_tasks = true}};
  const std::string released = transfer::record_bytes(8U, std::string(), true, 0U, 0U, false);
  expect_trailing_bytes(program, released);
  program.partitioning.is_independent = true;
  program.partitioning.workers = 3;
  expect_trailing_bytes(program, released + transfer::record_bytes(true, false, 0U, 3U, 0U, 0U));
  expect_trailing_bytes(tenancy::Placement{.id = "p-1"}, "");
  expect_trailing_bytes(tenancy::Placement{.id = "p-1", .journal_stream = 2}, transfer::record_bytes(2U));
}

TEST(StoredForms, of_a_later_release_are_refused) {
  const auto later = [](std::string_view digits) { return bytes_of(digits).replace(4, 1, "\x7f"); };
  EXPECT_EQ(stored_value<OwnerRecord>(later(owner_record_1)).error().code(), ErrorCode::version_mismatch);
  EXPECT_EQ(stored_value<JournalMessage>(later(journal_message_1)).error().code(), ErrorCode::version_mismatch);
  EXPECT_FALSE(Ledger::open(std::make_unique<OneObject>("ledger", later(ledger_1)), {}));
}

}  // namespace
}  // namespace varpulis::cluster
