// https://arrow.apache.org/docs/format/Columnar.html#serialization-and-interprocess-communication-ipc
#include "formats/arrow/reader.h"

#include "formats/arrow/batch_reader.h"
#include "formats/arrow/schema.h"

namespace varpulis::formats::arrow {
namespace {

struct Message {
  enum class Kind : std::int64_t { end, schema, dictionary, batch };
  Kind kind = Kind::end;
  FlatTable header = {};
  std::uint64_t body = 0, next = 0;  // offsets
};

Result<std::uint32_t> read_length(const codec::RandomAccessFile& file, std::uint64_t offset) {
  VARPULIS_TRY(const std::string bytes, file.read(offset, 4));
  return codec::load_element<std::uint32_t>(bytes.data());
}

Result<FlatTable> read_metadata(const codec::RandomAccessFile& file, std::uint64_t offset, std::uint32_t size) {
  constexpr std::size_t metadata_bytes_max = 16U << 20U;
  VARPULIS_CHECK(file.check_range(offset, size));
  if (size > metadata_bytes_max)
    return Error(
        ErrorCode::limit_exceeded,
        fmt::format("Arrow metadata of {} bytes exceeds the limit of {}. Hint: write larger batches or fewer columns",
                    size, metadata_bytes_max));
  VARPULIS_TRY(const std::string bytes, file.read(offset, size));
  return FlatTable::root(bytes);
}

Result<Message> read_message(const codec::RandomAccessFile& file, std::uint64_t offset) {
  if (offset == file.size()) return Message{};
  VARPULIS_TRY(std::uint32_t size, read_length(file, offset));
  if (size == UINT32_MAX) {  // the continuation marker, which Arrow writes since 0.15
    offset += 4;
    VARPULIS_TRY(size, read_length(file, offset));
  }
  offset += 4;
  if (size == 0 && offset == file.size()) return Message{};
  if (size == 0) return codec::corrupt_file(fmt::format("data follows the end of the stream at offset {}", offset));
  VARPULIS_TRY(const FlatTable table, read_metadata(file, offset, size));
  const auto body_bytes = static_cast<std::uint64_t>(table.number(3, 8));
  Message message{.kind = Message::Kind{table.number(1, 1)},
                  .header = table.table(2),
                  .body = offset + size,
                  .next = offset + size + body_bytes};
  if (!table.ok() || message.kind == Message::Kind::end)
    return codec::corrupt_file(fmt::format("invalid Arrow message at offset {}", offset));
  VARPULIS_CHECK(file.check_range(message.body, body_bytes));
  return message;
}

struct IpcLayout {
  codec::RandomAccessPtr file;
  std::vector<codec::ArrowField> columns = {};
  std::optional<std::vector<std::uint64_t>> blocks =
      {};                           // of a file: the offsets of its dictionaries, then of its batches
  std::uint64_t first_message = 0;  // of a stream
};

class IpcScan {
 public:
  IpcScan(const IpcLayout& layout, std::span<const std::size_t> selected)
      : layout_(layout), selected_(selected.begin(), selected.end()), offset_(layout.first_message) {}

  Result<std::optional<codec::ArrowData>> next() {
    while (!layout_.blocks || block_ < layout_.blocks->size()) {
      VARPULIS_TRY(const Message message,
                   read_message(*layout_.file, layout_.blocks ? (*layout_.blocks)[block_++] : offset_));
      if (message.kind == Message::Kind::end && !layout_.blocks) break;
      offset_ = message.next;
      if (message.kind == Message::Kind::batch) return read_batch(message);
      if (message.kind != Message::Kind::dictionary)
        return codec::corrupt_file("a message is neither a record batch nor a dictionary");
      for (const std::size_t column : selected_) VARPULIS_CHECK(read_dictionary(message, layout_.columns[column]));
    }
    return std::optional<codec::ArrowData>();
  }
  [[nodiscard]] std::uint64_t held_bytes() const { return batch_bytes_ + dictionary_bytes_; }

 private:
  Result<std::optional<codec::ArrowData>> read_batch(const Message& message) {
    BatchReader reader(*layout_.file, message.header, message.body, dictionaries_, dictionary_bytes_);
    codec::ArrowData batch{.buffers = {nullptr}};
    VARPULIS_TRY(batch.length, reader.rows());
    std::size_t column = 0;
    for (const std::size_t wanted : selected_) {
      while (column < wanted) VARPULIS_CHECK(reader.skip(layout_.columns[column++]));
      VARPULIS_TRY(batch.children.emplace_back(), reader.read(layout_.columns[column++]));
      if (batch.children.back().length != batch.length)
        return codec::corrupt_file("the columns of a batch have different lengths");
    }
    batch_bytes_ = reader.held_bytes();
    return std::optional(std::move(batch));
  }

