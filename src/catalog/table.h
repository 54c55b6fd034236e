#pragma once
// What the compiler, the operators and the runtime share about tables (docs/reference/semantics.md#tables).
#include <optional>
#include <string>
#include <string_view>

#include "catalog/timed_operator.h"
#include "table/point.h"

namespace varpulis::catalog {

/// The type of the rows that an aggregate over a table reads: each new row, and before it the row that it replaces.
[[nodiscard]] inline std::string changes_type(std::string_view table) { return std::string(table) + "#changes"; }
/// Hidden columns of those rows. The first is the time of the change in a row that is removed, and the second is true
/// if its replacement follows.
inline constexpr std::string_view removed_column = "#removed", replaced_column = "#replaced";

/// The type under which the Kafka tombstones of an event type reach its tables. Their only field is the message key.
inline constexpr std::string_view tombstone_suffix = "#tombstone", message_key_field = "_key";
[[nodiscard]] inline std::string tombstone_type(std::string_view event) {
  return std::string(event).append(tombstone_suffix);
}

/// The event type of a tombstone_type(); any other type as it is.
[[nodiscard]] inline std::string_view changed_type(std::string_view type) {
  return type.ends_with(tombstone_suffix) ? type.substr(0, type.size() - tombstone_suffix.size()) : type;
}

/// The only field of a table whose file is a plain list.
inline constexpr std::string_view list_field = "value";

/// Arguments that the analysis adds to the call of `.key`.
inline constexpr std::string_view row_wise_argument = "#operators", delete_argument = "#delete_when",
                                  expiry_argument = "#expire";

/// EvaluationContext::tables: the tables of the shard as one stream sees them.
class TableAccess {
 public:
  [[nodiscard]] virtual const table::Table& table_at(std::size_t table) const = 0;
  [[nodiscard]] virtual table::Point point_of(const data::Rows& rows, std::size_t i) const = 0;
  [[nodiscard]] virtual table::Reading reading_of(std::size_t table, const data::Rows& rows, std::size_t i) const = 0;

 protected:
  ~TableAccess() = default;
};

/// What the rest of the program requires of a table.
struct TableUse {
  std::shared_ptr<const table::Table> file = nullptr;  // its rows enter at the tick of the stream's timer
  bool has_tombstones = false;
  bool has_lookups = false;
  bool has_aggregates = false;
  std::optional<std::uint64_t> disorder = std::nullopt;  // see table::Settings
};

/// The last operator of a table.
class TableOperator : public TimedOperator {
 public:
  [[nodiscard]] virtual table::Table& rows() = 0;
};

/// Its plan, which `.key` binds.
class TableSpec : public OperatorSpec {
 public:
  [[nodiscard]] virtual const TableUse& use() const = 0;
  [[nodiscard]] virtual OperatorSpecPtr with_use(TableUse use) const = 0;
};

/// The first operator of a stream that reads changes_type(). It saves no groups, because they follow from the table.
class TableAggregateOperator : public Operator {
 public:
  /// After a load: adds the rows that the table, or one of its shards, has. Emits nothing.
  virtual void add_rows_of(const table::Table& table, OperatorContext& context) = 0;
};

/// A second base class for the spec of `.aggregate`.
class AggregatesWithTables {
 public:
  /// The aggregate of the current rows of a table. `before`: the row-wise operators and `.partition_by` that precede it.
  /// Null: an error was reported.
  [[nodiscard]] virtual OperatorSpecPtr over_table(std::vector<BoundOperator> before, const Globals& globals,
                                                   SourceSpan at, Diagnostics& diagnostics) const = 0;
  /// Windows evaluate arguments at different times, but a lookup must see the table as of its event.
  struct EarlyLookups {
    OperatorSpecPtr before_window;  // null: no argument has a lookup
    OperatorSpecPtr aggregate;      // reads the fields that it adds
    bool items_look_up = false;
  };
  [[nodiscard]] virtual EarlyLookups with_early_lookups() const = 0;

 protected:
  ~AggregatesWithTables() = default;
};

}  // namespace varpulis::catalog
