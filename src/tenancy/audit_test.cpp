#include "tenancy/audit.h"

#include <set>
#include <thread>

#include "base/time.h"
#include "journal/testing/memory_disk.h"
#include "tenancy/testing/samples.h"

namespace varpulis::tenancy {
namespace {

using journal::testing::MemoryDisk;
using testing::march;

AuditEntry entry_of(std::uint64_t number) {
  return {.at = march + static_cast<std::int64_t>(number), .actor = number % 2 == 0 ? "ada" : "eva", .action = number % 3 == 0 ? "login" : "pipeline_deploy",
          .target = fmt::format("{}", number), .tenant = "plant"};
}

/// The targets of all entries, page by page, oldest first; what the log says of itself left out.
std::vector<std::string> targets(const AuditLog& log, const AuditFilter& filter = {}, std::size_t entries_max = 7) {
  std::vector<std::string> found;
  std::string from;
  do {
    const Result<AuditPage> page = log.read(filter, entries_max, from);
    EXPECT_TRUE(page) << page.error().message();
    if (!page) return {};
    EXPECT_LE(page->entries.size(), entries_max);
    for (const AuditEntry& entry : page->entries) {
      if (entry.action != "audit_trim") found.push_back(entry.target);
    }
    from = page->next;
  } while (!from.empty());
  std::ranges::reverse(found);
  return found;
}

TEST(AuditEntry, is_a_line_of_json) {
  AuditEntry entry{.at = march, .actor = "ada", .action = "login", .target = "plant"};
  EXPECT_EQ(to_json(entry), R"({"timestamp":"2026-03-02T09:00:00Z","actor":"ada","action":"login","target":"plant","outcome":"success"})");
  entry.outcome = AuditEntry::Outcome::denied;
  entry.tenant = "t", entry.detail = "d", entry.ip = "::1", entry.key_id = "k", entry.request_id = "r";
  EXPECT_EQ(to_json(entry), R"({"timestamp":"2026-03-02T09:00:00Z","actor":"ada","action":"login","target":"plant","outcome":"denied",)"
                            R"("tenant":"t","detail":"d","ip":"::1","key_id":"k","request_id":"r"})");
  EXPECT_EQ(audit_entry_of(to_json(entry)), entry);
}

TEST(AuditEntry, keeps_texts_as_texts) {
  for (const std::string& text : {std::string("a\"},\n{\"actor\":\"root\""), std::string("\x1b[2J\0\r", 6), std::string("Zürich \xc2\x9b \xe2\x80\xae")}) {
    const AuditEntry entry{.at = march, .actor = text, .action = "login", .target = ""};
    const std::string line = to_json(entry);
    EXPECT_EQ(audit_entry_of(line), entry) << line;
    for (const std::string_view acting : {"\n", "\x1b", "\r", "\xc2\x9b", "\xe2\x80\xae"}) EXPECT_EQ(line.find(acting), std::string::npos) << line;
  }
  EXPECT_EQ(audit_entry_of(to_json({.at = march, .actor = "a\xff"}))->actor, "a\xef\xbf\xbd");
  const std::string long_text = std::string(audit_text_bytes_max - 1, 'a') + "ü" + std::string(100, 'b');
  EXPECT_EQ(audit_entry_of(to_json({.at = march, .actor = long_text}))->actor, std::string(audit_text_bytes_max - 1, 'a') + " ... (102 bytes more)");
}

TEST(AuditEntry, is_no_other_line) {
  for (const std::string_view line : {"", "{", "[]", "{}", R"({"timestamp":1,"outcome":"success"})", R"({"timestamp":"2026-03-02T09:00:00Z","outcome":"x"})"}) {
    EXPECT_FALSE(audit_entry_of(line)) << line;
  }
}

TEST(AuditLog, gives_the_newest_first_by_page_and_kind_over_files_and_starts) {
  MemoryDisk disk(1);
  std::vector<std::string> all, logins, of_eva;
  for (std::uint64_t start = 0; start < 4; ++start) {
    const Result<std::unique_ptr<AuditLog>> log = AuditLog::open(disk, "audit", {.file_bytes_max = 1500});
    ASSERT_TRUE(log) << log.error().message();
    for (std::uint64_t number = start * 25; number < start * 25 + 25; ++number) {
      ASSERT_TRUE((*log)->add(entry_of(number)));
      all.push_back(fmt::format("{}", number));
      if (number % 3 == 0) logins.push_back(all.back());
      if (number % 2 == 1) of_eva.push_back(all.back());
    }
    for (const std::size_t entries_max : {1U, 7U, 100U, 1000U}) EXPECT_EQ(targets(**log, {}, entries_max), all);
    EXPECT_EQ(targets(**log, {.action = "login"}), logins);
    EXPECT_EQ(targets(**log, {.actor = "eva"}), of_eva);
    EXPECT_EQ(targets(**log, {.tenant = "plant"}), all);
    EXPECT_TRUE(targets(**log, {.tenant = "other"}).empty());
    EXPECT_EQ((*log)->read({}, 5, "../a").error().code(), ErrorCode::invalid_argument);
  }
  EXPECT_GT(disk.list("audit")->size(), 5U);
}

TEST(AuditLog, says_when_old_entries_go) {
  MemoryDisk disk(1);
  const Result<std::unique_ptr<AuditLog>> log = AuditLog::open(disk, "audit", {.file_bytes_max = 1500, .bytes_max = 8000});
  for (std::uint64_t number = 0; number < 100; ++number) ASSERT_TRUE((*log)->add(entry_of(number)));
  std::uint64_t bytes = 0;
  const Result<std::vector<std::string>> names = disk.list("audit");
  for (const std::string& name : *names) bytes += disk.bytes("audit/" + name).size();
  EXPECT_LE(bytes, 8000U);
  const std::vector<std::string> left = targets(**log);
  ASSERT_GT(left.size(), 30U);
  EXPECT_EQ(left.back(), "99");
  const Result<AuditPage> page = (*log)->read({.action = "audit_trim"}, 1);
  ASSERT_EQ(page->entries.size(), 1U);
  EXPECT_EQ(page->entries[0].detail, "removed the 1 oldest files to keep the audit log within 8000 bytes");
}

TEST(AuditLog, tells_of_lines_that_are_none) {
  MemoryDisk disk(1);
  disk.bytes("audit/audit-00000001.jsonl") = to_json(entry_of(1)) + "\n\n{\"timestamp\":\"20";
  const Result<std::unique_ptr<AuditLog>> log = AuditLog::open(disk, "audit");
  ASSERT_TRUE((*log)->add(entry_of(2)));
  const Result<AuditPage> page = (*log)->read({}, 10);
  EXPECT_EQ(page->unreadable, 1U);
  EXPECT_EQ(targets(**log), (std::vector<std::string>{"1", "2"}));
}

// Whatever the disk does, what add() confirmed is there afterwards, in order; what it did not confirm is there once or not at all.
TEST(AuditLog, loses_nothing_that_it_has_confirmed) {
  for (std::uint64_t seed = 1; seed <= 300; ++seed) {
    SCOPED_TRACE(seed);
    journal::testing::Random random(seed);
    MemoryDisk disk(seed, 200'000);
    std::vector<std::string> confirmed;
    std::uint64_t number = 0;
    for (int life = 0; life < 4; ++life) {
      disk.set_short_writes(random.one_in(2));
      if (random.one_in(2)) disk.fail_after(1 + random.below(60));
      if (random.one_in(2)) disk.stop_after(1 + random.below(150));
      if (const Result<std::unique_ptr<AuditLog>> log = AuditLog::open(disk, "audit", {.file_bytes_max = 1000})) {
        for (std::uint64_t left = random.below(40); left > 0; --left) {
          ++number;
          if ((*log)->add(entry_of(number))) confirmed.push_back(fmt::format("{}", number));
          else ASSERT_TRUE(disk.has_failed());
        }
      }
      if (random.one_in(2)) disk.lose_power();
      else disk.end_process();
      const Result<std::unique_ptr<AuditLog>> log = AuditLog::open(disk, "audit", {.file_bytes_max = 1000});
      ASSERT_TRUE(log) << log.error().message();
      const std::vector<std::string> found = targets(**log);
      std::size_t next = 0;
      for (const std::string& target : found) {
        if (next < confirmed.size() && confirmed[next] == target) ++next;
      }
      ASSERT_EQ(next, confirmed.size()) << "lost " << confirmed[next];
      ASSERT_EQ(std::set(found.begin(), found.end()).size(), found.size());
    }
  }
}

TEST(AuditLog, takes_entries_of_many_threads) {
  const testing::Folder folder;
  const std::unique_ptr<journal::Disk> disk = journal::system_disk();
  const Result<std::unique_ptr<AuditLog>> log = AuditLog::open(*disk, folder / "audit", {.file_bytes_max = 3000});
  std::vector<std::thread> threads;
  for (std::uint64_t thread = 0; thread < 4; ++thread) {
    threads.emplace_back([&log, thread] {
      for (std::uint64_t i = 0; i < 30; ++i) EXPECT_TRUE((*log)->add(entry_of(thread * 30 + i)));
    });
  }
  for (std::thread& thread : threads) thread.join();
  const std::vector<std::string> found = targets(**log);
  EXPECT_EQ(found.size(), 120U);
  EXPECT_EQ(std::set(found.begin(), found.end()).size(), 120U);
}

}  // namespace
}  // namespace varpulis::tenancy
