#pragma once
// A sequential file of binary rows with a schema.
#include "codec/byte_source.h"
#include "codec/decoder.h"
#include "formats/shared/schema/language.h"

namespace varpulis::schema {

/// Its bytes are validated rows, each preceded by its size.
class RowSource : public codec::ByteSource {
 public:
  using RowSize = std::uint32_t;

  /// Null: the file is empty.
  [[nodiscard]] virtual SchemaPtr row_schema() const = 0;
  /// The fields with the kinds of their values, which are missing if they vary. Empty: the rows have several types.
  [[nodiscard]] virtual std::vector<std::pair<std::string, data::Kind>> columns() const = 0;
  /// Makes the bytes JSON Lines instead, for --records. To be called before read(). `zone` is that of local timestamps.
  virtual void use_json(const TimeZone* zone) = 0;
};

/// Appends the JSON line of a valid row.
void append_row_line(std::string& json, const Schema& schema, std::string_view row, const TimeZone* zone);

/// Decodes the bytes of a RowSource. `options` and `faults` outlive the result.
[[nodiscard]] std::unique_ptr<codec::Decoder> make_row_decoder(SchemaPtr schema, const codec::DecodeOptions& options,
                                                               codec::Faults& faults);

}  // namespace varpulis::schema
