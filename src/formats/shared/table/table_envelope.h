#pragma once
#include "formats/shared/table/table_cursor.h"
#include "formats/shared/time/own_time.h"

namespace varpulis::codec {

/// Finds the event type and the event time of table rows, by the rules of CSV.
class TableEnvelope {
 public:
  /// All arguments outlive it.
  TableEnvelope(const TableInput& input, const DecodeOptions& options, Faults& faults);

  /// The columns that blocks must have, ascending.
  [[nodiscard]] const std::vector<std::size_t>& columns() const { return columns_; }
  [[nodiscard]] std::optional<std::size_t> type_column() const { return type_column_; }
  /// The timestamp column whose values, unless null, are the event times as they stand.
  [[nodiscard]] std::optional<std::size_t> timestamp_column() const { return timestamp_column_; }

  [[nodiscard]] std::string_view type_of(const TableBlock& block, std::size_t row) const;
  /// In ns; valid as long as the block, until the next call. Fewer than its rows if the faults stop the input.
  [[nodiscard]] std::span<const std::int64_t> times_of(const TableBlock& block, std::uint64_t first_row);

 private:
  struct Part {
    std::size_t column = 0;
    std::vector<std::string> members;  // a path into the column
    bool is_local = false;             // a timestamp column without a zone
  };
  struct Place {
    std::string name;
    std::vector<Part> parts;  // empty: the table lacks it
    bool is_asked = false;
  };
  struct Rule {
    std::string event;  // empty: all others
    std::vector<Place> places;
    const TimeZone* zone;
    TimeReader reader, local_reader;
  };

  void add_rule(const DeclaredTime& declared);
  [[nodiscard]] std::optional<Part> find_part(const std::string& path) const;
  [[nodiscard]] std::vector<Part> find_parts(const std::string& name);
  [[nodiscard]] OwnTime own_time(const TableBlock& block, std::size_t row);
  [[nodiscard]] std::optional<EventTime> read_time(Rule& rule, const Place& place, const TableBlock& block,
                                                   std::size_t row);
  void judge_spelling(std::uint64_t first_row);
  void count_steps(std::span<const std::int64_t> times);

  const TableInput& input_;
  const DecodeOptions& options_;
  Faults& faults_;
  TimeKeeper keeper_;
  std::vector<Rule> rules_;
  std::vector<std::size_t> columns_;
  std::optional<std::size_t> type_column_, timestamp_column_;
  std::string text_, unread_text_;
  std::vector<std::int64_t> times_;
};

/// The only column with a usual name such as `ts`, if it holds timestamps and none of own_time_fields exists. Else empty.
[[nodiscard]] std::string obvious_time_column(const TableFile& file);

}  // namespace varpulis::codec
