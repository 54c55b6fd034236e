#include "formats/shared/schema/debezium.h"

#include "formats/shared/schema/document.h"
#include "formats/shared/schema/logical_types.h"

namespace varpulis::schema {
namespace {

std::string_view operation_name(std::string_view code) {
  static constexpr std::pair<std::string_view, std::string_view> names[] = {
      {"c", "insert"}, {"u", "update"}, {"d", "delete"}, {"r", "snapshot"}, {"t", "truncate"}};
  for (const auto& [known, name] : names) {
    if (known == code) return name;
  }
  return {};
}

/// The MongoDB connector writes documents as strings.
data::Value row_image(const data::Value& envelope, std::string_view name) {
  const data::Value& image = member_of(envelope, name);
  return image.kind() == data::Kind::text ? parse_document(image.as_text()) : image;
}

}  // namespace

Result<Change> debezium_change(const data::Value& message) {
  // Kafka Connect's JSON converter wraps the envelope, unless `schemas.enable` is false.
  const data::Value& envelope = member_of(message, "op").is_missing() ? member_of(message, "payload") : message;
  const std::string_view operation = operation_name(text_at(envelope, "op"));
  if (operation.empty())
    return Error(ErrorCode::invalid_data,
                 "the message is not a Debezium change event: `op` is not c, u, d, r or t. Hint: remove `envelope` if "
                 "the topic holds plain rows");
  const data::Value before = row_image(envelope, "before");
  const data::Value row = operation == "delete" ? before : row_image(envelope, "after");
  const data::Value& source = member_of(envelope, "source");
  Change change;
  if (row.kind() == data::Kind::map) change.fields = row.as_map();
  change.fields.set("_op", data::Value::text(operation));
  if (!before.is_absent()) change.fields.set("_before", before);
  if (!source.is_absent()) change.fields.set("_source", source);
  for (const data::Value* const holder : {&envelope, &source}) {
    // Some snapshots have the source time 0.
    if (const auto ms = integer_in(member_of(*holder, "ts_ms"), 1, INT64_MAX / ns_per_ms))
      change.time = data::Value::text(format_time({*ms * ns_per_ms}));
  }
  return change;
}

}  // namespace varpulis::schema
