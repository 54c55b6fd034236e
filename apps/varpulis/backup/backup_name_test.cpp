#include "apps/varpulis/backup/backup_name.h"

#include <gtest/gtest.h>

namespace varpulis::app {
namespace {

TEST(BackupName, says_the_time_and_any_tenant) {
  const EventTime time = *parse_time("2026-03-02T09:05:01.020Z");
  EXPECT_EQ((BackupName{.tenant = {}, .time = time}.text()), "varpulis-20260302T090501.020Z.backup");
  const std::string text = BackupName{.tenant = BackupName::label_of("../a-b"), .time = time}.text();
  EXPECT_EQ(text, "varpulis-.2E.2E.2Fa-b-20260302T090501.020Z.backup");
  EXPECT_EQ(BackupName::parse(text)->tenant, BackupName::label_of("../a-b"));
  EXPECT_EQ(BackupName::parse(text)->time, time);
}

TEST(BackupName, is_of_no_other_file) {
  for (const char* const text :
       {"", "varpulis-.backup", "varpulis-20261302T090501.020Z.backup", "varpulis-x20260302T090501.020Z.backup",
        "varpulis--20260302T090501.020Z.backup", "copy-of--20260302T090501.020Z.backup",
        "varpulis-20260302T090501.020Z.backup.part", "varpulis-20260302T090501.020Z.BACKUP"})
    EXPECT_FALSE(BackupName::parse(text)) << text;
}

}  // namespace
}  // namespace varpulis::app
