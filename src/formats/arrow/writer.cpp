// Field numbers and constants are those of Schema.fbs, Message.fbs and File.fbs.
#include "formats/arrow/writer.h"

#include <array>
#include <vector>

#include <flatbuffers/flatbuffers.h>

namespace varpulis::formats {
namespace arrow_output {
namespace {

using codec::ExportedType;
using Builder = flatbuffers::FlatBufferBuilder;
using Table = flatbuffers::Offset<void>;
using Tables = flatbuffers::Offset<flatbuffers::Vector<Table>>;

constexpr std::string_view magic = "ARROW1";
constexpr std::size_t alignment = 8;
constexpr std::uint32_t continuation = 0xffffffff;
constexpr std::int16_t version_5 = 4, double_precision = 2;
constexpr std::uint8_t schema_message = 1, record_batch_message = 3;
/// The members of the union Type, in the order of ExportedType.
constexpr std::array<std::uint8_t, 10> type_ids = {1, 6, 2, 3, 5, 5, 10, 18, 12, 13};

struct FieldNode {
  std::int64_t length, null_count;
};
struct BufferSpan {
  std::uint64_t offset, length;
};
struct Block {
  std::uint64_t offset, metadata_length, body_length;  // the second is an int32 with padding
};

flatbuffers::voffset_t slot(flatbuffers::voffset_t field) { return flatbuffers::FieldIndexToOffset(field); }
void pad(std::string& bytes) { bytes.append((alignment - bytes.size() % alignment) % alignment, '\0'); }

std::string int32_bytes(std::size_t number) {
  const auto word = static_cast<std::uint32_t>(number);
  return {reinterpret_cast<const char*>(&word), sizeof word};
}

Table end_table(Builder& builder, flatbuffers::uoffset_t start) { return Table(builder.EndTable(start)); }

std::string finished(Builder& builder, Table root) {
  builder.Finish(root);
  std::string bytes(reinterpret_cast<const char*>(builder.GetBufferPointer()), builder.GetSize());
  pad(bytes);
  return bytes;
}

Table type_table(Builder& builder, const ArrowSchema& field) {
  const ExportedType type = codec::exported_type(field);
  const auto zone = builder.CreateSharedString("UTC");
  const auto start = builder.StartTable();
  if (type == ExportedType::integer) {
    builder.AddElement<std::int32_t>(slot(0), 64, 0);
    builder.AddElement<std::uint8_t>(slot(1), 1, 0);  // signed
  }
  if (type == ExportedType::real) builder.AddElement<std::int16_t>(slot(0), double_precision, 0);
  if (type == ExportedType::timestamp || type == ExportedType::duration)
    builder.AddElement<std::int16_t>(slot(0), static_cast<std::int16_t>(codec::exported_unit(field)), 0);
  if (type == ExportedType::timestamp) builder.AddOffset(slot(1), zone);
  return end_table(builder, start);
}

Tables json_metadata(Builder& builder) {
  const auto key = builder.CreateString(std::string(codec::arrow_extension_key));
  const auto value = builder.CreateString(std::string(codec::arrow_json_extension));
  const auto start = builder.StartTable();
  builder.AddOffset(slot(0), key);
  builder.AddOffset(slot(1), value);
  return builder.CreateVector(std::vector{end_table(builder, start)});
}

Tables child_fields(Builder& builder, const ArrowSchema& parent) {
  std::vector<Table> fields;
  for (std::int64_t i = 0; i < parent.n_children; ++i) {
    const ArrowSchema& field = *parent.children[i];
    const ExportedType type = codec::exported_type(field);
    const auto name = builder.CreateString(field.name);
    const Table parameters = type_table(builder, field);
    const Tables children = child_fields(builder, field);
    const Tables metadata = type == ExportedType::json ? json_metadata(builder) : Tables();
    const auto start = builder.StartTable();
    builder.AddOffset(slot(0), name);
    builder.AddElement<std::uint8_t>(slot(1), 1, 0);  // nullable
    builder.AddElement<std::uint8_t>(slot(2), type_ids[static_cast<std::size_t>(type)], 0);
    builder.AddOffset(slot(3), parameters);
    builder.AddOffset(slot(5), children);
    builder.AddOffset(slot(6), metadata);
    fields.push_back(end_table(builder, start));
  }
  return builder.CreateVector(fields);
}

Table schema_table(Builder& builder, const ArrowSchema& schema) {
  const Tables fields = child_fields(builder, schema);
  const auto start = builder.StartTable();
  builder.AddOffset(slot(1), fields);
  return end_table(builder, start);
}

/// An encapsulated message up to its body.
std::string message(Builder& builder, std::uint8_t kind, Table header, std::size_t body_bytes) {
  const auto start = builder.StartTable();
  builder.AddElement<std::int16_t>(slot(0), version_5, 0);
  builder.AddElement<std::uint8_t>(slot(1), kind, 0);
  builder.AddOffset(slot(2), header);
  builder.AddElement<std::uint64_t>(slot(3), body_bytes, 0);
  const std::string metadata = finished(builder, end_table(builder, start));
  return int32_bytes(continuation) + int32_bytes(metadata.size()) + metadata;
}

std::size_t buffer_bytes(ExportedType type, const ArrowArray& array, std::size_t buffer) {
  const codec::ExportedArray values(array);
  if (buffer == 0 && array.null_count == 0) return 0;
  if (buffer == 0 || type == ExportedType::boolean) return (values.size() + 7) / 8;
  if (buffer == 2) return values.offset(values.size());
  const bool has_offsets = type == ExportedType::list || type == ExportedType::text || type == ExportedType::json;
  return has_offsets ? (values.size() + 1) * sizeof(std::int32_t) : values.size() * sizeof(std::int64_t);
}

/// The arrays of a record batch in preorder.
struct Body {
  std::vector<FieldNode> nodes;
  std::vector<BufferSpan> buffers;
  std::string bytes;

