#include "formats/shared/schema/cell.h"

#include "formats/shared/types/logical_values.h"

namespace varpulis::schema {

data::Value Cell::to_value() const {
  switch (kind) {
    case Kind::missing: return {};
    case Kind::null: return data::Value::null();
    case Kind::boolean: return data::Value::boolean(bits != 0);
    case Kind::integer: return data::Value::integer(static_cast<std::int64_t>(bits));
    case Kind::seconds:
    case Kind::real: return data::Value::real(std::bit_cast<double>(bits));
    case Kind::text: return data::Value::text(text);
    case Kind::wide: return codec::unsigned_value(bits);
    case Kind::time: return codec::time_as_text({static_cast<std::int64_t>(bits)});
    case Kind::value: break;
  }
  return value;
}

data::Map map_of(std::span<const std::string> names, std::span<const Cell> cells) {
  data::Map map;
  map.reserve(names.size());
  for (std::size_t i = 0; i < names.size(); ++i) {
    if (cells[i].kind != Cell::Kind::missing) set_entry(map, names[i], cells[i].to_value());
  }
  return map;
}

void set_entry(data::Map& map, std::string_view key, data::Value value) {
  if (map.size() <= codec::EventLimits().fields_max) map.set(key, std::move(value));
}

}  // namespace varpulis::schema
