#pragma once
// Parsed Avro schemas (Apache Avro specification 1.12).
#include <deque>
#include <map>

#include "formats/shared/schema/language.h"

namespace varpulis::avro {

enum class Kind : std::uint8_t {
  null,
  boolean,
  int32,
  int64,
  float32,
  float64,
  bytes,
  string,
  fixed,
  enumeration,
  array,
  map,
  record,
  choice,    // a union
  constant,  // the default of a field that only the reader's schema has
};

/// `promoted` is an integer that the reader's schema declares as a float, or bytes that it declares as a string.
/// A record that is a `decimal` has its scale in each value.
enum class Logical : std::uint8_t { none, timestamp, local_timestamp, date, time, decimal, uuid, duration, promoted };

struct Type final : schema::RecordType {
  [[nodiscard]] std::span<const std::string> names() const override { return labels; }
  /// Requires a record.
  void decode(schema::Cursor& from, std::span<schema::Cell> cells) const override;
  void add_field(std::string_view label, Type* type, data::Value declaration);

  Kind kind = Kind::null;
  Logical logical = Logical::none;
  bool is_unsized = false;                // bytes without a length, which extend to the end of the message
  std::vector<Type*> children;            // fields, branches, or the one item type; owned by Types
  std::vector<std::string> labels;        // field names or symbols
  std::vector<data::Value> declarations;  // of fields, with their defaults and aliases
  std::vector<std::string> aliases;       // of a named type
  std::size_t cost = 0;                   // of a record or constant, for Cursor::charge()
  std::int64_t unit_ns = 1;
  std::size_t size = 0, scale = 0, precision = 0;
  std::string name;   // the full name, or that of the kind
  data::Value value;  // of a constant, or the default of an enum
};

/// Owns types, which may refer to each other in cycles.
class Types {
 public:
  Types() = default;
  Types(const Types&) = delete;
  Types& operator=(const Types&) = delete;

  /// The schema may refer to the named types of earlier calls. `space` is the enclosing namespace.
  [[nodiscard]] Result<Type*> parse(const data::Value& json, std::string_view space = {});
  [[nodiscard]] Type* add(Kind kind, std::string_view name);

 private:
  [[nodiscard]] Result<Type*> parse_name(std::string_view name, std::string_view space);
  [[nodiscard]] Result<Type*> parse_union(const data::Array& branches, std::string_view space);
  [[nodiscard]] Result<Type*> parse_named(Kind kind, const data::Value& json, std::string_view space);
  [[nodiscard]] Result<void> parse_fields(Type& record, const data::Value& json);

  std::deque<Type> all_;
  std::map<std::string, Type*, std::less<>> named_;
};

[[nodiscard]] Error invalid_schema(std::string_view cause);

}  // namespace varpulis::avro
