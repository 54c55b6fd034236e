#include "hosting/event_text.h"

#include "data/text.h"

namespace varpulis::hosting {

ShownEvent ShownEvent::of(const data::Rows& rows, std::size_t row) {
  return {.type = std::string(rows.type_of(row)),
          .time = rows.time(row),
          .fields = data::row_as_map(*rows.batch, rows.row(row))};
}

std::string ShownEvent::json() const {
  std::string text = "{\"event_type\": ";
  append_json_text(text, type);
  text += fmt::format(R"(, "timestamp": "{}", "fields": )", format_time(time));
  append_fields_json(text, fields);
  return text + "}";
}

void append_fields_json(std::string& out, const data::Map& fields) {
  data::JsonLosses losses;
  out += '{';
  std::string_view between;
  for (const auto& [name, value] : fields.entries()) {
    // Operators add such fields for their own use.
    if (name.starts_with('#')) continue;
    out += std::exchange(between, ", ");
    append_json_text(out, name);
    out += ": ";
    data::append_json(out, value, losses);
  }
  out += '}';
}

}  // namespace varpulis::hosting
