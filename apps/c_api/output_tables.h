#pragma once
// Collects the outputs of an engine in contiguous columns, one table per event type.
#include <map>

#include "base/result.h"
#include "data/batch.h"
#include "data/column_builder.h"

namespace varpulis::c_api {

/// The fields of each output type, as far as `.emit` lists them.
using OutputFields = std::map<std::string, std::vector<std::string>, std::less<>>;

struct OutputTables {
  /// Consecutive outputs of one type.
  struct Run {
    std::uint32_t table = 0, begin = 0, count = 0;
  };
  std::vector<data::Rows> tables;  // their keys have only times and flags
  std::vector<Run> order;
};

/// A ColumnBuilder that gathers plain numbers and times straight into one large buffer.
class OutputColumn {
 public:
  void append(std::size_t row, const data::Column& column, const data::Selection& selected);
  void append_row(std::size_t row, const data::Column& column, std::size_t from);
  [[nodiscard]] data::ColumnPtr finish(std::size_t rows) { return general().finish(rows); }

 private:
  [[nodiscard]] bool stays_plain(std::size_t row, const data::Column& column);
  [[nodiscard]] data::ColumnBuilder& general();

  data::Buffer<std::uint64_t> words_;  // all rows, until general() is used
  data::ColumnKind kind_ = data::ColumnKind::number;
  data::Numbers numbers_ = data::Numbers::integers;
  data::ColumnBuilder general_;
};

class OutputTableBuilder {
 public:
  void add(const data::Rows& rows, std::size_t begin, std::size_t count);
  /// Errors: a table is too long or too wide to accept another batch.
  [[nodiscard]] Result<void> check_limits() const;
  [[nodiscard]] OutputTables finish() &&;

 private:
  class Table {
   public:
    void add(const data::Rows& rows, std::size_t begin, std::size_t count);
    [[nodiscard]] std::uint32_t size() const { return static_cast<std::uint32_t>(keys_.time.size()); }
    [[nodiscard]] std::size_t width() const { return names_.size(); }
    [[nodiscard]] data::Rows finish(const std::string& type);

   private:
    [[nodiscard]] std::uint32_t column_of(const std::string& name);
    void add_shape(std::size_t count);
    void add_row(const data::Rows& rows, std::size_t i);

    std::vector<std::string> names_;
    std::vector<OutputColumn> columns_;
    data::Keys keys_;
    data::Shape shape_;  // of the rows that are being added
    std::map<data::Shape, std::uint32_t> shapes_;
    data::Buffer<std::uint32_t> shape_of_row_;  // empty while there is one shape
  };

  std::map<std::string, std::uint32_t, std::less<>> table_of_type_;
  std::vector<Table> tables_;
  std::vector<OutputTables::Run> order_;
};

}  // namespace varpulis::c_api
