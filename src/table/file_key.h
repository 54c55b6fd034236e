#pragma once
#include "data/text.h"
#include "data/value.h"

namespace varpulis::table {

/// Keys of files are compared as strings, so 4711, 4711.0 and "4711" are one key. A composite key is an array.
[[nodiscard]] inline data::Value file_key(const data::Value& key) {
  if (key.is_absent() || (key.kind() == data::Kind::text && key.as_amount() == nullptr)) return key;
  if (key.kind() != data::Kind::array) return data::Value::text(data::display(key));
  data::Array parts;
  parts.reserve(key.as_array().size());
  for (const data::Value& part : key.as_array()) parts.push_back(file_key(part));
  return data::Value::array(std::move(parts));
}

}  // namespace varpulis::table
