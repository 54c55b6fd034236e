#include "cluster/backup/replaceable_store.h"

namespace varpulis::cluster {
namespace {

Error is_being_restored() {
  return {ErrorCode::unavailable, "a backup is being restored. Hint: retry when the restore has finished"};
}

}  // namespace

Result<void> ReplaceableStore::write(const std::vector<tenancy::Change>& changes) {
  return is_closed_ ? is_being_restored() : store_->write(changes);
}

Result<void> ReplaceableStore::replace(tenancy::Directory& directory, const Replacement& replacement) {
  if (is_closed_.exchange(true)) return is_being_restored();
  // What the directory is writing now is in its contents after this.
  directory.drain();
  tenancy::Contents now;
  directory.read([&now](const tenancy::Contents& contents) { now = contents; });
  const Result<std::vector<tenancy::Change>> changes = replacement(now);
  if (!changes) {
    is_closed_ = false;
    return changes.error();
  }
  Result<void> written = store_->write(*changes);
  is_replaced_ = true;
  return written;
}

}  // namespace varpulis::cluster
