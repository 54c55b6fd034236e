#include "formats/shared/table/arrow_export.h"

#include <array>

#include <fmt/format.h>

#include "data/result_marks.h"

namespace varpulis::codec {
namespace {

template <typename Number>
void append_native(std::string& buffer, Number number) {
  buffer.append(reinterpret_cast<const char*>(&number), sizeof number);
}

void append_arrow_bit(std::string& bitmap, std::size_t row, bool is_set) {
  if (row % 8 == 0) bitmap += '\0';
  if (is_set) bitmap.back() = static_cast<char>(static_cast<unsigned char>(bitmap.back()) | (1U << (row % 8)));
}

struct ExportedLayout {
  const char* format;
  std::int64_t buffers;
};
/// In the order of ExportedType.
constexpr std::array<ExportedLayout, 10> exported_layouts{
    {{"n", 0}, {"b", 2}, {"l", 2}, {"g", 2}, {"u", 3}, {"u", 3}, {"tsn:UTC", 2}, {"tDn", 2}, {"+l", 2}, {"+s", 1}}};

/// The private data of an ArrowSchema or ArrowArray. Each child has its own, because a consumer may move it out.
template <typename Struct>
struct ExportedMemory {
  std::array<std::string, 3> bytes;
  std::array<const void*, 3> buffers{};
  std::vector<Struct> children;
  std::vector<Struct*> pointers;

  static ExportedMemory& attach(Struct& to, std::size_t count) {
    auto memory = std::make_unique<ExportedMemory>();
    memory->children.resize(count);
    for (Struct& child : memory->children) memory->pointers.push_back(&child);
    to = Struct{};
    to.n_children = static_cast<std::int64_t>(count);
    to.children = memory->pointers.data();
    to.release = &release;
    to.private_data = memory.release();
    return *static_cast<ExportedMemory*>(to.private_data);
  }
  static void release(Struct* exported) {
    const std::unique_ptr<ExportedMemory> memory(static_cast<ExportedMemory*>(exported->private_data));
    for (Struct& child : memory->children) {
      if (child.release != nullptr) child.release(&child);
    }
    exported->release = nullptr;
  }
};

void export_field(const TableField& field, TimestampUnit unit, ArrowSchema& to) {
  constexpr std::int64_t nullable_flag = 2;
  auto& memory = ExportedMemory<ArrowSchema>::attach(to, field.children.size());
  to.format = exported_layouts[static_cast<std::size_t>(field.type)].format;
  if (field.type == ExportedType::timestamp && unit != TimestampUnit::ns)
    to.format = unit == TimestampUnit::ms ? "tsm:UTC" : "tsu:UTC";
  to.name = memory.bytes[0].assign(field.name).c_str();
  to.flags = nullable_flag;
  if (field.type == ExportedType::json) {
    std::string& metadata = memory.bytes[1];
    append_native(metadata, std::int32_t{1});
    for (const std::string_view text : {arrow_extension_key, arrow_json_extension}) {
      append_native(metadata, static_cast<std::int32_t>(text.size()));
      metadata += text;
    }
    to.metadata = metadata.data();
  }
  for (std::size_t i = 0; i < field.children.size(); ++i) export_field(field.children[i], unit, memory.children[i]);
}

}  // namespace

data::Map result_record(const data::Rows& rows, std::size_t i) {
  const data::Batch& batch = *rows.batch;
  const std::size_t row = rows.row(i);
  const auto is_taken = [&](std::string_view name) {
    const data::Column* const column = batch.find(name);
    return column != nullptr && !column->is_missing(row);
  };
  data::Map record;
  record.reserve(batch.columns.size() + 2);
  const auto add_envelope = [&](std::string name, data::Value value) {
    while (is_taken(name)) name = fmt::format("_{}", name);
    record.set(name, std::move(value));
  };
  add_envelope("event_type", data::Value::text(rows.type_of(i)));
  add_envelope("timestamp", data::Value::timestamp(rows.time(i)));
  for (const data::ResultMark& mark : data::result_marks) {
    if ((rows.flags(i) & mark.bit) != 0) add_envelope(std::string(mark.name), data::Value::boolean(true));
  }
  batch.for_each_field(row, [&](std::size_t c) { record.set(batch.schema->name(c), batch.columns[c]->value(row)); });
  return record;
}

struct ArrowExport::Builder {
  explicit Builder(const TableField& of) : field(&of) {
    using enum ExportedType;
    if (of.type == text || of.type == json || of.type == list) append_native(values, std::uint32_t{0});
    children.reserve(of.children.size());
    for (const TableField& child : of.children) children.emplace_back(child);
  }

