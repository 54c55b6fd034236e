// Field ids and constants are those of parquet.thrift. Nested values are shredded into repetition and definition levels.
#include "formats/parquet/writer.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <optional>

#include "formats/parquet/thrift_struct.h"
#include "formats/shared/compression/compressed_text.h"

namespace varpulis::formats {
namespace parquet_output {
namespace {

using codec::ExportedArray;
using codec::ExportedType;

constexpr std::string_view magic = "PAR1";
constexpr std::size_t page_bytes = std::size_t{1} << 20U, statistic_bytes_max = 256;

enum Physical : unsigned { boolean_type = 0, int32_type = 1, int64_type = 2, double_type = 5, byte_array_type = 6 };
enum Converted : unsigned { converted_utf8 = 0, converted_list = 3, converted_json = 19 };
enum Logical : unsigned {
  logical_string = 1,
  logical_list = 3,
  logical_timestamp = 8,
  logical_null = 11,
  logical_json
};
constexpr unsigned optional_field = 1, repeated_field = 2, plain_encoding = 0, rle_encoding = 3;
constexpr unsigned zstd_codec = 6, data_page = 0, type_defined_order = 1;

template <typename Number>
std::string plain(Number number) {
  static_assert(std::endian::native == std::endian::little);
  return {reinterpret_cast<const char*>(&number), sizeof number};
}
std::string plain(std::string_view text) { return std::string(text); }
std::string length_of(std::string_view bytes) { return plain(static_cast<std::uint32_t>(bytes.size())); }

Physical physical_type(ExportedType type) {
  switch (type) {
    case ExportedType::null: return int32_type;
    case ExportedType::boolean: return boolean_type;
    case ExportedType::real: return double_type;
    case ExportedType::text:
    case ExportedType::json: return byte_array_type;
    default: return int64_type;
  }
}

/// SchemaElement: 1 type, 3 repetition_type, 4 name, 5 num_children, 6 converted_type, 10 logicalType.
ThriftStruct schema_element(const ArrowSchema& field) {
  const ExportedType type = codec::exported_type(field);
  ThriftStruct element;
  if (field.n_children == 0) element.i32(1, physical_type(type));
  element.i32(3, optional_field).binary(4, field.name);
  if (field.n_children > 0) element.i32(5, static_cast<std::uint64_t>(field.n_children));
  switch (type) {
    case ExportedType::null: return element.nested(10, ThriftStruct().tag(logical_null));
    case ExportedType::text: return element.i32(6, converted_utf8).nested(10, ThriftStruct().tag(logical_string));
    case ExportedType::json: return element.i32(6, converted_json).nested(10, ThriftStruct().tag(logical_json));
    case ExportedType::list: return element.i32(6, converted_list).nested(10, ThriftStruct().tag(logical_list));
    case ExportedType::timestamp: {
      constexpr unsigned converted_millis = 9, converted_micros = 10;  // for readers without logical types
      const codec::TimestampUnit unit = codec::exported_unit(field);
      if (unit != codec::TimestampUnit::ns)
        element.i32(6, unit == codec::TimestampUnit::ms ? converted_millis : converted_micros);
      const ThriftStruct in_utc = ThriftStruct().set_true(1).nested(2, ThriftStruct().tag(static_cast<unsigned>(unit)));
      return element.nested(10, ThriftStruct().nested(logical_timestamp, in_utc));
    }
    default: return element;
  }
}

/// Only the run-length half of the hybrid encoding; compression shrinks short runs. A level fits in one byte.
std::string encoded_levels(std::string_view levels) {
  std::string runs;
  while (!levels.empty()) {
    const std::size_t length = std::min(levels.find_first_not_of(levels.front()), levels.size());
    append_varint(runs, length << 1U);
    runs += levels.front();
    levels.remove_prefix(length);
  }
  return length_of(runs) + runs;
}

/// A primitive column, and the way to it from the root.
struct Leaf {
  struct Step {
    std::size_t child = 0;
    ExportedType type = ExportedType::null;
    unsigned lists = 0;  // on the way here, including this field
  };
  std::vector<Step> steps;
  std::vector<std::string> path;
};

template <typename T>
struct Bounds {
  std::optional<std::pair<T, T>> range;

