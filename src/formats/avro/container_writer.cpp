#include "data/fingerprint.h"
#include "formats/avro/container.h"
#include "formats/avro/derivation.h"
#include "formats/avro/encoder.h"
#include "formats/shared/compression/block_compression.h"
#include "formats/shared/schema/logical_types.h"

namespace varpulis::avro {
namespace {

constexpr std::size_t written_block_bytes = 256U << 10U;

schema::RowType::Kind kind_of_column(const ArrowSchema& column) {
  using enum schema::RowType::Kind;
  switch (codec::exported_type(column)) {
    case codec::ExportedType::null: return null;
    case codec::ExportedType::boolean: return boolean;
    case codec::ExportedType::integer:
    case codec::ExportedType::duration: return integer;
    case codec::ExportedType::real: return real;
    case codec::ExportedType::text:
    case codec::ExportedType::json: return text;
    case codec::ExportedType::timestamp: return time;
    case codec::ExportedType::list: return list;
    case codec::ExportedType::record: break;
  }
  return record;
}

schema::RowType type_of_column(const ArrowSchema& column, std::string name) {
  schema::RowType type{.kind = kind_of_column(column), .name = std::move(name)};
  std::vector<std::string> names(static_cast<std::size_t>(column.n_children));
  for (std::size_t i = 0; i < names.size(); ++i) names[i] = column.children[i]->name;
  for (std::string& each : schema::as_identifiers(std::move(names)))
    type.children.push_back(type_of_column(*column.children[type.children.size()], std::move(each)));
  return type;
}

void append_nullable(std::string& out, const schema::RowType& type, codec::ExportedArray column, std::size_t row) {
  using enum schema::RowType::Kind;
  if (type.kind == null) return;
  schema::append_zigzag(out, column.is_null(row) ? 0 : 1);
  if (column.is_null(row)) return;
  switch (type.kind) {
    case boolean: return out.push_back(column.boolean(row) ? '\1' : '\0');
    case integer: return schema::append_zigzag(out, column.integer(row));
    case real: return schema::append_fixed(out, column.real(row));
    case text: return append_sized(out, column.text(row));
    case time: return schema::append_zigzag(out, schema::floor_divide(column.integer(row), ns_per_us));
    case list: {
      const std::size_t begin = column.offset(row), end = column.offset(row + 1);
      if (end > begin) schema::append_zigzag(out, static_cast<std::int64_t>(end - begin));
      for (std::size_t i = begin; i < end; ++i) append_nullable(out, type.children.front(), column.child(0), i);
      return out.push_back('\0');
    }
    default:
      for (std::size_t i = 0; i < type.children.size(); ++i)
        append_nullable(out, type.children[i], column.child(i), row);
  }
}

class ContainerWriter final : public codec::TableWriter {
 public:
  Result<void> begin(const ArrowSchema& columns, std::string& out) override {
    type_ = type_of_column(columns, "Row");
    const std::string text = derive_schema(type_);
    marker_ = data::fingerprint(text).substr(0, sync_marker_bytes);
    schema::append_zigzag(out += container_magic, 2);
    for (const char* const each : {"avro.schema", text.c_str(), "avro.codec", "deflate"}) append_sized(out, each);
    out.append(1, '\0').append(marker_);
    return {};
  }
  Result<void> write(const ArrowArray& array, std::string& out) override {
    const codec::ExportedArray rows(array);
    for (std::size_t row = 0; row < rows.size(); ++row) {
      for (std::size_t i = 0; i < type_.children.size(); ++i)
        append_nullable(block_, type_.children[i], rows.child(i), row);
      ++rows_;
      if (block_.size() >= written_block_bytes) end_block(out);
    }
    return {};
  }
  Result<void> finish(std::string& out) override {
    if (rows_ > 0) end_block(out);
    return {};
  }

 private:
  void end_block(std::string& out) {
    schema::append_zigzag(out, std::exchange(rows_, 0));
    append_sized(out, codec::compress_block(codec::BlockCodec::deflate, block_));
    out += marker_;
    block_.clear();
  }

  schema::RowType type_;
  std::string marker_, block_;
  std::int64_t rows_ = 0;
};

}  // namespace

std::unique_ptr<codec::TableWriter> make_container_writer() { return std::make_unique<ContainerWriter>(); }

}  // namespace varpulis::avro
