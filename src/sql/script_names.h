#pragma once
// The names of a script: which tables it reads and writes, and which names conflict.
#include "base/diagnostic.h"
#include "sql/script_syntax.h"

namespace varpulis::sql {

/// The indexes of the queries that use a table, in ascending order.
struct TableUse {
  std::vector<std::size_t> readers, writers;
};

/// How the queries of a script use each name.
class TableUses {
 public:
  explicit TableUses(const Script& script);
  [[nodiscard]] TableUse of(const Identifier& table) const;
  /// The names that the queries read or write.
  [[nodiscard]] std::vector<Identifier> names() const;

 private:
  struct Mention {
    Identifier name;
    std::size_t query = 0;
    bool is_written = false;
  };
  std::vector<Mention> mentions_;
};

/// Reports names that are defined twice, that differ only in their catalog, or whose reads and writes conflict.
/// `text` is that of the script.
void check_script_names(const Script& script, const TableUses& uses, std::string_view text, Diagnostics& diagnostics);

}  // namespace varpulis::sql
