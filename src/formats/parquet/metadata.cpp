#include "formats/parquet/metadata.h"

#include "formats/parquet/thrift_reader.h"

namespace varpulis::formats::parquet {
namespace {

void apply_converted_type(std::uint64_t type, SchemaElement& element) {
  using A = Annotation;
  static constexpr A by_number[] = {A::string,
                                    A::map,
                                    A::map,
                                    A::list,
                                    A::string,
                                    A::decimal,
                                    A::date,
                                    A::time,
                                    A::time,
                                    A::timestamp,
                                    A::timestamp,
                                    A::unsigned_integer,
                                    A::unsigned_integer,
                                    A::unsigned_integer,
                                    A::unsigned_integer,
                                    A::none,
                                    A::none,
                                    A::none,
                                    A::none,
                                    A::string,
                                    A::none,
                                    A::interval};
  constexpr std::uint64_t time_micros = 8, timestamp_micros = 10;
  if (type < std::size(by_number)) element.annotation = by_number[type];
  if (type == time_micros || type == timestamp_micros) element.unit = 'u';
}

void parse_logical_type(ThriftReader& in, std::uint64_t type, SchemaElement& element) {
  using A = Annotation;
  static constexpr A by_number[] = {A::none,   A::string, A::map,       A::list,     A::string,           A::decimal,
                                    A::date,   A::time,   A::timestamp, A::interval, A::unsigned_integer, A::none,
                                    A::string, A::none,   A::uuid,      A::float16,  A::variant};
  if (type >= std::size(by_number)) return;
  const A kind = element.annotation = by_number[type];
  in.fields([&](std::uint64_t id) {
    if (kind == A::decimal && id == 1) element.scale = in.number();
    if (kind == A::decimal && id == 2) element.precision = in.number();
    if (kind == A::unsigned_integer && id == 2 && in.flag()) element.annotation = A::none;
    if (kind != A::time && kind != A::timestamp) return;
    if (id == 1) element.is_utc = in.flag();
    if (id == 2) in.fields([&](std::uint64_t unit) { element.unit = unit <= 3 ? "?mun"[unit] : '?'; });
  });
}

SchemaElement parse_schema_element(ThriftReader& in) {
  SchemaElement element;
  in.fields([&](std::uint64_t id) {
    if (id == 1) element.type = PhysicalType{in.number()};
    if (id == 2) element.type_length = in.number();
    if (id == 3) element.repetition = Repetition{in.number()};
    if (id == 4) element.name = in.text();
    if (id == 5) element.children = in.number();
    if (id == 6) apply_converted_type(in.number(), element);
    if (id == 7) element.scale = in.number();
    if (id == 8) element.precision = in.number();
    if (id == 10) in.fields([&](std::uint64_t type) { parse_logical_type(in, type, element); });
  });
  if (element.name.data() == nullptr) in.fail();
  return element;
}

/// The deprecated fields 1 and 2 are ignored, because old writers used the wrong order for them.
void parse_statistics(ThriftReader& in, ColumnChunk& chunk) {
  in.fields([&](std::uint64_t id) {
    if (id == 3) chunk.may_have_nulls = in.number() != 0;
    if (id == 5) chunk.max = in.text();
    if (id == 6) chunk.min = in.text();
  });
}

/// Of a list of encodings, or of PageEncodingStats.
bool lists_only_dictionary(ThriftReader& in) {
  bool has_dictionary = false, has_other = false;
  in.elements([&] {
    PageType page = PageType::data;
    Encoding encoding{in.number()};
    in.fields([&](std::uint64_t id) {
      if (id == 1) page = PageType{in.number()};
      if (id == 2) encoding = Encoding{in.number()};
    });
    if (page == PageType::dictionary || encoding == Encoding::rle || encoding == Encoding::bit_packed) return;
    (uses_dictionary(encoding) ? has_dictionary : has_other) = true;
  });
  return has_dictionary && !has_other;
}

void parse_column_metadata(ThriftReader& in, ColumnChunk& chunk) {
  in.fields([&](std::uint64_t id) {
    if (id == 2 || id == 13) chunk.is_all_dictionary = lists_only_dictionary(in);
    if (id == 4) chunk.compression = Compression{in.number()};
    if (id == 5) chunk.values = in.number();
    if (id == 7) chunk.bytes = in.number();
    if (id == 9) chunk.data_offset = in.number();
    if (id == 11) chunk.dictionary_offset = in.number();
    if (id == 12) parse_statistics(in, chunk);
  });
}

ColumnChunk parse_column_chunk(ThriftReader& in) {
  ColumnChunk chunk;
  bool has_metadata = false;
  in.fields([&](std::uint64_t id) {
    if (id == 1) chunk.is_external = !in.text().empty();
    if (id == 3) parse_column_metadata(in, chunk);
    has_metadata = has_metadata || id == 3;
    chunk.is_encrypted = chunk.is_encrypted || id == 8;
  });
  if (!has_metadata && !chunk.is_encrypted) in.fail();
  return chunk;
}

RowGroup parse_row_group(ThriftReader& in) {
  RowGroup group{.rows = UINT64_MAX};
  in.fields([&](std::uint64_t id) {
    if (id == 1) in.elements([&] { group.chunks.push_back(parse_column_chunk(in)); });
    if (id == 3) group.rows = in.number();
  });
  if (group.rows > INT64_MAX) in.fail();
  return group;
}

void parse_key_value(ThriftReader& in, FileMetadata& file) {
  std::string_view key, value;
  in.fields([&](std::uint64_t id) {
    if (id == 1) key = in.text();
    if (id == 2) value = in.text();
  });
  if (key == "ARROW:schema") file.arrow_schema = value;
}

void parse_data_header(ThriftReader& in, PageHeader& header) {
  in.fields([&](std::uint64_t id) {
    if (id == 1) header.values = in.number();
    if (id == 2) header.encoding = Encoding{in.number()};
    if (id == 3) header.definition_encoding = Encoding{in.number()};
    if (id == 4) header.repetition_encoding = Encoding{in.number()};
  });
}

void parse_data_header_v2(ThriftReader& in, PageHeader& header) {
  in.fields([&](std::uint64_t id) {
    if (id == 1) header.values = in.number();
    if (id == 4) header.encoding = Encoding{in.number()};
    if (id == 5) header.definition_bytes = in.number();
    if (id == 6) header.repetition_bytes = in.number();
    if (id == 7) header.is_compressed = in.flag();
  });
}

}  // namespace

FileMetadata parse_file_metadata(ByteCursor& bytes) {
  ThriftReader in(bytes);
  FileMetadata file;
  in.fields([&](std::uint64_t id) {
    if (id == 2) in.elements([&] { file.schema.push_back(parse_schema_element(in)); });
    if (id == 4) in.elements([&] { file.groups.push_back(parse_row_group(in)); });
    if (id == 5) in.elements([&] { parse_key_value(in, file); });
    if (id == 7)
      in.elements([&] { in.fields([&](std::uint64_t order) { file.has_type_order.push_back(order == 1); }); });
  });
  return file;
}

PageHeader parse_page_header(ByteCursor& bytes) {
  ThriftReader in(bytes);
  PageHeader header{.compressed_bytes = UINT64_MAX};
  in.fields([&](std::uint64_t id) {
    if (id == 1) header.type = PageType{in.number()};
    if (id == 2) header.bytes = in.number();
    if (id == 3) header.compressed_bytes = in.number();
    if (id == 4) header.checksum = static_cast<std::uint32_t>(in.number());
    if (id == 5 || id == 7) parse_data_header(in, header);  // that of a dictionary begins with the same fields
    if (id == 8) parse_data_header_v2(in, header);
  });
  if (header.compressed_bytes > INT32_MAX) in.fail();
  return header;
}

}  // namespace varpulis::formats::parquet
