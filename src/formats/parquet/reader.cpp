#include "formats/parquet/reader.h"

#include <cmath>

#include "data/amount.h"
#include "formats/parquet/assembly.h"
#include "formats/parquet/duration_columns.h"
#include "formats/shared/table/arrow_scalar.h"
#include "formats/shared/table/arrow_values.h"
#include "formats/shared/table/table_memory.h"

namespace varpulis::formats::parquet {
namespace {

Error surplus_values(const RowGroup& group) {
  return codec::corrupt_file(fmt::format("a row group has values beyond its {} declared rows", group.rows));
}

/// Reads some columns of one row group in batches.
class GroupReader {
 public:
  GroupReader(const codec::RandomAccessFile& file, const RowGroup& group)
      : file_(file), group_(group), rows_left_(group.rows) {}

  /// Returns the type of its arrays.
  codec::ArrowField add_column(const SchemaNode& node, codec::ArrowField field) {
    if (field.type == codec::ArrowType::bytes_view && group_.chunks[node.first_leaf].is_all_dictionary) {
      codec::ArrowField indexes = codec::ArrowField::of(field.name, "i");
      indexes.dictionary.push_back(field);
      field = std::move(indexes);
    }
    columns_.push_back({&node, field, {}});
    add_leaves(node, columns_.back());
    if (!node.children.empty()) batch_rows_ = codec::nested_batch_rows;
    return field;
  }

  /// Divides the memory among the leaves by their size in the file, so that all are about as many rows ahead.
  void prefetch_pages(codec::PagePrefetch pages) {
    std::uint64_t total = 1;
    for (Column& column : columns_) {
      for (ColumnReader& leaf : column.leaves) total += leaf.pages().stored_bytes();
    }
    for (Column& column : columns_) {
      for (ColumnReader& leaf : column.leaves)
        leaf.pages().use_pool(*pages.pool, pages.bytes_max * leaf.pages().stored_bytes() / total);
    }
  }

  Result<std::optional<codec::ArrowData>> next() {
    if (rows_left_ == 0) return std::optional<codec::ArrowData>();
    codec::ArrowData batch{.length = std::min(rows_left_, batch_rows_), .buffers = {nullptr}};
    for (Column& column : columns_) {
      const Result<std::size_t> rows = fitting_rows(column, batch.length);
      if (!rows) return in_column(column, rows.error());
      batch.length = *rows;
    }
    rows_left_ -= batch.length;
    for (Column& column : columns_) {
      Result<codec::ArrowData> array = read(column, batch.length);
      if (!array) return in_column(column, array.error());
      batch.children.push_back(std::move(*array));
    }
    return std::optional(std::move(batch));
  }

  [[nodiscard]] std::uint64_t held_bytes() const { return held_bytes_; }

 private:
  struct Column {
    const SchemaNode* node;
    codec::ArrowField field;
    std::vector<ColumnReader> leaves;
  };

  void add_leaves(const SchemaNode& node, Column& column) {
    if (node.children.empty())
      column.leaves.emplace_back(file_, group_.chunks[node.first_leaf], node, !column.field.dictionary.empty());
    for (const SchemaNode& child : node.children) add_leaves(child, column);
  }

  static Error in_column(const Column& column, const Error& error) {
    return {error.code(), fmt::format("column `{}`: {}", column.field.name, error.message())};
  }

  Result<std::size_t> fitting_rows(Column& column, std::size_t rows) {
    constexpr std::size_t leaf_bytes_min = 2U << 20U;  // two usual pages
    const std::size_t bytes_max =
        std::max(codec::table_batch_bytes / columns_.size() / column.leaves.size(), leaf_bytes_min);
    for (ColumnReader& leaf : column.leaves) {
      held_bytes_ -= leaf.held_bytes();
      VARPULIS_TRY(rows, leaf.rows_within(bytes_max, rows, rows_left_));
      held_bytes_ += leaf.held_bytes();
      VARPULIS_CHECK(codec::check_table_memory(held_bytes_, file_.size()));
    }
    return rows;
  }

  Result<codec::ArrowData> read(Column& column, std::size_t rows) {
    std::vector<LeafBatch> batches;
    for (ColumnReader& leaf : column.leaves) {
      held_bytes_ -= leaf.held_bytes();
      VARPULIS_TRY(batches.emplace_back(), leaf.read(rows));
      held_bytes_ += leaf.held_bytes();
      VARPULIS_CHECK(codec::check_table_memory(held_bytes_, file_.size()));
      if (rows_left_ == 0 && leaf.has_more()) return surplus_values(group_);
    }
    return assemble(*column.node, column.field, batches);
  }

