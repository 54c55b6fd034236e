#include <bit>

#include <zlib.h>

#include "codec/bad_record.h"
#include "codec/input.h"
#include "formats/avro/container.h"
#include "formats/avro/decoder.h"
#include "formats/avro/language.h"
#include "formats/shared/compression/block_compression.h"
#include "formats/shared/schema/document.h"

namespace varpulis::avro {
namespace {

constexpr std::size_t container_block_bytes_max = 256U << 20U, container_piece_bytes = 16U << 10U;
constexpr std::uint64_t empty_rows_max = 1U << 20U;  // in a block; rows without fields take no bytes

Result<codec::BlockCodec> block_codec_named(std::string_view name) {
  if (name == "null") return codec::BlockCodec::none;
  if (name == "deflate") return codec::BlockCodec::deflate;
  if (name == "snappy") return codec::BlockCodec::snappy;
  if (name == "zstandard") return codec::BlockCodec::zstd;
  return Error(
      ErrorCode::unsupported,
      fmt::format("the Avro codec `{}` is not supported. Hint: write the file with deflate, snappy or zstandard",
                  codec::excerpt(name)));
}

class ContainerRows final : public schema::RowSource {
 public:
  explicit ContainerRows(std::unique_ptr<codec::ByteSource> file) : file_(std::move(file)) {}

  [[nodiscard]] schema::SchemaPtr row_schema() const override { return schema_; }
  [[nodiscard]] const std::string* identity() const override { return &identity_; }
  [[nodiscard]] std::vector<std::pair<std::string, data::Kind>> columns() const override {
    std::vector<std::pair<std::string, data::Kind>> all;
    schema::Cursor no_branch("");
    const auto* const record = schema_ ? static_cast<const Type*>(schema_->select(no_branch, false)) : nullptr;
    for (std::size_t i = 0; record != nullptr && i < record->labels.size(); ++i)
      all.emplace_back(record->labels[i], decoded_kind(*record->children[i]));
    return all;
  }
  void use_json(const TimeZone* zone) override { json_zone_ = zone; }

  Result<void> read_header() {
    VARPULIS_TRY(const bool has_bytes, fill());
    if (!has_bytes) return {};
    VARPULIS_TRY(const std::string magic, take(container_magic.size()));
    if (magic != container_magic) return corrupt("it does not begin with the signature of a container file");
    std::string text, codec_name = "null";
    VARPULIS_CHECK(read_metadata(text, codec_name));
    VARPULIS_TRY(marker_, take(sync_marker_bytes));
    VARPULIS_TRY(codec_, block_codec_named(codec_name));
    const Result<schema::Definition> definition = language().define({.files = {{.name = {}, .text = text}}});
    if (!definition) return corrupt(definition.error().message());
    VARPULIS_TRY(schema_, language().open(definition->text, {}));
    return {};
  }

  Result<std::size_t> read(char* to, std::size_t size) override {
    if (!schema_) return std::size_t{0};  // the file is empty
    while (unread_.empty()) {
      if (rows_left_ == 0) {
        VARPULIS_TRY(const bool has_more, fill());
        if (!has_more) return std::size_t{0};
        VARPULIS_CHECK(read_block());
      }
      for (piece_.clear(); rows_left_ > 0 && piece_.size() < container_piece_bytes; --rows_left_)
        VARPULIS_CHECK(append_row());
      if (rows_left_ == 0 && !rows_.empty()) return corrupt("bytes remain after the last row of a block");
      unread_ = piece_;
    }
    const std::size_t count = unread_.copy(to, size);
    unread_.remove_prefix(count);
    return count;
  }
  bool ready(int wait_ms) override {
    return !unread_.empty() || rows_left_ > 0 || !buffered_.empty() || file_->ready(wait_ms);
  }

 private:
  [[nodiscard]] Error refusal(std::string_view cause, std::string_view hint) const {
    return {ErrorCode::invalid_data,
            fmt::format("cannot read the Avro file at row {}: {}. Hint: {}", rows_read_ + 1, cause, hint)};
  }
  [[nodiscard]] Error corrupt(std::string_view cause) const {
    return refusal(cause, "check that the file is complete, or export it again");
  }
  [[nodiscard]] Error invalid_row(const schema::Cursor& row) const {
    return row.exceeds_limit ? refusal(row.error, "write smaller or less deeply nested values") : corrupt(row.error);
  }

  /// False: the file has ended.
  Result<bool> fill() {
    if (!buffered_.empty()) return true;
    VARPULIS_TRY(const std::size_t count, file_->read(buffer_.data(), buffer_.size()));
    buffered_ = {buffer_.data(), count};
    return count > 0;
  }
  /// A large result grows with the bytes that arrive, not with the declared size.
  Result<std::string> take(std::size_t size) {
    constexpr std::size_t trusted_bytes_max = 1U << 20U;
    std::string bytes;
    bytes.reserve(std::min(size, trusted_bytes_max));
    while (bytes.size() < size) {
      VARPULIS_TRY(const bool has_more, fill());
      if (!has_more) return corrupt("it is truncated");
      const std::string_view piece = buffered_.substr(0, size - bytes.size());
      bytes += piece;
      buffered_.remove_prefix(piece.size());
    }
    return bytes;
  }
  Result<std::int64_t> take_number() {
    std::uint64_t bits = 0;
    for (unsigned shift = 0; shift < 64; shift += 7) {
      VARPULIS_TRY(const std::string next, take(1));
      const std::uint64_t byte = static_cast<unsigned char>(next.front());
      bits |= (byte & 0x7fU) << shift;
      if (byte < 0x80) return schema::from_zigzag(bits);
    }
    return corrupt("a number is too long");
  }
  Result<std::string> take_limited(std::string_view what, std::size_t bytes_max) {
    VARPULIS_TRY(const std::int64_t size, take_number());
    if (size < 0) return corrupt(fmt::format("{} declares {} bytes", what, size));
    if (static_cast<std::uint64_t>(size) > bytes_max)
      return refusal(fmt::format("{} declares {} bytes, and the limit is {} MB", what, size, bytes_max >> 20U),
                     "write the file with smaller blocks or a smaller schema");
    return take(static_cast<std::size_t>(size));
  }

