#include "formats/parquet/thrift_reader.h"

#include <algorithm>

namespace varpulis::formats::parquet {

bool ThriftReader::consume(Type first, Type last) {
  if (type_ < first || type_ > last) return false;
  type_ = Type::none;
  return true;
}

std::uint64_t ThriftReader::number() {
  if (consume(Type::i8, Type::i8)) return bytes_.fixed(1);
  return consume(Type::i16, Type::i64) ? bytes_.zigzag() : 0;
}

std::string_view ThriftReader::text() {
  return consume(Type::binary, Type::binary) ? bytes_.take(bytes_.varint()) : "";
}

void ThriftReader::visit_value(Type type, const std::function<void()>& visit) {
  constexpr int thrift_depth_max = 32;
  if (type == Type::none || type > Type::structure || depth_ == thrift_depth_max) return fail();
  ++depth_;
  type_ = type;
  if (visit) visit();
  skip();
  --depth_;
}

void ThriftReader::visit_element(std::uint32_t type, const std::function<void()>& visit) {
  visit_value(std::max(static_cast<Type>(type), Type::i8), visit);  // a bool in a container takes a byte
}

void ThriftReader::fields(const std::function<void(std::uint64_t)>& visit) {
  if (!consume(Type::structure, Type::structure)) return;
  std::uint64_t id = 0;
  while (const std::uint32_t header = bytes_.fixed(1)) {
    id = header < 16 ? bytes_.zigzag() : id + header / 16;
    visit_value(static_cast<Type>(header % 16), [&] { visit(id); });
  }
}

void ThriftReader::elements(const std::function<void()>& visit) {
  if (!consume(Type::list, Type::set)) return;
  const std::uint32_t header = bytes_.fixed(1);
  for (std::uint64_t left = header / 16 == 15 ? bytes_.varint() : header / 16; left > 0 && bytes_.ok(); --left)
    visit_element(header % 16, visit);
}

void ThriftReader::skip() {
  if (consume(Type::none, Type::no)) return;
  number();
  text();
  elements({});
  fields([](std::uint64_t) {});
  if (consume(Type::real, Type::real)) bytes_.take(sizeof(double));
  if (!consume(Type::map, Type::map)) return;
  std::uint64_t left = bytes_.varint();
  for (const std::uint32_t types = left > 0 ? bytes_.fixed(1) : 0; left > 0 && bytes_.ok(); --left) {
    visit_element(types / 16, {});
    visit_element(types % 16, {});
  }
}

}  // namespace varpulis::formats::parquet
