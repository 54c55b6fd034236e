#pragma once
// The parts of parquet.thrift that reading needs. Enumerators have its numbers; views point into the parsed bytes.
#include <optional>
#include <vector>

#include "formats/parquet/byte_cursor.h"

namespace varpulis::formats::parquet {

enum class PhysicalType : std::uint64_t { boolean, int32, int64, int96, float32, float64, byte_array, fixed_bytes };
enum class Repetition : std::uint64_t { required, optional, repeated };
enum class Encoding : std::uint64_t {
  plain,
  group_varint,
  plain_dictionary,
  rle,
  bit_packed,
  delta,
  delta_length,
  delta_bytes,
  rle_dictionary,
  byte_stream_split
};
enum class Compression : std::uint64_t { none, snappy, gzip, lzo, brotli, lz4_hadoop, zstd, lz4_raw };
enum class PageType : std::uint64_t { data, index, dictionary, data_v2 };
/// The logical or converted type.
enum class Annotation : std::uint8_t {
  none,
  string,
  map,
  list,
  decimal,
  date,
  time,
  timestamp,
  unsigned_integer,
  uuid,
  float16,
  interval,
  variant
};

[[nodiscard]] inline bool uses_dictionary(Encoding encoding) {
  return encoding == Encoding::plain_dictionary || encoding == Encoding::rle_dictionary;
}

struct SchemaElement {
  std::string_view name;
  std::optional<PhysicalType> type;  // none: a group
  Repetition repetition = Repetition::required;
  std::uint64_t type_length = 0, children = 0, scale = 0, precision = 0;
  Annotation annotation = Annotation::none;
  char unit = 'm';  // as in Arrow formats
  bool is_utc = true;
};

struct ColumnChunk {
  Compression compression = Compression::none;
  std::uint64_t values = 0, bytes = 0, data_offset = 0, dictionary_offset = 0;
  std::optional<std::string_view> min, max;
  bool may_have_nulls = true;
  bool is_all_dictionary = false;  // every data page holds indexes
  bool is_encrypted = false, is_external = false;
};

struct RowGroup {
  std::uint64_t rows = 0;
  std::vector<ColumnChunk> chunks;  // by leaf
};

struct FileMetadata {
  std::vector<SchemaElement> schema;  // depth first
  std::vector<RowGroup> groups;
  std::vector<bool> has_type_order;  // by leaf: min and max follow the order of the type
  std::string_view arrow_schema;     // the value of the key ARROW:schema
};

struct PageHeader {
  PageType type = PageType::index;
  std::uint64_t bytes = 0, compressed_bytes = 0, values = 0;
  std::optional<std::uint32_t> checksum;
  Encoding encoding = Encoding::plain, definition_encoding = Encoding::rle, repetition_encoding = Encoding::rle;
  // Of version 2, which never compresses levels.
  std::uint64_t definition_bytes = 0, repetition_bytes = 0;
  bool is_compressed = true;
};

/// Both leave `bytes` failed if they are malformed.
[[nodiscard]] FileMetadata parse_file_metadata(ByteCursor& bytes);
[[nodiscard]] PageHeader parse_page_header(ByteCursor& bytes);

}  // namespace varpulis::formats::parquet
