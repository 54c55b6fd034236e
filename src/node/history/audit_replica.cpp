#include "node/history/audit_replica.h"

#include <filesystem>
#include <sstream>

#include <fmt/format.h>

#include "base/split.h"
#include "os/text_file.h"

namespace varpulis::node {
namespace {

constexpr std::uint64_t audit_place_format = 1;

Result<void> audit_file_error(const std::string& folder, const std::error_code& error) {
  if (error)
    return Error(ErrorCode::io,
                 fmt::format("cannot access the audit log files in {}: {}. Hint: check permissions and free disk space",
                             folder, error.message()));
  return {};
}

}  // namespace

std::string AuditReplica::record_of(const std::vector<tenancy::AuditEntry>& entries) {
  std::string lines;
  for (const tenancy::AuditEntry& entry : entries) lines.append(tenancy::to_json(entry)).push_back('\n');
  return lines;
}

Result<std::vector<std::string>> AuditReplica::files() const {
  VARPULIS_TRY(std::vector<std::string> names, disk_->list(folder_));
  std::erase_if(names,
                [](const std::string& name) { return !name.starts_with("audit-") || !name.ends_with(".jsonl"); });
  return names;
}

Result<void> AuditReplica::open() {
  if (log_) return {};
  place_ = {};
  const Result<std::string> line = os::read_file(folder_ + "/place");
  if (!line && line.error().code() != ErrorCode::not_found) return line.error();
  if (line) VARPULIS_CHECK(return_to(*line));
  VARPULIS_TRY(log_, tenancy::AuditLog::open(*disk_, folder_));
  os::remove_unfinished(folder_);
  return {};
}

Result<void> AuditReplica::return_to(const std::string& line) {
  std::istringstream words(line);
  std::uint64_t format = 0, bytes = 0;
  Place place;
  std::string newest;
  words >> format >> place.log >> place.number >> newest >> bytes;
  if (format > audit_place_format)
    return Error(
        ErrorCode::unsupported,
        fmt::format("{}/place was written by a newer version of Varpulis. Hint: upgrade this coordinator", folder_));
  std::error_code error;
  const std::string path = fmt::format("{}/{}", folder_, newest);
  // Files that are not as it says belong to no log, and are replaced.
  if (!words || (newest != "-" && (std::filesystem::file_size(path, error) < bytes || error))) return {};
  VARPULIS_TRY(const std::vector<std::string> names, files());
  for (const std::string& name : names) {
    if (name > newest) VARPULIS_CHECK(disk_->remove(fmt::format("{}/{}", folder_, name)));
  }
  if (newest != "-") std::filesystem::resize_file(path, bytes, error);
  place_ = std::move(place);
  return audit_file_error(folder_, error);
}

Result<cluster::Replica::Holding> AuditReplica::holding() {
  const MutexLock lock(mutex_);
  VARPULIS_CHECK(open());
  VARPULIS_TRY(const std::vector<std::string> names, files());
  return Holding{.place = place_, .is_empty = names.empty()};
}

Result<void> AuditReplica::apply(const std::vector<std::string>& records, const Place& place) {
  const MutexLock lock(mutex_);
  VARPULIS_CHECK(open());
  Result<void> written = write(records, place);
  if (written) place_ = place;
  else log_.reset();
  return written;
}

Result<void> AuditReplica::write(const std::vector<std::string>& records, const Place& place) {
  std::vector<tenancy::AuditEntry> entries;
  for (const std::string& record : records) {
    for (const std::string_view line : split_at(record, '\n')) {
      std::optional<tenancy::AuditEntry> entry = tenancy::audit_entry_of(line);
      if (!entry)
        return Error(
            ErrorCode::invalid_data,
            "an audit log entry in etcd is corrupt. Hint: if the error persists, restore a backup "
            "into a new cluster with `varpulis cluster restore`; without a backup, deploy the pipelines there again");
      entries.push_back(std::move(*entry));
    }
  }
  VARPULIS_CHECK(log_->add_all(entries));
  VARPULIS_TRY(const std::vector<std::string> names, files());
  std::error_code error;
  const std::uint64_t bytes = names.empty() ? 0 : std::filesystem::file_size(folder_ + "/" + names.back(), error);
  VARPULIS_CHECK(audit_file_error(folder_, error));
  return os::write_file(folder_ + "/place", fmt::format("{} {} {} {} {}\n", audit_place_format, place.log, place.number,
                                                        names.empty() ? "-" : names.back(), bytes));
}

Result<tenancy::AuditPage> AuditReplica::read(const tenancy::AuditFilter& filter, std::size_t entries_max,
                                              std::string_view from) {
  const MutexLock lock(mutex_);
  VARPULIS_CHECK(open());
  return log_->read(filter, entries_max, from);
}

Result<void> AuditReplica::copy_to(const std::string& folder) {
  const MutexLock lock(mutex_);
  VARPULIS_CHECK(open());
  std::error_code error;
  std::filesystem::copy(folder_, folder, error);
  return audit_file_error(folder_, error);
}

Result<void> AuditReplica::exchange(const std::string& fresh, const std::string& old) {
  const MutexLock lock(mutex_);
  log_.reset();
  VARPULIS_CHECK(cluster::move_if_there(folder_, old));
  return cluster::move_if_there(fresh, folder_);
}

}  // namespace varpulis::node
