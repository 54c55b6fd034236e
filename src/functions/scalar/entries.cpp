// keys, values, get, set: the entries of maps; get and set take arrays too.
#include "data/value_limits.h"
#include "functions/integers.h"
#include "functions/vocabulary.h"

namespace varpulis::functions {
namespace {

Value call_keys(Arguments arguments, const CallContext&) {
  if (arguments[0].kind() != Kind::map) return {};
  Array keys;
  for (const auto& [key, value] : arguments[0].as_map().entries()) keys.push_back(Value::text(key));
  return Value::array(std::move(keys));
}

Value call_values(Arguments arguments, const CallContext&) {
  if (arguments[0].kind() != Kind::map) return {};
  Array values;
  for (const auto& [key, value] : arguments[0].as_map().entries()) values.push_back(value);
  return Value::array(std::move(values));
}

Value call_get(Arguments arguments, const CallContext&) {
  const Value& container = arguments[0];
  const Value& key = arguments[1];
  if (container.kind() == Kind::map && key.kind() == Kind::text) {
    const Value* found = container.as_map().find(key.as_text());
    return found == nullptr ? Value() : *found;
  }
  if (container.kind() == Kind::array && key.kind() == Kind::integer) {
    const auto index = element_index(key.as_integer(), container.as_array().size());
    return index ? container.as_array()[*index] : Value();
  }
  return {};
}

Value call_set(Arguments arguments, const CallContext&) {
  const Value& container = arguments[0];
  const Value& key = arguments[1];
  if (container.kind() == Kind::map && key.kind() == Kind::text) {
    Map result = container.as_map();
    result.set(key.as_text(), arguments[2]);
    return data::if_within_limits(Value::map(std::move(result)));
  }
  if (container.kind() == Kind::array && key.kind() == Kind::integer) {
    const auto index = element_index(key.as_integer(), container.as_array().size());
    if (!index) return {};
    data::ValueSize size = data::size_of(container);
    const data::ValueSize replaced = data::size_of(container.as_array()[*index]), added = data::size_of(arguments[2]);
    Array result = container.as_array();
    result[*index] = arguments[2];
    // Without the deepest element, only a traversal finds the depth.
    if (added.depth < replaced.depth) return data::if_within_limits(Value::array(std::move(result)));
    size.bytes -= replaced.bytes;
    size.add_element(added);
    return data::is_within_limits(size) ? data::array_of_size(std::move(result), size) : data::exceeding(size);
  }
  return {};
}

}  // namespace

FunctionDescriptor keys_function() {
  return {
      .name = "keys",
      .parameters = {{.name = "map", .summary = "A map."}},
      .result = "array",
      .summary = "The keys of a map, in the map's order.",
      .details = "No value for anything but a map.",
      .example = "keys({\"a\": 1, \"b\": 2})",
      .example_result = "[\"a\", \"b\"]",
      .category = "collections",
      .call = &call_keys,
  };
}

FunctionDescriptor values_function() {
  return {
      .name = "values",
      .parameters = {{.name = "map", .summary = "A map."}},
      .result = "array",
      .summary = "The values of a map, in the map's order.",
      .details = "No value for anything but a map.",
      .example = "values({\"a\": 1, \"b\": 2})",
      .example_result = "[1, 2]",
      .category = "collections",
      .call = &call_values,
  };
}

FunctionDescriptor get_function() {
  return {
      .name = "get",
      .parameters = {{.name = "container", .summary = "A map or an array."},
                     {.name = "key",
                      .summary = "A map key, or a zero-based array index. Negative indexes count from the end."}},
      .result = "the element's type",
      .summary = "The value for a map key, or the element at an array index.",
      .details = "No value if the key or index does not exist, or for other types.",
      .example = "get([4, 5, 6], -1)",
      .example_result = "6",
      .category = "collections",
      .call = &call_get,
  };
}

FunctionDescriptor set_function() {
  return {
      .name = "set",
      .parameters = {{.name = "container", .summary = "A map or an array."},
                     {.name = "key",
                      .summary = "A map key, or a zero-based array index. Negative indexes count from the end."},
                     {.name = "value", .summary = "The new value, which may be null."}},
      .result = "map or array",
      .summary = "A copy of a map or an array with one value replaced.",
      .details =
          "A new key is appended to a map. Arrays do not grow. Runs in linear time. No value for an index out of "
          "range, or for other types.",
      .example = "set([4, 5, 6], 0, 9)",
      .example_result = "[9, 5, 6]",
      .category = "collections",
      .call = &call_set,
  };
}

}  // namespace varpulis::functions
