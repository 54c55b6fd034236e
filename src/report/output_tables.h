#pragma once
// The latest outputs of each type, and their tables in a page. Bounded memory.
#include <deque>
#include <map>
#include <string>

#include "data/batch.h"
#include "report/added_fields.h"

namespace varpulis::report {

/// An output event.
struct FoundOutput {
  std::string type;
  EventTime time;
  data::Map fields;
};

class OutputTables {
 public:
  static constexpr std::size_t rows_max = 50;  // of each table, the latest
  static constexpr std::size_t tables_max = 20;

  void add(const data::Rows& rows, std::size_t begin, std::size_t count);

  [[nodiscard]] bool empty() const { return tables_.empty(); }
  /// All that were added.
  [[nodiscard]] std::uint64_t rows() const;
  /// A table for each type, the latest row first; what is left out is counted.
  [[nodiscard]] std::string markup(const AddedFields& added) const;

 private:
  struct Table {
    std::uint64_t rows = 0;
    std::deque<FoundOutput> last;
  };
  /// Counts so many rows of the type. Null: there is no room for its table.
  Table* count_rows(std::string_view type, std::size_t count);

  std::map<std::string, Table, std::less<>> tables_;
  std::uint64_t untabled_rows_ = 0;
};

}  // namespace varpulis::report
