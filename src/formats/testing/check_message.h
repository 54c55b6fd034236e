#pragma once
#include "formats/shared/schema/document.h"
#include "formats/shared/schema/language.h"

namespace varpulis::schema::testing {

/// For fuzzers. The input is a writer's definition, a reader's and a framed message, separated by line feeds. Whether
/// the message is valid must not depend on the projection.
inline void check_message(const Language& language, std::string_view input) {
  const auto take_line = [&input] {
    const std::string_view line = input.substr(0, input.find('\n'));
    input.remove_prefix(std::min(input.size(), line.size() + 1));
    return line;
  };
  const std::string_view writer = take_line(), reader = take_line();
  const Result<SchemaPtr> opened = language.open(writer, reader);
  if (!opened) return;
  if (const std::optional<RowType> derived = (*opened)->derived_type()) static_cast<void>(language.derive(*derived));
  Cursor reading(input);
  const RecordType* const type = (*opened)->select(reading, true);
  if (type == nullptr) return;
  Cursor skipping = reading;
  std::vector<Cell> all(type->names().size()), none(all.size(), Cell{.is_wanted = false});
  type->decode(reading, all);
  type->decode(skipping, none);
  VARPULIS_ASSERT(reading.error == skipping.error && reading.at == skipping.at && reading.cost == skipping.cost);
  if (reading.error != nullptr) return;
  const data::Value row = data::Value::map(map_of(type->names(), all));
  std::string json, encoded;
  append_document(json, row, JsonStyle::tagged);
  VARPULIS_ASSERT(!parse_document(json).is_missing());
  static_cast<void>((*opened)->encode(row, true, encoded));
}

}  // namespace varpulis::schema::testing
