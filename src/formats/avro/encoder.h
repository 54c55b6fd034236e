#pragma once
// Writes values in Avro's binary encoding.
#include "formats/avro/types.h"

namespace varpulis::avro {

void append_sized(std::string& out, std::string_view bytes);

/// Its work is limited in total, because unions backtrack and defaults can be recursive.
class Encoder {
 public:
  struct Place {
    std::string_view field = {};
    std::size_t depth = 0;
    bool is_default = false;  // defaults write bytes as code points, not in Base64
  };

  explicit Encoder(std::string& out) : out_(out) {}
  /// Errors: the value does not fit the type.
  [[nodiscard]] Result<void> write(const Type& type, const data::Value& value, const Place& place);

 private:
  [[nodiscard]] bool write_scalar(const Type& type, const data::Value& value, const Place& place);
  [[nodiscard]] Result<void> write_union(const Type& type, const data::Value& value, const Place& place);
  [[nodiscard]] Result<void> write_record(const Type& type, const data::Map& fields, const Place& place);
  [[nodiscard]] Result<void> write_collection(const Type& type, const data::Value& value, Place place);

  std::string& out_;
  std::size_t steps_ = 0;
};

}  // namespace varpulis::avro
