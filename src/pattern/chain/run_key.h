#pragma once
#include <array>
#include <cstring>
#include <new>

#include "data/compare.h"
#include "data/key_table.h"

namespace varpulis::pattern {

/// The first value of a run, usually its partition key. Strings of 15 or 16 bytes, such as card numbers and 64-bit
/// hexadecimal ids, are packed in place: as a Value, each would cost an allocation and a cache miss per comparison.
class RunKey {
 public:
  RunKey() { ::new (bytes_.data()) data::Value(); }
  RunKey(RunKey&& other) noexcept : packed_size_(other.packed_size_) {
    if (is_packed()) bytes_ = other.bytes_;
    else ::new (bytes_.data()) data::Value(std::move(other.stored()));
  }
  RunKey& operator=(RunKey&& other) noexcept {
    if (this == &other) return *this;
    clear_key();
    packed_size_ = other.packed_size_;
    if (is_packed()) bytes_ = other.bytes_;
    else stored() = std::move(other.stored());
    return *this;
  }
  ~RunKey() {
    if (!is_packed()) stored().~Value();
  }

  // The setters require a new or cleared key, which owns no memory.
  void set_key(std::int64_t number) { ::new (bytes_.data()) data::Value(data::Value::integer(number)); }
  void set_key(std::string_view text) {
    if (!pack(text)) ::new (bytes_.data()) data::Value(data::Value::text(text));
  }
  void set_key(data::Value value) {
    if (value.kind() == data::Kind::text && value.as_amount() == nullptr && pack(value.as_text())) return;
    ::new (bytes_.data()) data::Value(std::move(value));
  }
  void set_key(const data::Column& column, std::size_t row) {
    if (has_text(column, row)) set_key(column.texts[row].view());
    else set_key(column.value(row));
  }
  void clear_key() {
    if (!is_packed()) stored().~Value();
    packed_size_ = 0;
    ::new (bytes_.data()) data::Value();
  }

  static constexpr std::size_t packed_max = sizeof(data::Value);
  [[nodiscard]] bool is_packed() const { return packed_size_ != 0; }
  /// Empty unless is_packed().
  [[nodiscard]] std::string_view packed() const { return {reinterpret_cast<const char*>(bytes_.data()), packed_size_}; }
  /// Requires that the key is not packed.
  [[nodiscard]] const data::Value& unpacked() const {
    return *std::launder(reinterpret_cast<const data::Value*>(bytes_.data()));
  }
  [[nodiscard]] data::Value key() const { return is_packed() ? data::Value::text(packed()) : unpacked(); }
  [[nodiscard]] std::uint64_t key_hash() const {
    return is_packed() ? data::hash_text(packed()) : data::hash(unpacked());
  }
  [[nodiscard]] bool has_key(const data::Column& column, std::size_t row) const {
    if (!is_packed()) return data::same_key_at(column, row, unpacked());
    return has_text(column, row) ? column.texts[row].view() == packed() : data::same_key_at(column, row, key());
  }
  [[nodiscard]] bool has_key(const RunKey& other) const {
    if (is_packed() != other.is_packed()) return data::same_key(key(), other.key());
    return is_packed() ? packed() == other.packed() : data::same_key(unpacked(), other.unpacked());
  }

 private:
  [[nodiscard]] static bool has_text(const data::Column& column, std::size_t row) {
    return column.kind == data::ColumnKind::text && !column.is_missing(row) && !column.is_null(row);
  }
  [[nodiscard]] data::Value& stored() { return *std::launder(reinterpret_cast<data::Value*>(bytes_.data())); }
  [[nodiscard]] bool pack(std::string_view text) {
    if (text.size() < packed_max - 1 || text.size() > packed_max) return false;
    std::memcpy(bytes_.data(), text.data(), packed_max - 1);
    bytes_.back() = static_cast<unsigned char>(text.back());
    packed_size_ = static_cast<std::uint8_t>(text.size());
    return true;
  }

  alignas(data::Value) std::array<unsigned char, packed_max> bytes_{};
  std::uint8_t packed_size_ = 0;  // 0: the bytes hold a Value
};

}  // namespace varpulis::pattern
