#pragma once
// The audit log of changes and attempts: a line of JSON for each (audit_entry.h), in files audit-00000001.jsonl and so
// on of one folder, the greatest number being the newest.
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "journal/disk.h"
#include "tenancy/audit_entry.h"

namespace varpulis::tenancy {

struct AuditLimits {
  std::uint64_t file_bytes_max = 16 * 1024 * 1024;  // then the next file begins
  std::uint64_t bytes_max = 256 * 1024 * 1024;      // of all files; beyond it the oldest go, and an entry `audit_trim` says so
};

/// Which entries to read. Empty: any.
struct AuditFilter {
  std::string action;
  std::string actor;
  std::string tenant;
};

struct AuditPage {
  std::vector<AuditEntry> entries;  // newest first
  std::string next;                 // where the next page begins; empty: there is nothing older. A page can be empty and have a next one.
  std::uint64_t unreadable = 0;     // lines that are no entries: damaged, or not written to their end
};

/// Any thread may call everything.
class AuditLog {
 public:
  /// A call of read() looks at this much, then the next one goes on.
  static constexpr std::uint64_t read_bytes_max = 8 * 1024 * 1024;

  /// Makes the folder, or goes on with what is there. `disk` outlives it; the folder has no other writer.
  [[nodiscard]] static Result<std::unique_ptr<AuditLog>> open(journal::Disk& disk, std::string folder, AuditLimits limits = {});
  ~AuditLog();
  AuditLog(const AuditLog&) = delete;
  AuditLog& operator=(const AuditLog&) = delete;

  /// On disk when it returns; many threads share one sync. After an error the entry is perhaps there, and the next one is tried anew.
  [[nodiscard]] Result<void> add(const AuditEntry& entry);
  /// Likewise, with one sync for all.
  [[nodiscard]] Result<void> add_all(std::span<const AuditEntry> entries);

  /// The newest entries of a kind, at most `entries_max`. `from`: what an earlier page names as its next; anything else is `invalid_argument`.
  [[nodiscard]] Result<AuditPage> read(const AuditFilter& filter, std::size_t entries_max, std::string_view from = {}) const;

 private:
  struct State;
  explicit AuditLog(std::unique_ptr<State> state);
  std::unique_ptr<State> state_;
};

}  // namespace varpulis::tenancy
