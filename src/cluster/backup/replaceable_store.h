#pragma once
// The store of a coordinator, into which a restore writes past the directory. All that knows the directory before is then
// out of date, so the coordinator begins anew.
#include <atomic>

#include "tenancy/directory.h"
#include "tenancy/store.h"

namespace varpulis::cluster {

class ReplaceableStore final : public tenancy::Store {
 public:
  explicit ReplaceableStore(std::unique_ptr<Store> store) : store_(std::move(store)) {}

  [[nodiscard]] Result<tenancy::Contents> read() override { return store_->read(); }
  [[nodiscard]] Result<void> write(const std::vector<tenancy::Change>& changes) override;

  using Replacement = std::function<Result<std::vector<tenancy::Change>>(const tenancy::Contents& now)>;
  /// `directory` is the one over this store, which writes nothing meanwhile. Any thread that may wait.
  [[nodiscard]] Result<void> replace(tenancy::Directory& directory, const Replacement& replacement);
  /// A replacement was written, or may have been: the directory writes nothing any more. Any thread.
  [[nodiscard]] bool is_replaced() const { return is_replaced_; }

 private:
  const std::unique_ptr<Store> store_;
  std::atomic<bool> is_closed_ = false, is_replaced_ = false;
};

}  // namespace varpulis::cluster
