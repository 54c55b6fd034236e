#include "tenancy/directory.h"

#include <sys/stat.h>

#include "tenancy/limits.h"
#include "tenancy/testing/samples.h"

namespace varpulis::tenancy {
namespace {

using testing::Folder;
using testing::march;
using testing::second;

class DirectoryTest : public ::testing::Test {
 protected:
  DirectoryTest() { open(); }

  void open() {
    directory_.reset();
    Result<std::unique_ptr<Directory>> opened = Directory::open(folder_ / "tenancy.db");
    ASSERT_TRUE(opened) << opened.error().message();
    directory_ = std::move(opened).value();
  }
  /// The id of what was made.
  std::string apply(const Made& made) {
    const Result<void> done = directory_->apply_and_wait(made.command);
    EXPECT_TRUE(done) << done.error().message();
    return made.id;
  }
  void apply(const Command& command) {
    const Result<void> done = directory_->apply_and_wait(command);
    EXPECT_TRUE(done) << done.error().message();
  }
  std::string add_tenant(const std::string& name, const Quota& quota = {}, std::int64_t now = march) {
    return apply(make_tenant(name, "free", quota, now, chance_));
  }
  std::string add_program(const std::string& tenant, const std::string& name) {
    return apply(make_program({.tenant = tenant, .name = name, .source = "stream A = B"}, march, chance_));
  }

