#include "formats/shared/table/arrow_stream.h"

#include <cerrno>
#include <system_error>

namespace varpulis::codec {
namespace {

/// The private data of an exported schema or array. A consumer may move children out, so each has its own.
template <typename Node, typename Source>
struct ExportedNode {
  Source source;
  std::vector<Node> nodes = {};  // the children, then the dictionary
  std::vector<Node*> children = {};

  /// Exports the children and hands this object to `node`.
  Node attach(Node node, Node (*export_child)(Source)) {
    for (Source& child : source.children) nodes.push_back(export_child(std::move(child)));
    for (Source& values : source.dictionary) node.dictionary = &nodes.emplace_back(export_child(std::move(values)));
    for (Node& child : nodes) children.push_back(&child);
    node.n_children = static_cast<std::int64_t>(source.children.size());
    node.children = children.data();
    node.private_data = this;
    node.release = &release;
    return node;
  }
  static void release(Node* node) {
    const std::unique_ptr<ExportedNode> self(static_cast<ExportedNode*>(node->private_data));
    for (Node& child : self->nodes) {
      if (child.release != nullptr) child.release(&child);
    }
    node->release = nullptr;
  }
};

ArrowSchema export_arrow_field(ArrowField field) {
  static constexpr char uuid_metadata[] = "\1\0\0\0\24\0\0\0ARROW:extension:name\12\0\0\0arrow.uuid";
  auto* const node = new ExportedNode<ArrowSchema, ArrowField>{std::move(field)};
  return node->attach({.format = node->source.format.c_str(),
                       .name = node->source.name.c_str(),
                       .metadata = node->source.is_uuid ? uuid_metadata : nullptr,
                       .flags = ARROW_FLAG_NULLABLE},
                      &export_arrow_field);
}

ArrowArray export_arrow_data(ArrowData array) {
  auto* const node = new ExportedNode<ArrowArray, ArrowData>{std::move(array)};
  ArrowData& kept = node->source;
  return node->attach({.length = static_cast<std::int64_t>(kept.length),
                       .null_count = kept.null_count,
                       .offset = static_cast<std::int64_t>(kept.offset),
                       .n_buffers = static_cast<std::int64_t>(kept.buffers.size()),
                       .buffers = kept.buffers.data()},
                      &export_arrow_data);
}

struct BatchProducer {
  ArrowField schema;
  NextArrowBatch next;
  std::function<std::uint64_t()> held_bytes;
  std::string error = {};

  static BatchProducer& of(ArrowArrayStream* stream) { return *static_cast<BatchProducer*>(stream->private_data); }
  static int get_schema(ArrowArrayStream* stream, ArrowSchema* out) {
    *out = export_arrow_field(of(stream).schema);
    return 0;
  }
  static int get_next(ArrowArrayStream* stream, ArrowArray* out) {
    Result<std::optional<ArrowData>> batch = of(stream).next();
    if (!batch) {
      of(stream).error = batch.error().message();
      return batch.error().code() == ErrorCode::io ? EIO : EINVAL;
    }
    *out = batch->has_value() ? export_arrow_data(std::move(**batch)) : ArrowArray{};
    return 0;
  }
  static const char* get_last_error(ArrowArrayStream* stream) { return of(stream).error.c_str(); }
  static void release(ArrowArrayStream* stream) {
    delete &of(stream);
    stream->release = nullptr;
  }
};

}  // namespace

ArrowArrayStream export_arrow_stream(std::vector<ArrowField> columns, NextArrowBatch next,
                                     std::function<std::uint64_t()> held_bytes) {
  return {&BatchProducer::get_schema, &BatchProducer::get_next, &BatchProducer::get_last_error, &BatchProducer::release,
          new BatchProducer{ArrowField::of("", "+s", std::move(columns)), std::move(next), std::move(held_bytes)}};
}

ArrowData shared_array(const ArrowArray& array, const ArrowBatchPtr& owner) {
  ArrowData shared{.length = static_cast<std::size_t>(array.length),
                   .offset = static_cast<std::size_t>(array.offset),
                   .null_count = array.null_count};
  shared.buffers.assign(array.buffers, array.buffers + array.n_buffers);
  shared.owners.push_back(owner);
  for (std::int64_t i = 0; i < array.n_children; ++i)
    shared.children.push_back(shared_array(*array.children[i], owner));
  if (array.dictionary != nullptr) shared.dictionary.push_back(shared_array(*array.dictionary, owner));
  return shared;
}

ArrowBatchPtr adopt_array(const ArrowArray& array) {
  return ArrowBatchPtr(new ArrowArray(array), [](ArrowArray* owned) {
    owned->release(owned);
    delete owned;
  });
}

Result<std::vector<ArrowField>> ArrowStream::columns() {
  ArrowSchema schema{};
  if (const int code = stream_.get_schema(&stream_, &schema); code != 0) return last_error(code);
  Result<ArrowField> root = ArrowField::of(schema);
  schema.release(&schema);
  if (!root) return std::move(root).error();
  if (root->type == ArrowType::structure) return std::move(root->children);
  return Error(ErrorCode::invalid_data, fmt::format("the Arrow stream has the type `{}`. Hint: pass a table (a stream "
                                                    "of record batches) instead of a single column",
                                                    root->format));
}

Result<ArrowBatchPtr> ArrowStream::next() {
  ArrowArray array{};
  if (const int code = stream_.get_next(&stream_, &array); code != 0) return last_error(code);
  if (array.release == nullptr) return ArrowBatchPtr();
  return adopt_array(array);
}

std::uint64_t ArrowStream::held_bytes() const {
  if (stream_.release != &BatchProducer::release) return 0;
  const auto& producer = *static_cast<const BatchProducer*>(stream_.private_data);
  return producer.held_bytes ? producer.held_bytes() : 0;
}

Error ArrowStream::last_error(int code) {
  const char* const text = stream_.get_last_error(&stream_);
  return Error(code == EIO ? ErrorCode::io : ErrorCode::invalid_data,
               text != nullptr ? text : std::generic_category().message(code));
}

}  // namespace varpulis::codec