  Result<void> read_metadata(std::string& schema_text, std::string& codec_name) {
    for (;;) {
      VARPULIS_TRY(std::int64_t count, take_number());
      if (count == 0) return {};
      if (count < 0) VARPULIS_CHECK(take_number());
      for (; count != 0; count += count < 0 ? 1 : -1) {
        VARPULIS_TRY(const std::string key, take_limited("the header", schema::schema_bytes_max));
        VARPULIS_TRY(const std::string value, take_limited("the header", schema::schema_bytes_max));
        if (key == "avro.schema") schema_text = value;
        if (key == "avro.codec") codec_name = value;
      }
    }
  }

  Result<void> read_block() {
    std::string().swap(block_);
    VARPULIS_TRY(const std::int64_t count, take_number());
    VARPULIS_TRY(block_, take_limited("a block", container_block_bytes_max));
    VARPULIS_TRY(const std::string marker, take(sync_marker_bytes));
    if (marker != marker_) return corrupt("a block does not end with the sync marker");
    if (codec_ != codec::BlockCodec::none) VARPULIS_CHECK(decompress());
    if (static_cast<std::uint64_t>(count) > block_.size() + empty_rows_max)
      return corrupt(fmt::format("a block of {} bytes declares {} rows", block_.size(), count));
    rows_left_ = static_cast<std::uint64_t>(count);
    rows_ = block_;
    return {};
  }

  Result<void> decompress() {
    const bool has_checksum = codec_ == codec::BlockCodec::snappy;
    schema::Cursor from(block_);
    const std::string_view packed = from.bytes(block_.size() - (has_checksum ? sizeof(std::uint32_t) : 0));
    const std::uint32_t checksum = has_checksum ? std::byteswap(from.fixed<std::uint32_t>()) : 0;
    Result<std::string> plain = codec::decompress_block(codec_, packed, container_block_bytes_max);
    if (!plain) return std::move(plain).error();
    block_ = std::move(*plain);
    block_.shrink_to_fit();  // thousands of files may hold a block each
    if (has_checksum && crc32_z(0, reinterpret_cast<const Bytef*>(block_.data()), block_.size()) != checksum)
      return corrupt("a block has a wrong checksum");
    return {};
  }

  Result<void> append_row() {
    schema::Cursor from(rows_);
    const schema::RecordType* const type = schema_->select(from, false);
    if (type == nullptr) return corrupt(from.error);
    if (const std::size_t fields = type->names().size(); fields != cells_.size())
      cells_.resize(fields, schema::Cell{.is_wanted = false});
    type->decode(from, cells_);
    if (from.error != nullptr) return invalid_row(from);
    // The size of the row, which limits its expansion, is known only now.
    schema::Cursor row(rows_.substr(0, rows_.size() - from.left()));
    if (!row.charge(from.cost)) return invalid_row(row);
    rows_ = from.rest();
    if (identity_.size() < codec::Input::front_bytes_max) extend_identity(row.rest());
    if (json_zone_) {
      schema::append_row_line(piece_, *schema_, row.rest(), *json_zone_);
    } else {
      schema::append_fixed(piece_, static_cast<RowSize>(row.left()));
      piece_ += row.rest();
    }
    ++rows_read_;
    return {};
  }

  /// Checkpoints store this text, so it must not change.
  void extend_identity(std::string_view row) {
    schema::Cursor from(row);
    from.target = schema::Target::identity;
    from.cost_max = SIZE_MAX;
    const schema::RecordType& type = *schema_->select(from, false);
    std::vector<schema::Cell> cells(type.names().size());
    type.decode(from, cells);
    std::string line = "{";
    schema::append_members(line, schema::map_of(type.names(), cells), schema::JsonStyle::plain);
    identity_.reserve(codec::Input::front_bytes_max);
    identity_.append(line + "}\n", 0, codec::Input::front_bytes_max - identity_.size());
  }

  std::unique_ptr<codec::ByteSource> file_;
  std::optional<const TimeZone*> json_zone_;  // none: rows stay binary
  std::string identity_;
  schema::SchemaPtr schema_;
  codec::BlockCodec codec_ = codec::BlockCodec::none;
  std::string marker_, buffer_ = std::string(container_piece_bytes, '\0'), block_, piece_;
  std::string_view buffered_, rows_, unread_;  // the rest of buffer_, block_ and piece_
  std::uint64_t rows_left_ = 0, rows_read_ = 0;
  std::vector<schema::Cell> cells_;
};

}  // namespace

Result<std::unique_ptr<schema::RowSource>> open_container(std::unique_ptr<codec::ByteSource> file) {
  auto rows = std::make_unique<ContainerRows>(std::move(file));
  VARPULIS_CHECK(rows->read_header());
  return std::unique_ptr<schema::RowSource>(std::move(rows));
}

}  // namespace varpulis::avro
