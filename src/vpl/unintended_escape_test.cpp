#include "vpl/unintended_escape.h"

#include <gtest/gtest.h>

namespace varpulis::vpl {
namespace {

TEST(UnintendedEscape, is_found_in_windows_paths) {
  for (const std::string_view content :
       {R"(c:\temp)", R"(D:\reports\q1.xlsx)", R"(C:\Program Files\test)", R"(\\fs01.corp\transfer)",
        R"(%APPDATA%\roaming)", R"(..\target)", R"(\rundll32.exe)", R"(\Windows\temp\)", R"(c:\\windows\temp)",
        R"(HKLM\SOFTWARE\run)", R"(copy c:\tools\a b)", R"(Users\bob\notes.txt)"}) {
    const std::optional<UnintendedEscape> found = unintended_escape(content);
    EXPECT_TRUE(found && found->in_path) << content;
  }
  EXPECT_EQ(unintended_escape(R"(c:\data\new\temp)").value_or(UnintendedEscape{}).letter, 'n');
}

TEST(UnintendedEscape, is_found_in_regular_expressions) {
  for (const std::string_view content : {R"(\d+\t\w+)", R"(^id\tname$)", R"([^\n]+)", R"(.*\temp.*)"}) {
    const std::optional<UnintendedEscape> found = unintended_escape(content);
    EXPECT_TRUE(found && !found->in_path) << content;
  }
}

TEST(UnintendedEscape, is_not_found_where_the_escape_is_meant_or_doubled) {
  for (const std::string_view content :
       {"", "\\", R"(\n)", R"(\r\n)", R"(a\tb\tc)", R"(first line\nsecond line)", R"(c:\\temp\\new.exe)",
        R"(c:\windows\system32)", R"(\\d+\tname)", R"(c:\\logs\\a.txt\nwas deleted)", R"(c:\\logs\nDeleted)",
        R"(plan b:\nwait)", R"(A:\tOK)", R"(Blocked programs:\ncmd.exe)", R"(say \"hi\"\nthen go)"}) {
    EXPECT_FALSE(unintended_escape(content)) << content;
  }
}

}  // namespace
}  // namespace varpulis::vpl
