#pragma once
// Tables in files: CSV, JSON Lines and the table formats.
#include <functional>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <unordered_map>
#include <vector>

#include "base/mutex.h"
#include "base/result.h"
#include "catalog/lookup.h"
#include "data/value.h"
#include "input/reader.h"

namespace varpulis::connect {

/// Where a lookup table is, and how it is read.
struct TablePath {
  std::string path, sheet;
  bool follows_links = true;
  const codec::FormatRegistry* formats = &codec::core_formats();
  std::shared_ptr<const std::string> content = nullptr;  // replaces the file, and never changes
};

/// The file `path` (or `url`) of a connector. Symbolic links are followed only if there are no `permissions`.
[[nodiscard]] TablePath table_path_of(const catalog::ConnectorSettings& settings,
                                      const catalog::PermissionsPtr& permissions);
/// Errors: the file cannot be read.
[[nodiscard]] Result<std::string> bytes_of(const TablePath& file);
/// Decompressed, and in UTF-8 if it was UTF-16. Other encodings are unchanged.
[[nodiscard]] Result<std::string> table_text(std::string bytes);

/// Describes the rows without a key, and those whose key an earlier row has. Empty: there are none.
[[nodiscard]] std::string key_oddities(std::uint64_t missing, std::uint64_t repeated, std::string_view first_repeated);

/// Rows with named columns. Immutable, apart from indexes that are made when they are asked for. Thread-safe.
class Table {
 public:
  /// The first row of each key, by the key's text.
  struct Index {
    std::unordered_map<std::string, std::size_t> rows;
    std::string oddities;  // repeated and missing keys, in words; empty: there are none
  };

  /// Reads a table from the bytes of a file, which may be compressed. Errors: there is none in them.
  [[nodiscard]] static Result<std::shared_ptr<const Table>> read(std::string bytes, const TablePath& file);

  /// Errors: a column is not there. Rows of JSON Lines have fields of their own, of which any but the key may be missing.
  [[nodiscard]] Result<void> check_columns(const std::string& key, std::span<const std::string> fields) const;
  /// Made by the first call for a column, which has to be there.
  [[nodiscard]] const Index& index(const std::string& column) const;
  /// The fields that the row has.
  [[nodiscard]] data::Map row(std::size_t row) const;
  [[nodiscard]] std::size_t size() const { return rows_; }
  /// Warnings about the lines that could not be read, and about bad cells in the columns for which `is_used` holds.
  [[nodiscard]] std::vector<std::string> warnings(const std::function<bool(const std::string&)>& is_used) const;

 private:
  struct Column {
    std::string name;
    std::vector<data::Value> cells;  // by row; shorter where the last rows do not have the field
  };

  struct BadCells {
    std::uint64_t count = 0, first_line = 0;
    std::string first;
  };

  Result<void> read_rows(codec::ReaderOptions options);
  Result<void> read_json_lines(std::string_view text);
  void add(std::string_view name, data::Value value);  // to the row number rows_

  std::vector<Column> columns_;
  std::size_t rows_ = 0;
  bool has_header_ = false;
  std::string oddities_;
  std::map<std::string, BadCells, std::less<>> bad_cells_;  // by column
  mutable Mutex mutex_;
  mutable std::map<std::string, Index> indexes_ VARPULIS_GUARDED_BY(mutex_);  // entries stay
};

}  // namespace varpulis::connect
