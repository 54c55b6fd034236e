#pragma once
// etcd accepts requests of 1.5 MiB by default, so a larger row is stored as `d/~parts/KEY/0000`, `0001` and so on, in
// place of KEY. Releases without parts reject those keys. The store changes all parts of a row atomically.
#include "cluster/etcd/directory_rows.h"

namespace varpulis::cluster {

/// Sorts after all other keys of the directory.
inline constexpr std::string_view parts_prefix = "d/~parts/";

/// Remembers how many parts each row has, in order to remove them.
class RowParts {
 public:
  /// The changes to the stored keys.
  [[nodiscard]] RowChanges split(RowChanges rows);
  /// `parts` are all stored ones, ordered by key.
  [[nodiscard]] std::vector<KeyValues::Row> join(std::vector<KeyValues::Row> parts);

 private:
  std::map<std::string, std::size_t> counts_;  // by the key of the row
};

}  // namespace varpulis::cluster
