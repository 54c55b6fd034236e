#pragma once
// The Thrift compact protocol: https://github.com/apache/thrift/blob/master/doc/specs/thrift-compact-protocol.md.
#include <functional>

#include "formats/parquet/byte_cursor.h"

namespace varpulis::formats::parquet {

/// Each accessor consumes the current value. A value that is not consumed, or has another type, is skipped.
class ThriftReader {
 public:
  /// The current value is a struct at the front of `bytes`, which outlives the reader.
  explicit ThriftReader(ByteCursor& bytes) : bytes_(bytes) {}

  void fields(const std::function<void(std::uint64_t id)>& visit);
  void elements(const std::function<void()>& visit);
  std::uint64_t number();
  std::string_view text();
  [[nodiscard]] bool flag() const { return type_ == Type::yes; }
  void fail() { bytes_.fail(); }

 private:
  enum class Type : std::uint8_t { none, yes, no, i8, i16, i32, i64, real, binary, list, set, map, structure };
  bool consume(Type first, Type last);
  void visit_value(Type type, const std::function<void()>& visit);
  void visit_element(std::uint32_t type, const std::function<void()>& visit);
  void skip();

  ByteCursor& bytes_;
  Type type_ = Type::structure;
  int depth_ = 0;
};

}  // namespace varpulis::formats::parquet
