#pragma once
// Encodes a struct in Thrift's compact protocol.
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/assert.h"

namespace varpulis::formats::parquet_output {

inline void append_varint(std::string& out, std::uint64_t number) {
  for (; number >= 0x80; number >>= 7U) out += static_cast<char>(number | 0x80U);
  out += static_cast<char>(number);
}

/// Fields are added by ascending id, at most 15 apart. Parquet's metadata needs no negative numbers.
class ThriftStruct {
 public:
  ThriftStruct& set_true(unsigned id) { return field(id, true_type); }
  ThriftStruct& i32(unsigned id, std::uint64_t value) { return field(id, i32_type).put(value); }
  ThriftStruct& i64(unsigned id, std::uint64_t value) { return field(id, i64_type).put(value); }
  ThriftStruct& binary(unsigned id, std::string_view value) { return field(id, binary_type).put(value); }
  ThriftStruct& nested(unsigned id, const ThriftStruct& value) { return field(id, struct_type).put(value); }
  /// An empty struct, which selects a member of a union.
  ThriftStruct& tag(unsigned id) { return nested(id, ThriftStruct()); }
  ThriftStruct& list(unsigned id, const std::vector<unsigned>& all) { return put_list(id, i32_type, all); }
  ThriftStruct& list(unsigned id, const std::vector<std::string>& all) { return put_list(id, binary_type, all); }
  ThriftStruct& list(unsigned id, const std::vector<ThriftStruct>& all) { return put_list(id, struct_type, all); }

  [[nodiscard]] std::string bytes() const { return bytes_ + '\0'; }

 private:
  enum Type : unsigned { true_type = 1, i32_type = 5, i64_type = 6, binary_type = 8, list_type = 9, struct_type = 12 };
  static constexpr unsigned nibble_max = 15;

  ThriftStruct& field(unsigned id, Type type) {
    VARPULIS_ASSERT(id > last_id_ && id - last_id_ <= nibble_max);
    bytes_ += static_cast<char>(((id - last_id_) << 4U) | type);
    last_id_ = id;
    return *this;
  }
  ThriftStruct& put(std::uint64_t number) {
    append_varint(bytes_, number << 1U);  // zigzag
    return *this;
  }
  ThriftStruct& put(std::string_view text) {
    append_varint(bytes_, text.size());
    bytes_ += text;
    return *this;
  }
  ThriftStruct& put(const ThriftStruct& value) {
    bytes_ += value.bytes();
    return *this;
  }
  template <typename Element>
  ThriftStruct& put_list(unsigned id, Type type, const std::vector<Element>& all) {
    field(id, list_type);
    const bool is_short = all.size() < nibble_max;
    bytes_ += static_cast<char>(((is_short ? all.size() : nibble_max) << 4U) | type);
    if (!is_short) append_varint(bytes_, all.size());
    for (const Element& each : all) put(each);
    return *this;
  }

  std::string bytes_;
  unsigned last_id_ = 0;
};

}  // namespace varpulis::formats::parquet_output
