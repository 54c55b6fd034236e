#pragma once
#include "tenancy/contents.h"

namespace varpulis::tenancy {

/// Keeps the contents of a directory for the next start. One thread at a time, which waits for it.
class Store {
 public:
  virtual ~Store() = default;

  [[nodiscard]] virtual Result<Contents> read() = 0;
  /// All of them or none; safe when it returns. After an `io` error it is unknown what is there, so all further calls
  /// give that error again.
  [[nodiscard]] virtual Result<void> write(const std::vector<Change>& changes) = 0;
};

/// In a file of SQLite; an empty path: in memory.
[[nodiscard]] Result<std::unique_ptr<Store>> open_sqlite_store(const std::string& path);

}  // namespace varpulis::tenancy