  void add(T value) {
    range = range ? std::pair(std::min(range->first, value), std::max(range->second, value)) : std::pair(value, value);
  }
  /// Statistics: 5 max_value, 6 min_value.
  void write(ThriftStruct& statistics) const {
    if (!range) return;
    const std::string min = plain(range->first), max = plain(range->second);
    if (std::max(min.size(), max.size()) <= statistic_bytes_max) statistics.binary(5, max).binary(6, min);
  }
};

/// The pages of one column in one row group.
class Chunk {
 public:
  Chunk(const Leaf& leaf, ExportedArray rows) : leaf_(leaf), type_(physical_type(leaf.steps.back().type)) {
    for (std::size_t row = 0; row < rows.size(); ++row) {
      shred(rows, 0, row, 0, 0);
      if (row + 1 == rows.size() || values_.size() + definitions_.size() >= page_bytes) end_page();
    }
  }

  [[nodiscard]] const std::string& pages() const { return pages_; }
  [[nodiscard]] std::uint64_t uncompressed_bytes() const { return uncompressed_bytes_; }

  /// The ColumnChunk, for pages at that offset in the file.
  [[nodiscard]] ThriftStruct metadata(std::uint64_t offset) const {
    ThriftStruct statistics, column;
    statistics.i64(3, nulls_);
    integers_.write(statistics);
    texts_.write(statistics);
    if (!has_nan_) reals_.write(statistics);
    column.i32(1, type_).list(2, std::vector{plain_encoding, rle_encoding}).list(3, leaf_.path).i32(4, zstd_codec);
    column.i64(5, levels_).i64(6, uncompressed_bytes_).i64(7, pages_.size()).i64(9, offset).nested(12, statistics);
    return ThriftStruct().i64(2, 0).nested(3, column);
  }

 private:
  void shred(ExportedArray parent, std::size_t depth, std::size_t row, unsigned repetition, unsigned definition) {
    const Leaf::Step& step = leaf_.steps[depth];
    const ExportedArray array = parent.child(step.child);
    if (array.is_null(row)) return add_null(repetition, definition);
    if (step.type == ExportedType::record) return shred(array, depth + 1, row, repetition, definition + 1);
    if (step.type != ExportedType::list) {
      add_levels(repetition, definition + 1);
      return add_value(array, row);
    }
    const std::size_t begin = array.offset(row), end = array.offset(row + 1);
    if (begin == end) add_null(repetition, definition + 1);
    for (std::size_t i = begin; i < end; ++i)
      shred(array, depth + 1, i, i == begin ? repetition : step.lists, definition + 2);
  }

  void add_levels(unsigned repetition, unsigned definition) {
    if (leaf_.steps.back().lists > 0) repetitions_ += static_cast<char>(repetition);
    definitions_ += static_cast<char>(definition);
  }

  void add_null(unsigned repetition, unsigned definition) {
    add_levels(repetition, definition);
    ++nulls_;
  }

  void add_value(ExportedArray array, std::size_t row) {
    if (type_ == boolean_type) {
      const std::size_t bit = booleans_++ % 8;
      if (bit == 0) values_ += '\0';
      if (array.boolean(row))
        values_.back() = static_cast<char>(static_cast<unsigned char>(values_.back()) | 1U << bit);
    } else if (type_ == byte_array_type) {
      values_.append(length_of(array.text(row))).append(array.text(row));
      texts_.add(array.text(row));
    } else if (type_ == double_type) {
      values_ += plain(array.real(row));
      reals_.add(array.real(row));
      has_nan_ = has_nan_ || std::isnan(array.real(row));
    } else {
      values_ += plain(array.integer(row));
      integers_.add(array.integer(row));
    }
  }