  const codec::RandomAccessFile& file_;
  const RowGroup& group_;
  std::uint64_t rows_left_, batch_rows_ = 8192;  // the usual epoch
  std::uint64_t held_bytes_ = 0;
  std::vector<Column> columns_;
};

/// Missing for the types whose order in Parquet may differ from that of their values in the engine.
data::Value statistics_bound(const codec::ArrowField& field, PhysicalType type, std::optional<std::string_view> bytes) {
  if (!bytes || field.type == codec::ArrowType::unsupported || field.type == codec::ArrowType::time) return {};
  if (field.format == "vu") return data::Value::text(*bytes);
  const bool is_number = type == PhysicalType::int32 || type == PhysicalType::int64 || type == PhysicalType::float32 ||
                         type == PhysicalType::float64;
  if (!is_number || bytes->size() != field.width) return {};
  const data::Value bound = codec::arrow_scalar(field, &bytes->front(), 0);
  // Beyond 2^53, a fraction can be rounded past a whole number, which is exact.
  if (field.scale != 0 && std::abs(data::for_calculation(bound).as_double()) >= 0x1p53) return {};
  return data::for_calculation(bound);  // of a wide integer, the float with which constants are compared
}

Result<std::string> read_footer(const codec::RandomAccessFile& file) {
  constexpr std::size_t trailer_bytes = 8, footer_bytes_max = 128U << 20U;
  if (file.size() < trailer_bytes) return codec::corrupt_file("it has no Parquet footer");
  const std::uint64_t end = file.size() - trailer_bytes;
  VARPULIS_TRY(const std::string trailer, file.read(end, trailer_bytes));
  if (trailer.ends_with("PARE"))
    return Error(ErrorCode::unsupported, "encrypted Parquet files are not supported. Hint: decrypt the file first");
  const auto size = codec::load_element<std::uint32_t>(trailer.data());
  if (!trailer.ends_with("PAR1") || size > end) return codec::corrupt_file("it has no Parquet footer");
  if (size > footer_bytes_max)
    return Error(ErrorCode::limit_exceeded, fmt::format("the Parquet footer has {} bytes, which exceeds the limit of "
                                                        "{}. Hint: write larger row groups or smaller files",
                                                        size, footer_bytes_max));
  return file.read(end - size, size);
}

class ParquetFile final : public codec::TableFile {
 public:
  explicit ParquetFile(codec::RandomAccessPtr file) : file_(std::move(file)) {}

  Result<void> open() {
    VARPULIS_TRY(footer_, read_footer(*file_));
    ByteCursor bytes(footer_);
    metadata_ = parse_file_metadata(bytes);
    if (!bytes.ok()) return codec::corrupt_file("the Parquet footer is invalid");
    const auto has_values = [](const ColumnChunk& chunk) { return chunk.values > 0; };
    for (const RowGroup& group : metadata_.groups) {
      if (group.rows == 0 && std::ranges::any_of(group.chunks, has_values)) return surplus_values(group);
    }
    std::erase_if(metadata_.groups, [](const RowGroup& group) { return group.rows == 0; });
    VARPULIS_TRY(nodes_, schema_columns(metadata_));
    for (const SchemaNode& node : nodes_) columns_.push_back(arrow_field(node));
    mark_duration_columns(metadata_.arrow_schema, columns_);
    return {};
  }

  [[nodiscard]] const std::vector<codec::ArrowField>& columns() const override { return columns_; }
  [[nodiscard]] std::size_t group_count() const override { return metadata_.groups.size(); }
  [[nodiscard]] std::optional<std::uint64_t> group_rows(std::size_t group) const override {
    return metadata_.groups[group].rows;
  }

  [[nodiscard]] codec::ColumnStatistics statistics(std::size_t group, std::size_t column) const override {
    const SchemaNode& node = nodes_[column];
    const std::vector<bool>& is_ordered = metadata_.has_type_order;
    if (!node.children.empty() || node.first_leaf >= is_ordered.size() || !is_ordered[node.first_leaf]) return {};
    const ColumnChunk& chunk = metadata_.groups[group].chunks[node.first_leaf];
    return {.min = statistics_bound(columns_[column], *node.element.type, chunk.min),
            .max = statistics_bound(columns_[column], *node.element.type, chunk.max),
            .may_have_nulls = chunk.may_have_nulls && node.levels.definition > 0};
  }

  Result<ArrowArrayStream> read(std::size_t group, std::span<const std::size_t> selected) override {
    return read_prefetching(group, selected, {});
  }
  Result<ArrowArrayStream> read_prefetching(std::size_t group, std::span<const std::size_t> selected,
                                            codec::PagePrefetch pages) override {
    const auto reader = std::make_shared<GroupReader>(*file_, metadata_.groups[group]);
    std::vector<codec::ArrowField> fields;
    fields.reserve(selected.size());
    for (const std::size_t column : selected) fields.push_back(reader->add_column(nodes_[column], columns_[column]));
    if (pages.pool != nullptr) reader->prefetch_pages(pages);
    return codec::export_arrow_stream(
        std::move(fields), [reader] { return reader->next(); }, [reader] { return reader->held_bytes(); });
  }
  [[nodiscard]] bool is_concurrent() const override { return true; }

 private:
  codec::RandomAccessPtr file_;
  std::string footer_;  // owns the views of the metadata
  FileMetadata metadata_;
  std::vector<SchemaNode> nodes_;
  std::vector<codec::ArrowField> columns_;
};

}  // namespace

Result<std::shared_ptr<codec::TableFile>> open_table(codec::RandomAccessPtr file) {
  const auto table = std::make_shared<ParquetFile>(std::move(file));
  VARPULIS_CHECK(table->open());
  return std::shared_ptr<codec::TableFile>(table);
}

}  // namespace varpulis::formats::parquet
