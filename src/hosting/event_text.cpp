#include "hosting/event_text.h"

#include "data/to_json.h"
#include "data/value_types.h"

namespace varpulis::hosting {

ShownEvent ShownEvent::of(const data::Rows& rows, std::size_t row) {
  return {.type = std::string(rows.type_of(row)),
          .time = rows.time(row),
          .fields = data::row_as_map(*rows.batch, rows.row(row))};
}

JsonObject ShownEvent::json() const {
  JsonObject json;
  json.set("event_type", type).set("timestamp", format_time(time)).set("fields", fields_json(fields));
  data::set_types(json, fields);
  return json;
}

JsonObject fields_json(const data::Map& fields) {
  JsonObject json;
  for (const auto& [name, value] : fields.entries()) {
    // Operators add such fields for their own use.
    if (!name.starts_with('#')) json.set_json(name, data::to_json(value));
  }
  return json;
}

}  // namespace varpulis::hosting
