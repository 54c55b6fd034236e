#include "alerts/restored_silences.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "alerts/alert_file.h"
#include "alerts/alert_states.h"

namespace varpulis::alerts {
namespace {

hosting::Silence saved_silence(const std::string& id, const std::string& program = {}) {
  return {.tenant = "north", .id = id, .program = program, .rule = "Hot", .expires_at = 99};
}

RestoreScope two_restored_pipelines(bool is_whole_tenant) {
  return {.pipelines = {{"p", "press"}, {"q", "oven"}}, .is_whole_tenant = is_whole_tenant};
}

TEST(RestoredSilencesTest, a_tenant_wide_silence_is_restricted_unless_the_whole_tenant_is_restored) {
  const std::vector<hosting::Silence> saved{saved_silence("0123456789abcdef")};
  const RestoredSilences whole = choose_silences(saved, two_restored_pipelines(true), {.active_max = 9});
  ASSERT_EQ(whole.added.size(), 1U);
  EXPECT_TRUE(whole.added[0].matches("other", "Hot", "a"));
  const RestoredSilences part = choose_silences(saved, two_restored_pipelines(false), {.active_max = 9});
  ASSERT_EQ(part.added.size(), 2U);
  EXPECT_EQ(part.added[0].program + part.added[1].program, "pq");
  EXPECT_THAT(part.notes, ::testing::ElementsAre(::testing::HasSubstr("press"), ::testing::HasSubstr("oven")));
  const KnownSilences after_one_restore{.active = part.added, .active_max = 9};
  EXPECT_TRUE(choose_silences(saved, two_restored_pipelines(false), after_one_restore).added.empty());
}

TEST(RestoredSilencesTest, active_and_deleted_silences_are_not_added) {
  const std::vector<hosting::Silence> saved{saved_silence("active"), saved_silence("deleted"),
                                            saved_silence("own", "p")};
  const KnownSilences known{.active = {saved[0]}, .deleted_ids = {"deleted", "own"}, .active_max = 9};
  for (const bool is_whole_tenant : {false, true}) {
    const RestoredSilences chosen = choose_silences(saved, two_restored_pipelines(is_whole_tenant), known);
    EXPECT_TRUE(chosen.added.empty());
    EXPECT_THAT(chosen.notes, ::testing::ElementsAre(::testing::HasSubstr("deleted"), ::testing::HasSubstr("deleted")));
  }
}

TEST(RestoredSilencesTest, silences_above_the_limit_are_counted) {
  const RestoredSilences chosen =
      choose_silences({saved_silence("0123456789abcdef"), saved_silence("fedcba9876543210")},
                      two_restored_pipelines(false), {.active_max = 3});
  EXPECT_EQ(chosen.added.size(), 3U);
  EXPECT_THAT(chosen.notes.back(), ::testing::HasSubstr("1 silence is omitted"));
}

TEST(RestoredSilencesTest, a_replica_remembers_deletions_by_users_until_the_silence_would_have_expired) {
  AlertFile replica("", nullptr);
  const auto deleted_after = [&replica](std::int64_t date, const std::string& id, bool is_by_user) {
    const AlertChange change{.date = date, .removed_silences = {saved_silence(id)}, .is_removal_by_user = is_by_user};
    EXPECT_TRUE(replica.apply({AlertFile::record_of(change)}, {.log = "log", .number = 1}).ok());
    const auto query = [](AlertTable& table) { return deleted_silence_ids(table.sql(), "north"); };
    return replica.read<std::vector<std::string>>(query).value();
  };
  EXPECT_THAT(deleted_after(1, "swept", false), ::testing::IsEmpty());
  EXPECT_THAT(deleted_after(2, "first", true), ::testing::ElementsAre("first"));
  EXPECT_THAT(deleted_after(3, "second", true), ::testing::ElementsAre("first", "second"));
  EXPECT_THAT(deleted_after(99, "third", true), ::testing::IsEmpty());
}

}  // namespace
}  // namespace varpulis::alerts
