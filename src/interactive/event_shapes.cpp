#include "interactive/event_shapes.h"

#include "base/name.h"
#include "data/amount.h"

namespace varpulis::interactive {

EventShapes::Shape EventShapes::shape_of(const data::Value& value) {
  // Declared as texts, amounts would lose their numbers.
  switch (data::for_comparison(value).kind()) {
    case data::Kind::missing:
    case data::Kind::null: return Shape::null;
    case data::Kind::boolean: return Shape::boolean;
    case data::Kind::integer: return Shape::integer;
    case data::Kind::real: return Shape::real;
    case data::Kind::array: return Shape::list;
    case data::Kind::text:
    case data::Kind::timestamp:
    case data::Kind::duration:
    case data::Kind::map: return Shape::text;
  }
  return Shape::text;
}

EventShapes::Shape EventShapes::joined(Shape a, Shape b) {
  if (a == b || b == Shape::null) return a;
  if (a == Shape::null) return b;
  const auto is_number = [](Shape shape) { return shape == Shape::integer || shape == Shape::real; };
  return is_number(a) && is_number(b) ? Shape::real : Shape::text;
}

void EventShapes::add(const data::Epoch& epoch) {
  for (const data::Rows& rows : epoch.types) {
    for (std::size_t i = 0; i < rows.size(); ++i) {
      auto& fields = types_[std::string(rows.type_of(i))];
      rows.batch->for_each_field(rows.row(i), [&](std::size_t column) {
        const Shape shape = shape_of(rows.batch->columns[column]->value(rows.row(i)));
        const auto [field, is_new] = fields.emplace(rows.batch->schema->name(column), shape);
        if (!is_new) field->second = joined(field->second, shape);
      });
    }
  }
}

std::string EventShapes::declarations() const {
  static constexpr std::string_view names[] = {"str", "bool", "int", "float", "list", "str"};  // by Shape
  std::string out;
  for (const auto& [type, fields] : types_) {
    if (!out.empty()) out += '\n';
    out += fmt::format("event {}:\n", written_name(type));
    for (const auto& [field, shape] : fields) {
      const bool can_be_written = !field.empty() && field.find('\n') == std::string::npos;
      if (can_be_written)
        out += fmt::format("    {}: {}\n", written_name(field), names[static_cast<std::size_t>(shape)]);
      else out += "    # omitted a field whose name is empty or contains a line break\n";
    }
    if (fields.empty()) out += "    # no fields\n";
  }
  return out;
}

}  // namespace varpulis::interactive
