#pragma once
#include <functional>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "data/batch.h"
#include "data/kept_column.h"

namespace varpulis::data {

/// Rows that an operator reads beyond their epoch: those of the epoch at hand, which are read where they are, and
/// copies of the fields that are wanted of earlier ones. A row has an id. That of a kept row is used again some time
/// after erase(): what was erased stays readable until the epoch ends.
class KeptRows {
 public:
  static constexpr std::uint32_t none = 0xffffffff;

  /// `wanted` says which fields to keep; `in_order`: each row's order of fields as well.
  KeptRows(std::function<bool(std::string_view)> wanted, bool in_order)
      : wanted_(std::move(wanted)), in_order_(in_order) {}

  /// The given rows of the batch come in; the batch stays until end().
  void begin(BatchPtr batch, const Selection& rows);
  /// Those of a further batch: its rows are counted from `first` on, behind those of the batches before. `wanted`:
  /// which fields of them.
  void add(BatchPtr batch, const Selection& rows, std::uint32_t first,
           const std::function<bool(std::string_view)>& wanted);
  /// The id of a row of the epoch's batches.
  [[nodiscard]] static constexpr std::uint32_t id_of(std::uint32_t batch_row) { return batch_row | of_epoch; }
  [[nodiscard]] static bool is_of_epoch(std::uint32_t id) { return (id & of_epoch) != 0 && id != none; }
  /// Copies rows of the epoch, whose ids become those of the copies.
  void keep(std::span<std::uint32_t> ids);
  std::uint32_t keep(const Map& fields);
  /// The same with fields beside those of its order, which `order` names.
  std::uint32_t keep(const Map& fields, std::span<const std::string> order);
  /// Keeps a row with the same fields as `model`, a row from keep(const Map&). The values are moved from.
  std::uint32_t keep_like(std::uint32_t model, std::span<Value> values);
  /// Adds a field to the rows that lack it. Requires that all rows are from keep(const Map&).
  void fill_missing(std::string_view name, const Value& value);
  void erase(std::uint32_t id) {
    if (!is_of_epoch(id)) erased_.push_back(id);
  }
  /// Kept ones.
  void erase(std::span<const std::uint32_t> ids) { erased_.insert(erased_.end(), ids.begin(), ids.end()); }
  void end();
  /// Erases all kept rows.
  void clear();

  /// Names of the fields that rows have had so far. New ones come at the end.
  [[nodiscard]] const std::vector<std::string>& fields() const { return fields_; }
  [[nodiscard]] Value value(std::uint32_t field, std::uint32_t id) const;
  /// By name; missing where no row has such a field.
  [[nodiscard]] Value value(std::string_view field, std::uint32_t id) const;
  /// One field of the given rows.
  [[nodiscard]] ColumnPtr gather(std::uint32_t field, std::span<const std::uint32_t> ids) const;
  /// Number of the order of a row's fields, and that order. Only where everything is read.
  [[nodiscard]] std::uint32_t shape_of(std::uint32_t id) {
    return is_of_epoch(id) ? shape_of_epoch_row(id) : shape_of_[id];
  }
  [[nodiscard]] std::uint32_t shape_of_kept(std::uint32_t id) const { return shape_of_[id]; }
  [[nodiscard]] const Shape& shape(std::uint32_t number) const { return shapes_[number]; }
  /// All fields of a row in its order, of the epoch or kept. Only where orders are kept.
  [[nodiscard]] Map whole(std::uint32_t id) const;
  /// The fields of a kept row.
  [[nodiscard]] Map map(std::uint32_t id) const;
  /// Calls use(field, value) for these.
  template <typename Use>
  void for_each_field(std::uint32_t id, Use use) const {
    const auto visit = [&](std::uint32_t field) {
      Value own = columns_[field].value(id);
      if (!own.is_missing()) use(field, std::move(own));
    };
    if (in_order_) {
      for (const std::uint32_t field : shapes_[shape_of_[id]]) visit(field);
    } else {
      for (std::uint32_t field = 0; field < fields_.size(); ++field) visit(field);
    }
  }
  /// Kept rows that are not erased.
  [[nodiscard]] std::size_t size() const { return id_end_ - free_.size() - erased_.size(); }
  /// See resident_bytes.h.
  [[nodiscard]] std::uint64_t resident_bytes() const;
  [[nodiscard]] std::uint64_t bytes() const { return resident_bytes(); }

 protected:
  /// Keeps rows in two steps: ids, and later the rows of a batch that they stand for, with all fields.
  [[nodiscard]] std::uint32_t reserve() {
    if (free_.empty()) return id_end_++;
    const std::uint32_t id = free_.back();
    free_.pop_back();
    return id;
  }
  void fill(const BatchPtr& batch, std::span<const std::uint32_t> rows, std::span<const std::uint32_t> ids);
  [[nodiscard]] std::uint32_t id_end() const { return id_end_; }
  [[nodiscard]] const std::vector<Shape>& shapes() const { return shapes_; }

 private:
  static constexpr std::uint32_t of_epoch = 0x80000000;
  static constexpr std::size_t few_fields = 16;

  /// A batch of the epoch.
  struct Part {
    BatchPtr batch;
    std::uint32_t first = 0;
    std::vector<std::uint32_t> column_of_field;  // or none

    [[nodiscard]] const Column* column(std::uint32_t field) const {
      const std::uint32_t column = field < column_of_field.size() ? column_of_field[field] : none;
      return column == none ? nullptr : batch->columns[column].get();
    }
    [[nodiscard]] std::uint32_t row(std::uint32_t id) const { return (id ^ of_epoch) - first; }
  };
  [[nodiscard]] std::size_t part_of(std::uint32_t id) const;
  [[nodiscard]] std::uint32_t find_field(std::string_view name) const;
  /// The field's number, which is likely to be `guess`.
  std::uint32_t field(std::string_view name, std::size_t guess);
  std::uint32_t add_field(Part& part, std::uint32_t column, std::size_t guess);
  std::uint32_t shape_number(const Shape& shape);
  [[nodiscard]] std::uint32_t shape_of_epoch_row(std::uint32_t id);
  void set_shape(std::uint32_t id, std::uint32_t number);
  [[nodiscard]] bool holds_some() const { return id_end_ > free_.size(); }
  /// `held`: other rows are kept.
  void copy(const Part& part, std::span<const std::uint32_t> rows, std::span<const std::uint32_t> ids, bool held);

  std::function<bool(std::string_view)> wanted_;
  bool in_order_;
  std::vector<std::string> fields_;
  std::map<std::string, std::uint32_t, std::less<>> later_fields_;  // the numbers of all but the first few
  std::vector<KeptColumn> columns_;      // of kept rows, by field
  std::uint32_t id_end_ = 0;
  std::vector<std::uint32_t> free_, erased_;
  std::vector<Shape> shapes_;
  std::map<Shape, std::uint32_t> shape_numbers_;
  std::vector<std::uint32_t> shape_of_;  // of kept rows, by id
  std::vector<Part> parts_;              // of the epoch
  // What fill() found out about the schema that came last; most batches have the same one.
  SchemaPtr schema_;
  Part filled_;                          // without the batch
  Shape field_of_column_;
};

}  // namespace varpulis::data
