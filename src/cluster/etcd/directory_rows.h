#pragma once
// The stored form of the directory in etcd: a key below `d/` for each record.
#include <map>
#include <set>

#include "cluster/etcd/key_values.h"
#include "cluster/wire.h"
#include "tenancy/contents.h"

namespace varpulis::cluster {

inline constexpr std::string_view directory_prefix = "d/", head_key = "d/head", staged_prefix = "d/staged/";

/// Each transaction compares the revision of the head, and writes the next one.
struct Head {
  std::uint64_t form = 1;  // of all rows
  std::uint64_t term = 0;
  // By these two a coordinator knows a transaction of its own whose answer was lost.
  std::string process = {};
  std::uint64_t count = 0;
  /// So many keys below `d/staged/` hold a change that counts, and is not in all of its rows yet.
  std::uint64_t staged = 0;
};
auto members(Wire /*wire*/, A<Head> auto& of) { return std::tie(of.form, of.term, of.process, of.count, of.staged); }

/// By key. None: the row is removed.
using RowChanges = std::map<std::string, std::optional<std::string>>;

/// Turns changes into rows. It remembers the numbers of versions and months, which a change removes by range: etcd
/// refuses a transaction whose range has a key that it also writes.
class RowWriter {
 public:
  [[nodiscard]] RowChanges rows_of(const std::vector<tenancy::Change>& changes);
  /// Errors: `invalid_data`, it is damaged.
  [[nodiscard]] Result<tenancy::Change> change_of(const KeyValues::Row& row);

 private:
  struct Visitor;
  /// By the part of their keys before the number.
  std::map<std::string, std::set<std::uint64_t>> numbers_;
};

/// The contents that these changes make, of which none concerns the record of another one.
[[nodiscard]] tenancy::Contents contents_of(std::vector<tenancy::Change> changes);

}  // namespace varpulis::cluster
