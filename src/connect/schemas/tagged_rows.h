#pragma once
// Rows of Avro and Protobuf sinks before they are encoded: JSON in schema::JsonStyle::tagged, whose first two members
// are the type and the time. Checkpoints and dead letters hold this form, which does not depend on a schema ID.
#include "codec/writer.h"
#include "formats/shared/schema/language.h"

namespace varpulis::connect {

[[nodiscard]] std::unique_ptr<codec::OutputWriter> make_tagged_writer();
/// A map whose keys are valid field names. Errors: the text is not such a row.
[[nodiscard]] Result<data::Value> read_tagged_row(std::string_view json);
/// Omits the type, the time and the marks of the row where the schema has no field for them.
[[nodiscard]] data::Value without_unused_envelope(const data::Value& row, const schema::Schema& target);

}  // namespace varpulis::connect
