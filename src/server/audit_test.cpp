#include "server/audit.h"

#include <gtest/gtest.h>

#include "base/testing/folder.h"
#include "base/time.h"
#include "live/testing/clock.h"

namespace varpulis::server {
namespace {

std::vector<std::string> targets(Audit& audit, const tenancy::AuditFilter& filter = {}) {
  std::vector<std::string> targets;
  std::string from;
  do {
    const tenancy::AuditPage page = audit.read(filter, 2, from).value();
    for (const tenancy::AuditEntry& entry : page.entries) targets.push_back(entry.target);
    from = page.next;
  } while (!from.empty());
  return targets;
}

TEST(Audit, gives_the_newest_entries_first_from_memory_and_from_files) {
  live::testing::TestClock clock;
  const TestFolder folder;
  for (const bool is_kept : {false, true}) {
    hosting::WorkQueue work(2);
    Audit audit(work, clock);
    EXPECT_TRUE(!is_kept || audit.keep_in(folder / "audit").ok());
    std::atomic<int> done = 0;
    for (const std::string target : {"a", "b", "c", "d", "e"}) audit.add({.actor = "ada", .action = target == "b" ? "x" : "y", .target = target, .tenant = target == "e" ? "other" : "plant"}, [&] { ++done; });
    EXPECT_EQ(targets(audit), (std::vector<std::string>{"e", "d", "c", "b", "a"}));
    EXPECT_EQ(targets(audit, {.action = "y", .tenant = "plant"}), (std::vector<std::string>{"d", "c", "a"}));
    EXPECT_FALSE(audit.read({}, 2, "somewhere").ok());
    work.drain();
    EXPECT_EQ(done, 5);
    EXPECT_EQ(audit.take_trouble(), "");
  }
}

TEST(Audit, forgets_the_oldest_entries_where_it_has_no_folder) {
  live::testing::TestClock clock;
  hosting::WorkQueue work(1);
  Audit audit(work, clock);
  for (std::size_t i = 0; i < Audit::entries_in_memory_max + 2; ++i) audit.add({.target = std::to_string(i)}, nullptr);
  const tenancy::AuditPage page = audit.read({}, Audit::entries_in_memory_max + 2, "").value();
  work.drain();
  ASSERT_EQ(page.entries.size(), Audit::entries_in_memory_max);
  EXPECT_EQ(page.entries.back().target, "2");
}

TEST(Audit, counts_who_is_turned_away_again_and_again) {
  live::testing::TestClock clock;
  hosting::WorkQueue work(1);
  Audit audit(work, clock);
  for (std::size_t i = 0; i < Audit::denials_max + 5; ++i) audit.add_denied({.actor = "noisy", .detail = "no", .key_id = "n"});
  audit.add_denied({.actor = "other", .detail = "no", .key_id = "o"});
  EXPECT_EQ(audit.read({.actor = "noisy"}, 1000, "").value().entries.size(), Audit::denials_max);
  EXPECT_EQ(audit.read({.actor = "other"}, 1000, "").value().entries.size(), 1U);
  clock.pass(ns_per_minute);
  audit.add_denied({.actor = "noisy", .detail = "no", .key_id = "n"});
  EXPECT_EQ(audit.read({.actor = "noisy"}, 1, "").value().entries.front().detail,
            "no; 5 earlier denials were not logged");
  work.drain();
}

}  // namespace
}  // namespace varpulis::server
