#pragma once
// The binary encoding of task messages: varints, and little-endian arrays for columns. Writer and reader have the same
// calls, so that one function template describes both directions of a message.
#include <concepts>
#include <limits>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "catalog/operator.h"
#include "data/batch.h"

namespace varpulis::runtime {

class WireWriter {
 public:
  static constexpr bool reads = false;

  template <std::unsigned_integral T>
  void item(T number) {
    varint(number);
  }
  void item(std::int64_t number);
  void item(EventTime time) { item(time.ns); }
  void item(std::string_view text);
  void item(const data::Value& value);
  void item(const std::vector<catalog::TimeStep>& steps);
  void item(const data::Rows& rows);
  /// An offset in the epoch.
  void position(std::uint32_t offset) { varint(offset); }
  /// The first position and the size of the epoch. Precedes all rows, steps and positions.
  void epoch(std::uint64_t first_position, std::uint32_t positions);
  /// Only the reader checks.
  void require(bool /*condition*/) {}

  [[nodiscard]] std::string take() { return std::move(bytes_); }

 private:
  void varint(std::uint64_t number);
  template <typename T>
  void array(const data::Buffer<T>& elements, std::size_t count);
  void bitmap(const data::Bitmap& bits, std::size_t count);
  void names(const std::vector<std::string>& all);
  void column(const data::Column& values, std::size_t count);

  std::string bytes_;
};

/// Schemas and type names of earlier messages. Operators and sinks recognize them by address.
struct WireNames {
  static constexpr std::size_t entries_max = 4096;
  std::map<std::string, data::SchemaPtr, std::less<>> schemas;  // by their encoding
  std::map<std::string, std::shared_ptr<const std::string>, std::less<>> types;
};

/// After the first error, every call yields an empty value.
class WireReader {
 public:
  static constexpr bool reads = true;
  static constexpr std::uint32_t positions_max = 1U << 26U;

  /// Both outlive the reader. Nothing that it yields refers to `bytes`.
  WireReader(std::string_view bytes, WireNames& known) : rest_(bytes), known_(known) {}

  template <std::unsigned_integral T>
  void item(T& number) {
    const std::uint64_t wide = varint();
    require(wide <= std::numeric_limits<T>::max());
    number = static_cast<T>(is_valid_ ? wide : 0);
  }
  void item(std::int64_t& number);
  void item(EventTime& time) { item(time.ns); }
  void item(std::string& text) { text = take(varint()); }
  void item(data::Value& value);
  void item(std::vector<catalog::TimeStep>& steps);
  void item(data::Rows& rows);
  void position(std::uint32_t& offset);
  void epoch(std::uint64_t& first_position, std::uint32_t& positions);
  void require(bool condition) {
    if (condition) return;
    is_valid_ = false;
    rest_ = {};
  }

  /// The number of elements that follow, each of at least one byte.
  [[nodiscard]] std::size_t count();
  [[nodiscard]] bool is_valid() const { return is_valid_; }
  [[nodiscard]] bool is_complete() const { return is_valid_ && rest_.empty(); }

 private:
  [[nodiscard]] std::uint64_t varint();
  [[nodiscard]] std::string_view take(std::uint64_t size);
  template <typename T>
  void array(data::Buffer<T>& elements, std::size_t size);
  void bitmap(data::Bitmap& bits, std::size_t size);
  [[nodiscard]] data::SchemaPtr names();
  [[nodiscard]] std::shared_ptr<const std::string> type_name();
  void texts(data::Column& values);
  [[nodiscard]] data::ColumnPtr column(std::size_t size);
  [[nodiscard]] data::KeysPtr keys(std::size_t size);
  [[nodiscard]] data::BatchPtr batch(std::size_t size);

  std::string_view rest_;
  WireNames& known_;
  std::uint64_t first_position_ = 0;
  std::uint32_t positions_ = 0;
  bool is_valid_ = true;
};

}  // namespace varpulis::runtime