  void add_children(const ArrowSchema& schema, const ArrowArray& parent) {
    for (std::int64_t i = 0; i < parent.n_children; ++i) {
      const ArrowArray& array = *parent.children[i];
      nodes.push_back({array.length, array.null_count});
      for (std::size_t buffer = 0; buffer < static_cast<std::size_t>(array.n_buffers); ++buffer) {
        const std::size_t size = buffer_bytes(codec::exported_type(*schema.children[i]), array, buffer);
        buffers.push_back({bytes.size(), size});
        pad(bytes.append(codec::ExportedArray(array).buffer(buffer), size));
      }
      add_children(*schema.children[i], array);
    }
  }
};

class Writer final : public codec::TableWriter {
 public:
  Result<void> begin(const ArrowSchema& schema, std::string& out) override {
    schema_ = &schema;
    Builder builder;
    std::string head(magic);
    pad(head);
    head += message(builder, schema_message, schema_table(builder, schema), 0);
    offset_ = head.size();
    out += head;
    return {};
  }

  Result<void> write(const ArrowArray& rows, std::string& out) override {
    Body body;
    body.add_children(*schema_, rows);
    Builder builder;
    const auto nodes = builder.CreateVectorOfStructs(body.nodes);
    const auto buffers = builder.CreateVectorOfStructs(body.buffers);
    const auto start = builder.StartTable();
    builder.AddElement<std::int64_t>(slot(0), rows.length, 0);
    builder.AddOffset(slot(1), nodes);
    builder.AddOffset(slot(2), buffers);
    const std::string head = message(builder, record_batch_message, end_table(builder, start), body.bytes.size());
    blocks_.push_back({offset_, head.size(), body.bytes.size()});
    offset_ += head.size() + body.bytes.size();
    out.append(head).append(body.bytes);
    return {};
  }

  Result<void> finish(std::string& out) override {
    Builder builder;
    const Table schema = schema_table(builder, *schema_);
    const auto blocks = builder.CreateVectorOfStructs(blocks_);
    const auto start = builder.StartTable();
    builder.AddElement<std::int16_t>(slot(0), version_5, 0);
    builder.AddOffset(slot(1), schema);
    builder.AddOffset(slot(3), blocks);
    const std::string footer = finished(builder, end_table(builder, start));
    out.append(int32_bytes(continuation)).append(int32_bytes(0));  // end of stream
    out.append(footer).append(int32_bytes(footer.size())).append(magic);
    return {};
  }

 private:
  const ArrowSchema* schema_ = nullptr;
  std::vector<Block> blocks_;
  std::uint64_t offset_ = 0;
};

}  // namespace
}  // namespace arrow_output

std::unique_ptr<codec::TableWriter> make_arrow_writer() { return std::make_unique<arrow_output::Writer>(); }

}  // namespace varpulis::formats
