#include "os/file.h"

#include <filesystem>

#include <gtest/gtest.h>

#include "os/file_system.h"
#include "os/mapped_file.h"
#include "os/path.h"
#include "os/temporary_folder.h"
#include "os/text_file.h"

namespace varpulis::os {
namespace {

class Files : public ::testing::Test {
 public:
  Files() { EXPECT_TRUE(write_file(path, "abcdef").ok()); }

  TemporaryFolder folder = TemporaryFolder::make(::testing::TempDir()).value();
  std::string root = resolved_path(folder.path());
  std::string path = root + "/file";
};

TEST_F(Files, open_options_decide_what_happens_to_existing_bytes) {
  EXPECT_TRUE(is_missing(File::open(root + "/other", {Access::write}).error));
  EXPECT_EQ(create_private_file(path).error, std::errc::file_exists);
  EXPECT_TRUE(File::open(path).value.write("read only"));
  EXPECT_FALSE(File::open(path, {Access::write, Create::if_missing}).value.write("X"));
  EXPECT_FALSE(File::open(path, {.access = Access::write, .appends = true}).value.write("Y"));
  EXPECT_EQ(*read_file(path), "XbcdefY");
  EXPECT_FALSE(File::open(path, {Access::write, Create::or_truncate}).value.write("Z"));
  EXPECT_EQ(*read_file(path), "Z");
}

TEST_F(Files, a_temporary_file_has_no_name_and_is_accessed_by_offset) {
  ASSERT_FALSE(remove_file(path));
  File file = File::temporary(root).value;
  EXPECT_EQ(std::filesystem::is_empty(root), native_syntax == PathSyntax::posix);  // Windows lists it while it is open
  EXPECT_FALSE(file.write_at(2, "abcd"));
  EXPECT_FALSE(file.truncate(5));
  std::string bytes = "....";
  EXPECT_EQ(file.read_at(3, bytes).value, 2U);
  EXPECT_EQ(bytes, "bc..");
  EXPECT_FALSE(file.reserve(4096));
  EXPECT_EQ(file.status().value.size, 4096U);
  EXPECT_FALSE(file.close());
  EXPECT_TRUE(std::filesystem::is_empty(root));
}

TEST_F(Files, links_can_be_rejected_in_every_component) {
  if (native_syntax == PathSyntax::windows) GTEST_SKIP() << "creating a symbolic link requires a privilege";
  std::filesystem::create_symlink(path, root + "/to_file");
  std::filesystem::create_directory_symlink(root, root + "/to_root");
  std::filesystem::create_symlink(root + "/absent", root + "/dangling");
  constexpr OpenOptions confined{.access = Access::write, .create = Create::if_missing, .follows_links = false};
  EXPECT_FALSE(File::open(root + "/to_root/to_file").error);
  EXPECT_FALSE(File::open(root + "//file", confined).error);
  EXPECT_EQ(File::open(root + "/to_file", confined).error, std::errc::too_many_symbolic_link_levels);
  EXPECT_TRUE(File::open(root + "/to_root/file", confined).error);
  EXPECT_TRUE(File::open(root + "/dangling", confined).error);
  EXPECT_FALSE(exists(root + "/absent"));
}

TEST_F(Files, a_lock_lasts_until_its_handle_is_closed) {
  File first = File::open(path).value;
  const File second = File::open(path).value;
  EXPECT_FALSE(first.try_lock(LockMode::shared));
  EXPECT_FALSE(second.try_lock(LockMode::shared));
  EXPECT_EQ(second.try_lock(LockMode::exclusive), std::errc::operation_would_block);
  first = File();
  EXPECT_FALSE(second.try_lock(LockMode::exclusive));
}

TEST_F(Files, replacing_a_file_invalidates_locks_but_not_mappings) {
  const File file = File::open(path).value;
  const Result<MappedFile> mapped = MappedFile::open(path);
  EXPECT_TRUE(file.lock_as(path));
  ASSERT_TRUE(write_file(path, "").ok());
  EXPECT_FALSE(file.lock_as(path));
  EXPECT_EQ(mapped->bytes(), "abcdef");
  EXPECT_EQ(MappedFile::open(path)->bytes(), "");
  EXPECT_EQ(MappedFile::open(root + "/absent").error().code(), ErrorCode::not_found);
}

TEST_F(Files, private_files_and_directories_deny_other_users) {
  ASSERT_TRUE(write_file(root + "/key", "secret", Visibility::owner_only).ok());
  EXPECT_EQ(status(root + "/key").value.permissions, 0600U);
  for (const std::string& each : {path, root}) {
    std::filesystem::permissions(each, std::filesystem::perms::all);
    EXPECT_FALSE(restrict_to_owner(each));
  }
  EXPECT_EQ(status(path).value.permissions, 0600U);
  EXPECT_EQ(status(root).value.permissions, 0700U);
}

TEST_F(Files, syncing_a_directory_reports_errors) {
  EXPECT_FALSE(sync_parent_directory(path));
  EXPECT_TRUE(is_missing(sync_parent_directory(root + "/absent/file")));
}

}  // namespace
}  // namespace varpulis::os