  /// For the field and those below it.
  Result<void> read_dictionary(const Message& message, const codec::ArrowField& field) {
    for (const codec::ArrowField& child : field.dictionary.empty() ? field.children : field.dictionary)
      VARPULIS_CHECK(read_dictionary(message, child));
    if (field.dictionary.empty() || field.dictionary_id != message.header.number(0, 8)) return {};
    BatchReader reader(*layout_.file, message.header.table(1), message.body, dictionaries_, dictionary_bytes_);
    VARPULIS_TRY(codec::ArrowData values, reader.read(field.dictionary[0]));
    if (message.header.number(2, 1) != 0 && dictionaries_.contains(&field)) {
      VARPULIS_TRY(values, extended_dictionary(field.dictionary[0], dictionaries_[&field], values));
    } else {
      dictionary_bytes_ -= std::exchange(dictionary_sizes_[&field], std::uint64_t{0});
    }
    dictionary_sizes_[&field] += reader.held_bytes();
    dictionary_bytes_ += reader.held_bytes();
    dictionaries_[&field] = std::move(values);
    return {};
  }

  const IpcLayout& layout_;
  std::vector<std::size_t> selected_;
  std::uint64_t offset_;
  std::size_t block_ = 0;
  Dictionaries dictionaries_;
  std::map<const codec::ArrowField*, std::uint64_t> dictionary_sizes_;
  std::uint64_t dictionary_bytes_ = 0;  // their sum
  std::uint64_t batch_bytes_ = 0;
};

class IpcTable final : public codec::TableFile {
 public:
  explicit IpcTable(IpcLayout layout) : layout_(std::move(layout)) {}

  [[nodiscard]] const std::vector<codec::ArrowField>& columns() const override { return layout_.columns; }
  Result<ArrowArrayStream> read(std::size_t /*group*/, std::span<const std::size_t> selected) override {
    std::vector<codec::ArrowField> fields;
    fields.reserve(selected.size());
    for (const std::size_t column : selected) fields.push_back(layout_.columns[column]);
    const auto scan = std::make_shared<IpcScan>(layout_, selected);
    return codec::export_arrow_stream(
        std::move(fields), [scan] { return scan->next(); }, [scan] { return scan->held_bytes(); });
  }

 private:
  IpcLayout layout_;
};

/// Both return the schema.
Result<FlatTable> open_ipc_file(IpcLayout& layout) {
  constexpr std::size_t trailer_bytes = 10, block_entry_bytes = 24;
  const std::uint64_t end = layout.file->size() - trailer_bytes;
  VARPULIS_TRY(const std::string trailer, layout.file->read(end, trailer_bytes));
  const auto size = codec::load_element<std::uint32_t>(trailer.data());
  if (!trailer.ends_with("ARROW1") || size > end) return codec::corrupt_file("it has no Arrow footer");
  VARPULIS_TRY(const FlatTable footer, read_metadata(*layout.file, end - size, size));
  layout.blocks.emplace();
  for (const std::string_view blocks : {footer.bytes(2, block_entry_bytes), footer.bytes(3, block_entry_bytes)}) {
    for (std::size_t at = 0; at < blocks.size(); at += block_entry_bytes)
      layout.blocks->push_back(codec::load_element<std::uint64_t>(&blocks[at]));
  }
  return footer.table(1);
}

Result<FlatTable> open_ipc_stream(IpcLayout& layout) {
  VARPULIS_TRY(const Message message, read_message(*layout.file, 0));
  if (message.kind != Message::Kind::schema) return codec::corrupt_file("it does not begin with an Arrow schema");
  layout.first_message = message.next;
  return message.header;
}

}  // namespace

Result<std::shared_ptr<codec::TableFile>> open_table(codec::RandomAccessPtr file) {
  VARPULIS_TRY(const std::string magic, file->read(0, 12));
  if (magic.starts_with("FEA1"))
    return Error(ErrorCode::unsupported, "Feather version 1 is not supported. Hint: write version 2");
  IpcLayout layout{.file = std::move(file)};
  VARPULIS_TRY(const FlatTable schema, magic.starts_with("ARROW1") ? open_ipc_file(layout) : open_ipc_stream(layout));
  VARPULIS_TRY(layout.columns, parse_schema(schema));
  return std::shared_ptr<codec::TableFile>(std::make_shared<IpcTable>(std::move(layout)));
}

}  // namespace varpulis::formats::arrow