  void end_page() {
    const std::string page =
        (repetitions_.empty() ? std::string() : encoded_levels(repetitions_)) + encoded_levels(definitions_) + values_;
    const std::string compressed = codec::zstd_of(page);
    const ThriftStruct data_header =
        ThriftStruct().i32(1, definitions_.size()).i32(2, plain_encoding).i32(3, rle_encoding).i32(4, rle_encoding);
    const std::string header =
        ThriftStruct().i32(1, data_page).i32(2, page.size()).i32(3, compressed.size()).nested(5, data_header).bytes();
    pages_.append(header).append(compressed);
    uncompressed_bytes_ += header.size() + page.size();
    levels_ += definitions_.size();
    for (std::string* const part : {&repetitions_, &definitions_, &values_}) part->clear();
    booleans_ = 0;
  }

  const Leaf& leaf_;
  Physical type_;
  std::string repetitions_, definitions_, values_;  // of the current page
  std::size_t booleans_ = 0;                        // likewise
  std::string pages_;
  std::uint64_t levels_ = 0, nulls_ = 0, uncompressed_bytes_ = 0;
  Bounds<std::int64_t> integers_;
  Bounds<double> reals_;
  Bounds<std::string_view> texts_;  // views into the array
  bool has_nan_ = false;
};

class Writer final : public codec::TableWriter {
 public:
  Result<void> begin(const ArrowSchema& schema, std::string& out) override {
    elements_.push_back(ThriftStruct().binary(4, "schema").i32(5, static_cast<std::uint64_t>(schema.n_children)));
    add_children(schema, {});
    out += magic;
    return {};
  }

  Result<void> write(const ArrowArray& rows, std::string& out) override {
    const ExportedArray array(rows);
    std::vector<ThriftStruct> columns;
    std::uint64_t bytes = 0;
    for (const Leaf& leaf : leaves_) {
      const Chunk chunk(leaf, array);
      columns.push_back(chunk.metadata(offset_));
      out += chunk.pages();
      offset_ += chunk.pages().size();
      bytes += chunk.uncompressed_bytes();
    }
    row_groups_.push_back(ThriftStruct().list(1, columns).i64(2, bytes).i64(3, array.size()));
    rows_ += array.size();
    return {};
  }

  Result<void> finish(std::string& out) override {
    // Readers ignore the statistics of a file without column orders.
    const std::vector<ThriftStruct> orders(leaves_.size(), ThriftStruct().tag(type_defined_order));
    ThriftStruct file;
    file.i32(1, 2).list(2, elements_).i64(3, rows_).list(4, row_groups_).binary(6, "varpulis").list(7, orders);
    const std::string footer = file.bytes();
    out.append(footer).append(length_of(footer)).append(magic);
    return {};
  }

 private:
  void add_children(const ArrowSchema& parent, const Leaf& way) {
    for (std::size_t i = 0; i < static_cast<std::size_t>(parent.n_children); ++i) {
      const ArrowSchema& field = *parent.children[i];
      Leaf leaf = way;
      leaf.steps.push_back({i, codec::exported_type(field), way.steps.empty() ? 0 : way.steps.back().lists});
      leaf.path.emplace_back(field.name);
      elements_.push_back(schema_element(field));
      if (leaf.steps.back().type == ExportedType::list) {
        ++leaf.steps.back().lists;
        leaf.path.emplace_back("list");
        elements_.push_back(ThriftStruct().i32(3, repeated_field).binary(4, "list").i32(5, 1));
      }
      if (field.n_children > 0) add_children(field, leaf);
      else leaves_.push_back(std::move(leaf));
    }
  }

  std::vector<Leaf> leaves_;
  std::vector<ThriftStruct> elements_, row_groups_;
  std::uint64_t offset_ = magic.size(), rows_ = 0;
};

}  // namespace
}  // namespace parquet_output

std::unique_ptr<codec::TableWriter> make_parquet_writer() { return std::make_unique<parquet_output::Writer>(); }

}  // namespace varpulis::formats
