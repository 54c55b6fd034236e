#include "formats/parquet/duration_columns.h"

#include "base/base64.h"
#include "formats/arrow/schema.h"

namespace varpulis::formats::parquet {

void mark_duration_columns(std::string_view arrow_schema, std::vector<codec::ArrowField>& columns) {
  constexpr std::size_t marker_and_length_bytes = 8;
  constexpr int message_header = 2;
  const std::optional<std::string> message = from_base64(arrow_schema);
  if (!message || message->size() <= marker_and_length_bytes) return;
  const auto root = arrow::FlatTable::root(std::string_view(*message).substr(marker_and_length_bytes));
  const Result<std::vector<codec::ArrowField>> fields = arrow::parse_schema(root.table(message_header));
  if (!fields || fields->size() != columns.size()) return;
  for (std::size_t i = 0; i < columns.size(); ++i) {
    const codec::ArrowField& field = (*fields)[i];
    if (field.type == codec::ArrowType::duration && field.name == columns[i].name && columns[i].format == "l")
      columns[i].as_duration.push_back(field);
  }
}

}  // namespace varpulis::formats::parquet
