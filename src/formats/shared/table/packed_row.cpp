#include "formats/shared/table/packed_row.h"

#include <bit>

#include "data/typed_text.h"
#include "formats/shared/table/random_access_file.h"

namespace varpulis::codec {

void pack_cell(std::string& out, const data::Value& value) {
  const auto append_word = [&out](std::uint64_t word) {
    out.append(reinterpret_cast<const char*>(&word), sizeof word);
  };
  out += static_cast<char>(value.kind());
  if (value.kind() == data::Kind::text) {
    append_word(value.as_text().size());
    out += value.as_text();
    pack_cell(out, data::is_typed_text(value) ? data::for_calculation(value) : data::Value());
  } else if (value.kind() == data::Kind::array) {
    append_word(value.as_array().size());
    for (const data::Value& element : value.as_array()) pack_cell(out, element);
  } else if (value.kind() == data::Kind::map) {
    append_word(value.as_map().size());
    for (const auto& [key, member] : value.as_map().entries()) {
      pack_cell(out, data::Value::text(key));
      pack_cell(out, member);
    }
  } else if (!value.is_absent()) {
    append_word(value.bits());
  }
}

data::Value unpack_cell(std::string_view& bytes) {
  const auto take = [&bytes](std::size_t size) { return std::exchange(bytes, bytes.substr(size)).substr(0, size); };
  const auto kind = static_cast<data::Kind>(take(1)[0]);
  const std::uint64_t word = kind <= data::Kind::null ? 0 : load_element<std::uint64_t>(&take(8).front());
  switch (kind) {
    case data::Kind::missing: return {};
    case data::Kind::null: return data::Value::null();
    case data::Kind::boolean: return data::Value::boolean(word != 0);
    case data::Kind::integer: return data::Value::integer(static_cast<std::int64_t>(word));
    case data::Kind::real: return data::Value::real(std::bit_cast<double>(word));
    case data::Kind::timestamp: return data::Value::timestamp({static_cast<std::int64_t>(word)});
    case data::Kind::duration: return data::Value::duration(word);
    case data::Kind::text: {
      const std::string_view text = take(word);
      data::Value typed = unpack_cell(bytes);
      return typed.is_missing() ? data::Value::text(text) : data::typed_text(text, std::move(typed));
    }
    case data::Kind::array: {
      data::Array elements(word);
      for (data::Value& element : elements) element = unpack_cell(bytes);
      return data::Value::array(std::move(elements));
    }
    case data::Kind::map: break;
  }
  data::Map members;
  for (std::size_t i = 0; i < word; ++i) {
    const data::Value key = unpack_cell(bytes);
    members.set(key.as_text(), unpack_cell(bytes));
  }
  return data::Value::map(std::move(members));
}

}  // namespace varpulis::codec
