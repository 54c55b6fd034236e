#include "os/path.h"

#include <gtest/gtest.h>

#include "os/file_system.h"
#include "os/temporary_folder.h"
#include "os/text_file.h"

namespace varpulis::os {
namespace {

TEST(Path, only_windows_syntax_converts_backslashes) {
  EXPECT_EQ(with_slashes(R"(a\b)", PathSyntax::posix), R"(a\b)");
  EXPECT_EQ(with_slashes(R"(C:\a\b)", PathSyntax::windows), "C:/a/b");
  EXPECT_EQ(with_slashes(R"(\\?\C:\a)", PathSyntax::windows), "C:/a");
  EXPECT_EQ(with_slashes(R"(\\?\UNC\server\share)", PathSyntax::windows), "//server/share");
}

TEST(Path, drives_and_shares_are_roots_in_windows_syntax) {
  for (const std::string root : {"", "/", "\\", "C:", "C:/", "c:\\", "//server/share/"}) {
    EXPECT_EQ(root_length(root + "a/b", PathSyntax::windows), root.size()) << root;
    EXPECT_EQ(root_length(root, PathSyntax::windows), root.size()) << root;
    EXPECT_EQ(root_length(root + "a/b", PathSyntax::posix), root.starts_with('/') ? 1U : 0U) << root;
  }
}

TEST(Path, windows_syntax_has_more_ways_out_of_a_directory) {
  for (const PathSyntax syntax : {PathSyntax::posix, PathSyntax::windows}) {
    for (const char* path : {"a", "./a//b/", ".a", "a..b", "console.log", "com10", "com", "null", "blå/日本.csv"})
      EXPECT_TRUE(stays_inside(path, syntax)) << path;
    for (const char* path : {"", "/a", "//server/share", "..", "a/../b", "a/.."})
      EXPECT_FALSE(stays_inside(path, syntax)) << path;
    EXPECT_FALSE(stays_inside(std::string_view("a\0b", 3), syntax));
  }
  for (const char* path : {"..\\a", "\\a", "C:/a", "C:a", "a:stream", "a::$DATA", ".. /a", "...", "a.", "a ", "NUL",
                           "a/Con.txt", "aux .tar.gz", "COM1", "lpt²", "CONOUT$", "a*", "a<", "a\tb"}) {
    EXPECT_TRUE(stays_inside(path, PathSyntax::posix)) << path;
    EXPECT_FALSE(stays_inside(path, PathSyntax::windows)) << path;
  }
}

TEST(Path, a_directory_is_recognized_in_any_spelling_and_removed_with_its_files) {
  const TemporaryFolder folder = TemporaryFolder::make(::testing::TempDir()).value();
  ASSERT_FALSE(make_directory(folder.path() + "/a"));
  ASSERT_TRUE(write_file(folder.path() + "/a/file", "").ok());
  EXPECT_TRUE(is_below(resolved_path(folder.path() + "/a/file"), folder.path() + "/./a"));
  EXPECT_FALSE(is_below(folder.path() + "/ab/file", folder.path() + "/a"));
  EXPECT_FALSE(remove_tree(folder.path() + "/a"));
  EXPECT_EQ(resolved_path(folder.path() + "/a"), "");
  EXPECT_FALSE(remove_tree(folder.path() + "/a"));
}

}  // namespace
}  // namespace varpulis::os
