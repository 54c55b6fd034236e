#pragma once
// The audit log of one of several coordinators: the usual files, and beside them the file `place` with one line,
// `1 <log> <number> <newest file> <its bytes>`. What stands behind those bytes was not written to its end, and comes again.
#include "base/mutex.h"
#include "cluster/replica.h"
#include "tenancy/audit.h"

namespace varpulis::node {

/// A record is the lines of some entries. Any thread.
class AuditReplica final : public cluster::Replica {
 public:
  explicit AuditReplica(std::string folder) : folder_(std::move(folder)) {}

  [[nodiscard]] static std::string record_of(const std::vector<tenancy::AuditEntry>& entries);
  [[nodiscard]] Result<tenancy::AuditPage> read(const tenancy::AuditFilter& filter, std::size_t entries_max,
                                                std::string_view from);

  [[nodiscard]] Result<Holding> holding() override;
  [[nodiscard]] Result<void> apply(const std::vector<std::string>& records, const Place& place) override;
  [[nodiscard]] Result<void> copy_to(const std::string& folder) override;
  [[nodiscard]] Result<void> exchange(const std::string& fresh, const std::string& old) override;

 private:
  [[nodiscard]] Result<void> open() VARPULIS_REQUIRES(mutex_);
  [[nodiscard]] Result<void> return_to(const std::string& line) VARPULIS_REQUIRES(mutex_);
  [[nodiscard]] Result<void> write(const std::vector<std::string>& records, const Place& place)
      VARPULIS_REQUIRES(mutex_);
  /// The oldest first.
  [[nodiscard]] Result<std::vector<std::string>> files() const;

  const std::string folder_;
  const std::unique_ptr<journal::Disk> disk_ = journal::system_disk();
  Mutex mutex_;
  std::unique_ptr<tenancy::AuditLog> log_ VARPULIS_GUARDED_BY(mutex_);  // null: it is to be opened
  Place place_ VARPULIS_GUARDED_BY(mutex_);
};

}  // namespace varpulis::node
