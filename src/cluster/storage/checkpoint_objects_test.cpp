#include "cluster/storage/checkpoint_objects.h"

#include <map>

#include <gtest/gtest.h>

#include "state/increment.h"
#include "state/saved_state.h"

namespace varpulis::cluster {
namespace {

class CheckpointMap final : public journal::ObjectStore {
 public:
  Result<void> write(const std::string& name, const Source& source) override {
    for (std::string block; !(block = source().value()).empty();) objects[name] += block;
    return {};
  }
  Result<void> read(const std::string& name, const Sink& sink) override {
    return objects.contains(name) ? sink(objects[name]) : Error(ErrorCode::not_found, name);
  }
  Result<std::vector<std::string>> names() override {
    std::vector<std::string> all;
    all.reserve(objects.size());
    for (const auto& each : objects) all.push_back(each.first);
    return all;
  }
  Result<void> remove(const std::string& name) override {
    objects.erase(name);
    return {};
  }
  [[nodiscard]] std::string place_of(const std::string& name) const override { return name; }

  std::map<std::string, std::string> objects;
};

class JoinedPieces final : public hosting::StateImport {
 public:
  Result<void> add(hosting::PieceKind kind, std::string_view bytes) override {
    joined[kind] += bytes;
    return {};
  }
  Result<Progress> wait(std::int64_t /*time*/) override { return Progress::caught_up; }

  std::map<hosting::PieceKind, std::string> joined;
};

TEST(CheckpointObjects, an_increment_is_imported_merged_and_with_its_own_dead_letters) {
  using hosting::PieceKind;
  using state::StoredBytes;
  std::string base, increment(state::increment_magic);
  state::SavedStateWriter to([&base](std::string_view more) { base += more; });
  to.add({}, std::string(2'500'000, 'x'));
  to.finish();
  state::append_edit(increment, "new", base.size() - 3, 0);
  const state::IncrementTrailer trailer{.state_bytes = base.size(),
                                        .base_checksum = state::verify_checksum(StoredBytes::of(base)).value()};
  increment += state::increment_ending(StoredBytes::of(increment), "", trailer).value();

  CheckpointMap store;
  const NamedCheckpoint name{.generation = 1, .count = 2, .first_entry = 7, .base = 1};
  ASSERT_TRUE(write_checkpoint(store, name, {.bytes = StoredBytes::of(increment), .letters = "later"}));
  JoinedPieces pieces;
  EXPECT_EQ(read_checkpoint(store, name, pieces).error().code(), ErrorCode::not_found);
  ASSERT_TRUE(write_checkpoint(store, name.full(), {.bytes = StoredBytes::of(base), .letters = "earlier"}));
  ASSERT_TRUE(read_checkpoint(store, name, pieces));
  EXPECT_TRUE(pieces.joined[PieceKind::checkpoint] == "new" + base.substr(3));
  EXPECT_EQ(pieces.joined[PieceKind::journal], "7");
  EXPECT_EQ(pieces.joined[PieceKind::letters], "later");
}

TEST(CheckpointObjects, removal_spares_both_bases) {
  CheckpointMap store;
  const auto name = [](std::uint64_t count) { return object_name({.generation = 1, .count = count}); };
  for (std::uint64_t count = 1; count <= 7; ++count) store.objects[name(count)] = "";
  ASSERT_TRUE(remove_old_checkpoints(store, {.generation = 1, .count = 7, .base = 5},
                                     {.generation = 1, .count = 4, .base = 2}));
  EXPECT_EQ(store.names().value(), (std::vector{name(2), name(4), name(5), name(7)}));
}

}  // namespace
}  // namespace varpulis::cluster
