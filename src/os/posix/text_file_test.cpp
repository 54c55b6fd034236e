#include "os/text_file.h"

#include <filesystem>

#include <fcntl.h>
#include <gtest/gtest.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/testing/folder.h"

namespace varpulis::os {
namespace {


TEST(TextFile, errors_name_the_path_and_writing_replaces) {
  const TestFolder folder;
  EXPECT_EQ(read_file(folder / "absent").error().message(),
            fmt::format("cannot read {}: No such file or directory", folder / "absent"));
  EXPECT_FALSE(write_file(folder / "no/such/folder", "x").ok());
  ASSERT_TRUE(write_file(folder / "file", "one").ok());
  ASSERT_TRUE(write_file(folder / "file", "two").ok());
  EXPECT_EQ(*read_file(folder / "file"), "two");
  EXPECT_EQ(std::distance(std::filesystem::directory_iterator(folder / "."), {}), 1);
}

TEST(TextFile, leaves_alone_what_is_not_its_own) {
  const TestFolder folder;
  ASSERT_TRUE(write_file(folder / "rules.vpl.new", "the user's").ok());
  ASSERT_TRUE(write_file(folder / "rules.vpl", "one").ok());
  EXPECT_EQ(*read_file(folder / "rules.vpl.new"), "the user's");
  std::filesystem::permissions(folder / "rules.vpl", std::filesystem::perms(0664));
  ASSERT_TRUE(write_file(folder / "rules.vpl", "two").ok());
  EXPECT_EQ(std::filesystem::status(folder / "rules.vpl").permissions(), std::filesystem::perms(0664));
}

TEST(TextFile, replaces_regular_files_only) {
  const TestFolder folder;
  ASSERT_EQ(::mkfifo((folder / "pipe").c_str(), 0600), 0);
  const int reader = ::open((folder / "pipe").c_str(), O_RDONLY | O_NONBLOCK);
  EXPECT_TRUE(check_writable(folder / "pipe").ok());
  ASSERT_TRUE(write_file(folder / "pipe", "text").ok());
  EXPECT_TRUE(std::filesystem::is_fifo(folder / "pipe"));
  char got[8] = {};
  EXPECT_EQ(::read(reader, got, sizeof got), 4);
  ::close(reader);

  std::filesystem::create_symlink("to/nowhere", folder / "broken");
  EXPECT_FALSE(write_file(folder / "broken", "text").ok());
  std::filesystem::create_symlink("later", folder / "link");
  ASSERT_TRUE(write_file(folder / "link", "text").ok());
  EXPECT_TRUE(std::filesystem::is_symlink(folder / "link"));
  EXPECT_EQ(*read_file(folder / "later"), "text");
  ASSERT_TRUE(write_file(folder / "link", "more").ok());
  EXPECT_TRUE(std::filesystem::is_symlink(folder / "link"));
  EXPECT_EQ(*read_file(folder / "later"), "more");
}

}  // namespace
}  // namespace varpulis::os
