#pragma once
// Access to FlatBuffers by field number, in place of generated code. Each access is verified.
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace varpulis::formats::arrow {

/// An absent or invalid table gives the default for every field. Tables share the buffer, and own it together.
class FlatTable {
 public:
  [[nodiscard]] static FlatTable root(std::string_view bytes);

  /// Whether all accesses to the buffer were valid so far.
  [[nodiscard]] bool ok() const;
  [[nodiscard]] bool exists() const { return table_ != nullptr; }
  /// A signed scalar of `width` bytes.
  [[nodiscard]] std::int64_t number(int field, std::size_t width, std::int64_t otherwise = 0) const;
  /// The bytes of a string, or of a vector of scalars or structs with `width` bytes each.
  [[nodiscard]] std::string_view bytes(int field, std::size_t width = 1) const;
  [[nodiscard]] FlatTable table(int field) const;
  [[nodiscard]] std::vector<FlatTable> tables(int field) const;

 private:
  struct Buffer;
  [[nodiscard]] const std::uint8_t* address(int field) const;
  [[nodiscard]] const std::uint8_t* follow(const std::uint8_t* offset) const;
  [[nodiscard]] FlatTable table_at(const std::uint8_t* offset) const;

  std::shared_ptr<Buffer> buffer_;
  const std::uint8_t* table_ = nullptr;
};

}  // namespace varpulis::formats::arrow