  Folder folder_;
  Chance chance_ = testing::chance_of(1);
  std::unique_ptr<Directory> directory_;
};

TEST_F(DirectoryTest, has_one_tenant_with_the_name_of_the_server) {
  const std::string own = add_tenant("default"), other = add_tenant("Plant");
  for (const Command& command : {make_tenant("default", "free", {}, march, chance_).command, Command(ChangeTenant{.id = other, .name = "default"}), Command(ChangeTenant{.id = own, .name = "Ours"})}) {
    const Result<void> done = directory_->apply_and_wait(command);
    ASSERT_FALSE(done);
    EXPECT_EQ(done.error().code(), ErrorCode::already_exists);
  }
  apply(ChangeTenant{.id = own, .name = "default", .tier = "pro"});
}

TEST_F(DirectoryTest, knows_a_tenant_by_the_key_that_was_shown_once) {
  const Made plant = make_tenant("Plant", "pro", Tiers().quota_of("pro"), march, chance_);
  apply(plant);
  EXPECT_EQ(plant.secret.reveal().size(), 68U);
  EXPECT_TRUE(plant.secret.reveal().starts_with("vpl_"));
  for (int start = 0; start < 2; ++start) {
    const std::optional<Caller> caller = directory_->caller_of(plant.secret.reveal(), march);
    ASSERT_TRUE(caller);
    EXPECT_EQ(caller->tenant, plant.id);
    EXPECT_EQ(caller->rights, Rights::all());
    EXPECT_FALSE(directory_->caller_of(std::string(plant.secret.reveal()) + "0", march));
    EXPECT_FALSE(directory_->caller_of("", march));
    const auto keys = directory_->keys(plant.id);
    ASSERT_EQ(keys.size(), 1U);
    EXPECT_EQ(keys[0]->prefix, plant.secret.reveal().substr(0, 12));
    EXPECT_EQ(directory_->tenant(plant.id)->quota.programs_max, 20U);
    open();
  }
}

TEST_F(DirectoryTest, takes_any_text_as_a_key_and_tells_nothing_of_it) {
  const Made plant = make_tenant("Plant", "", {}, march, chance_, "it's me");
  apply(plant);
  EXPECT_EQ(directory_->caller_of("it's me", march)->key_id, directory_->keys(plant.id)[0]->id);
  EXPECT_EQ(directory_->keys(plant.id)[0]->prefix, "");
  const Result<void> again =
      directory_->apply_and_wait(make_tenant("Other", "", {}, march, chance_, "it's me").command);
  EXPECT_EQ(again.error().code(), ErrorCode::already_exists);
}

TEST_F(DirectoryTest, a_key_ends_when_it_expires_is_revoked_or_its_tenant_is_closed) {
  const std::string plant = add_tenant("Plant");
  const Made gate = make_key({.tenant = plant, .name = "gate", .rights = *Rights::parse("inject"), .expires_at = march + second}, march, chance_);
  apply(gate);
  EXPECT_TRUE(directory_->caller_of(gate.secret.reveal(), march + second - 1)->rights.has(Right::inject));
  EXPECT_FALSE(directory_->caller_of(gate.secret.reveal(), march)->rights.has(Right::deploy));
  EXPECT_FALSE(directory_->caller_of(gate.secret.reveal(), march + second));

  apply(ChangeTenant{.id = plant, .state = Tenant::State::suspended});
  EXPECT_FALSE(directory_->caller_of(gate.secret.reveal(), march));
  apply(ChangeTenant{.id = plant, .state = Tenant::State::trial, .trial_ends_at = march + 5});
  EXPECT_TRUE(directory_->caller_of(gate.secret.reveal(), march + 4));
  EXPECT_FALSE(directory_->caller_of(gate.secret.reveal(), march + 5));

  apply(RevokeKey{.id = gate.id, .revoked_at = march + 1});
  EXPECT_FALSE(directory_->caller_of(gate.secret.reveal(), march));
  apply(RevokeKey{.id = gate.id, .revoked_at = march + 2});
  EXPECT_EQ(directory_->key(gate.id)->revoked_at, march + 1);
}

TEST_F(DirectoryTest, gives_programs_numbers_that_no_other_ever_has) {
  const std::string plant = add_tenant("Plant");
  const std::string heat = add_program(plant, "Heat"), cold = add_program(plant, "Cold");
  EXPECT_EQ(directory_->program(heat)->number, 1U);
  EXPECT_EQ(directory_->program(cold)->number, 2U);
  apply(RemoveProgram{cold});
  open();
  EXPECT_EQ(directory_->program(add_program(plant, "Cold"))->number, 3U);
  apply(RemoveTenant{plant});
  EXPECT_EQ(directory_->program(add_program(add_tenant("Plant"), "Heat"))->number, 4U);
}

TEST_F(DirectoryTest, refuses_a_program_beyond_the_quota_and_says_so) {
  const std::string plant = add_tenant("Plant", {.programs_max = 1});
  add_program(plant, "Heat");
  const Result<void> refused =
      directory_->apply_and_wait(make_program({.tenant = plant, .name = "Cold"}, march, chance_).command);
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code(), ErrorCode::limit_exceeded);
  EXPECT_EQ(refused.error().message(),
            "the tenant has 1 pipelines, and its quota allows 1. Hint: remove one, or ask an administrator for a "
            "higher quota");
  apply(ChangeTenant{.id = plant, .quota = Quota{}});
  add_program(plant, "Cold");
}

TEST_F(DirectoryTest, changes_what_is_named_and_leaves_what_readers_hold) {
  const std::string heat = add_program(add_tenant("Plant"), "Heat");
  const auto before = directory_->program(heat);
  apply(ChangeProgram{.id = heat, .changed_at = march + 1, .is_stopped = true, .reason = std::string("a\0b", 3)});
  const auto after = directory_->program(heat);
  EXPECT_FALSE(before->is_stopped);
  EXPECT_TRUE(after->is_stopped);
  EXPECT_EQ(after->source, "stream A = B");
  EXPECT_EQ(after->created_at, march);
  EXPECT_EQ(after->changed_at, march + 1);
  open();
  EXPECT_EQ(*directory_->program(heat), *after);
}

TEST_F(DirectoryTest, lists_are_in_order_of_creation) {
  const std::string late = add_tenant("A", {}, march + 2), early = add_tenant("B", {}, march + 1);
  for (int start = 0; start < 2; ++start) {
    const auto tenants = directory_->tenants();
    ASSERT_EQ(tenants.size(), 2U);
    EXPECT_EQ(tenants[0]->id, early);
    EXPECT_EQ(tenants[1]->id, late);
    open();
  }
}

TEST_F(DirectoryTest, a_tenant_takes_along_what_is_its_own) {
  const Made plant = make_tenant("Plant", "", {}, march, chance_);
  apply(plant);
  const std::string other = add_tenant("Other");
  const std::string heat = add_program(plant.id, "Heat"), cold = add_program(other, "Cold");
  const std::string ada = apply(make_user({.tenant = plant.id, .name = "ada"}, march, chance_));
  apply(RemoveTenant{plant.id});
  for (int start = 0; start < 2; ++start) {
    EXPECT_FALSE(directory_->tenant(plant.id));
    EXPECT_FALSE(directory_->caller_of(plant.secret.reveal(), march));
    EXPECT_FALSE(directory_->program(heat));
    EXPECT_FALSE(directory_->user(ada));
    EXPECT_FALSE(directory_->user_named("ada"));
    EXPECT_EQ(directory_->programs("").size(), 1U);
    EXPECT_TRUE(directory_->program(cold));
    open();
  }
}

TEST_F(DirectoryTest, finds_users_by_a_name_that_is_theirs_alone) {
  const std::string plant = add_tenant("Plant");
  const std::string ada = apply(make_user({.tenant = plant, .name = "ada", .role = User::Role::operator_}, march, chance_));
  const std::string root = apply(make_user({.name = "root", .role = User::Role::admin}, march, chance_));
  EXPECT_EQ(directory_->apply_and_wait(make_user({.name = "ada"}, march, chance_).command).error().code(),
            ErrorCode::already_exists);
  EXPECT_EQ(directory_->apply_and_wait(ChangeUser{.id = root, .name = "ada"}).error().code(),
            ErrorCode::already_exists);
  apply(ChangeUser{.id = ada, .name = "eva"});
  EXPECT_FALSE(directory_->user_named("ada"));
  EXPECT_EQ(directory_->user_named("eva")->id, ada);
  EXPECT_EQ(directory_->users("").size(), 1U);
  EXPECT_EQ(directory_->users(plant).size(), 1U);
  apply(RemoveUser{ada});
  EXPECT_FALSE(directory_->user_named("eva"));
}

TEST_F(DirectoryTest, refuses_what_is_not_there_and_texts_that_are_none) {
  for (const Command& command : std::vector<Command>{ChangeTenant{.id = "a"}, RemoveTenant{"a"}, RevokeKey{.id = "a"}, ChangeProgram{.id = "a"},
                                                     RemoveProgram{"a"}, ChangeUser{.id = "a"}, RemoveUser{"a"},
                                                     make_key({.tenant = "a"}, march, chance_).command,
                                                     make_program({.tenant = "a", .name = "b"}, march, chance_).command}) {
    EXPECT_EQ(directory_->apply_and_wait(command).error().code(), ErrorCode::not_found) << command.index();
  }
  for (const std::string& name : {std::string(), std::string("a\nb"), std::string("a\0", 2), std::string("\xff")}) {
    EXPECT_EQ(directory_->apply_and_wait(make_tenant(name, "", {}, march, chance_).command).error().code(),
              ErrorCode::invalid_argument);
  }
  EXPECT_EQ(
      directory_->apply_and_wait(make_tenant(std::string(name_bytes_max + 1, 'a'), "", {}, march, chance_).command)
          .error()
          .code(),
      ErrorCode::limit_exceeded);
  Made made = make_tenant("Plant", "", {}, march, chance_);
  std::get<AddTenant>(made.command).tenant.id = "../a";
  EXPECT_EQ(directory_->apply_and_wait(made.command).error().code(), ErrorCode::invalid_argument);
  EXPECT_TRUE(directory_->tenants().empty());
}

TEST_F(DirectoryTest, old_keys_make_room_for_new_ones) {
  Result<std::unique_ptr<Directory>> opened = Directory::open("");
  Directory& directory = **opened;
  const Made plant = make_tenant("Plant", "", {}, march, chance_);
  ASSERT_TRUE(directory.apply_and_wait(plant.command));
  std::vector<std::string> keys;
  for (std::size_t i = 1; i < keys_max; ++i) {
    const Made made = make_key({.tenant = plant.id}, march, chance_);
    ASSERT_TRUE(directory.apply_and_wait(made.command));
    keys.push_back(made.id);
  }
  const Made more = make_key({.tenant = plant.id}, march + 9, chance_);
  EXPECT_EQ(directory.apply_and_wait(more.command).error().code(), ErrorCode::limit_exceeded);
  ASSERT_TRUE(directory.apply_and_wait(RevokeKey{.id = keys[7], .revoked_at = march + 2}));
  ASSERT_TRUE(directory.apply_and_wait(RevokeKey{.id = keys[5], .revoked_at = march + 1}));
  ASSERT_TRUE(directory.apply_and_wait(more.command));
  EXPECT_FALSE(directory.key(keys[5]));
  EXPECT_TRUE(directory.key(keys[7]));
}

TEST_F(DirectoryTest, has_a_file_for_itself_that_only_its_owner_can_read) {
  EXPECT_EQ(Directory::open(folder_ / "tenancy.db").error().code(), ErrorCode::unavailable);
  add_tenant("Plant");
  for (const char* const name : {"tenancy.db", "tenancy.db-wal"}) {
    struct stat status{};
    ASSERT_EQ(::stat((folder_ / name).c_str(), &status), 0) << name;
    EXPECT_EQ(status.st_mode & 0777U, 0600U) << name;
  }
  EXPECT_EQ(Directory::open(folder_ / "nowhere/tenancy.db").error().code(), ErrorCode::not_found);
}

}  // namespace
}  // namespace varpulis::tenancy