  void begin_row(bool is_valid) {
    append_arrow_bit(validity, rows++, is_valid);
    if (!is_valid) ++nulls;
  }

  void move_to(ArrowArray& to) {
    constexpr std::size_t heap_capacity = 64;  // a short string is stored inline, without alignment
    auto& memory = ExportedMemory<ArrowArray>::attach(to, children.size());
    memory.bytes = {std::move(validity), std::move(values), std::move(characters)};
    for (std::size_t i = 0; i < memory.bytes.size(); ++i) {
      if (memory.bytes[i].size() < heap_capacity) memory.bytes[i].reserve(heap_capacity);
      memory.buffers[i] = memory.bytes[i].data();
    }
    to.length = static_cast<std::int64_t>(rows);
    to.null_count = static_cast<std::int64_t>(nulls);
    to.n_buffers = exported_layouts[static_cast<std::size_t>(field->type)].buffers;
    to.buffers = memory.buffers.data();
    for (std::size_t i = 0; i < children.size(); ++i) children[i].move_to(memory.children[i]);
  }

  const TableField* field;
  std::size_t rows = 0, nulls = 0;
  std::string validity, values, characters;  // `values` holds the offsets of texts and lists
  std::vector<Builder> children;
};

ArrowExport::ArrowExport(TableField schema, TimestampUnit unit)
    : schema_(std::move(schema)), unit_(unit), root_(std::make_unique<Builder>(schema_)) {}
ArrowExport::~ArrowExport() = default;

std::size_t ArrowExport::rows() const { return root_->rows; }

Result<void> ArrowExport::add(const data::Map& record) {
  root_->begin_row(true);
  append_members(*root_, record);
  if (bytes_ <= INT32_MAX) return {};
  return Error(ErrorCode::limit_exceeded,
               fmt::format("a batch of {} bytes exceeds the Arrow limit of 2 GB. Hint: emit smaller values", bytes_));
}

void ArrowExport::append_members(Builder& record, const data::Map& members) {
  data::Map overflow;
  std::size_t index = 0;
  for (const auto& [name, value] : members.entries()) {
    index = record.field->find(name, index);
    if (index < record.children.size()) append(record.children[index++], value);
    else overflow.set(name, value);
  }
  if (overflow.size() > 0) {
    VARPULIS_ASSERT(record.field->children.back().name == TableSchema::overflow_column);
    append(record.children.back(), data::Value::map(std::move(overflow)));
  }
  for (Builder& child : record.children) {
    if (child.rows < record.rows) append(child, {});
  }
}

std::int64_t ArrowExport::in_unit(EventTime time) {
  if (unit_ == TimestampUnit::ns) return time.ns;
  const std::int64_t unit_ns = unit_ == TimestampUnit::ms ? ns_per_ms : ns_per_us, rest = time.ns % unit_ns;
  if (rest != 0) ++truncated_times_;
  return time.ns / unit_ns - (rest < 0 ? 1 : 0);
}

void ArrowExport::append(Builder& column, const data::Value& value) {
  const bool is_valid = !value.is_absent();
  const std::size_t characters_before = column.characters.size();
  column.begin_row(is_valid);
  bytes_ += sizeof(std::uint64_t);
  switch (column.field->type) {
    case ExportedType::null: return;
    case ExportedType::boolean: return append_arrow_bit(column.values, column.rows - 1, value.is_true());
    case ExportedType::real: return append_native(column.values, is_valid ? value.as_double() : 0.0);
    case ExportedType::timestamp:
      return append_native<std::int64_t>(column.values, is_valid ? in_unit(value.as_time()) : 0);
    case ExportedType::integer:
    case ExportedType::duration: return append_native<std::uint64_t>(column.values, is_valid ? value.bits() : 0);
    case ExportedType::record: return is_valid ? append_members(column, value.as_map()) : append_members(column, {});
    case ExportedType::list:
      for (std::size_t i = 0; is_valid && i < value.as_array().size(); ++i)
        append(column.children.front(), value.as_array()[i]);
      return append_native(column.values, static_cast<std::uint32_t>(column.children.front().rows));
    case ExportedType::text:
      if (is_valid) column.characters += value.as_text();
      break;
    case ExportedType::json:
      if (is_valid) data::append_json(column.characters, value, losses_);
      break;
  }
  bytes_ += column.characters.size() - characters_before;
  append_native(column.values, static_cast<std::uint32_t>(column.characters.size()));
}

void ArrowExport::export_schema(ArrowSchema& to) const { export_field(schema_, unit_, to); }

void ArrowExport::export_batch(ArrowArray& to) {
  root_->move_to(to);
  root_ = std::make_unique<Builder>(schema_);
  bytes_ = 0;
}

}  // namespace varpulis::codec
