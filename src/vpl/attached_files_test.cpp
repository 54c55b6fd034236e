#include "vpl/attached_files.h"

#include <gtest/gtest.h>

namespace varpulis::vpl {
namespace {

TEST(AttachedFiles, KeepsTheProgramAndEveryByteOfAFile) {
  const std::string bytes("a,b\r\n\0\xff\n#file|", 14);
  for (const std::string_view program : {"", "stream S = T", "stream S = T\n", "#file|a comment of a user\n"}) {
    std::string text(program);
    AttachedFiles::append(text, "my files/a.csv", "replaced");
    AttachedFiles::append(text, "empty.txt", "", true);
    AttachedFiles::append(text, "my files/a.csv", bytes);
    const std::string rewritten = AttachedFiles(text).text();
    const AttachedFiles attached(rewritten);
    EXPECT_EQ(attached.program(), program);
    EXPECT_EQ(attached.content_of("my files/a.csv").value(), bytes);
    EXPECT_TRUE(attached.files.at("empty.txt").is_fallback);
    EXPECT_EQ(attached.bytes(), bytes.size());
  }
}

TEST(AttachedFiles, ANewVersionInheritsOnlyTheFilesThatItStillNames) {
  std::string earlier = "old", later = R"(file("kept.csv") file("new.csv"))";
  for (const std::string_view path : {"kept.csv", "new.csv", "dropped.csv"}) AttachedFiles::append(earlier, path, "1");
  AttachedFiles::append(later, "new.csv", "2");
  AttachedFiles attached(later);
  attached.inherit(AttachedFiles(earlier));
  EXPECT_EQ(attached.files.size(), 2U);
  EXPECT_EQ(attached.content_of("kept.csv").value(), "1");
  EXPECT_EQ(attached.content_of("new.csv").value(), "2");
}

TEST(AttachedFiles, CorruptContentIsAnError) {
  std::string text = "stream S = T";
  AttachedFiles::append(text, "a.csv", "content");
  text += '!';
  EXPECT_FALSE(AttachedFiles(text).content_of("a.csv"));
}

}  // namespace
}  // namespace varpulis::vpl
