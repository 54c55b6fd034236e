#pragma once
// Binary snapshots of operator state: a flat sequence of tagged items. The reader refuses anything that is not what the writer put,
// with an Error that names the place, so damaged or foreign snapshots never load silently.
#include <algorithm>
#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>

#include "base/result.h"
#include "data/batch.h"
#include "data/value.h"
#include "state/byte_sink.h"

namespace varpulis::state {

struct Outline;

namespace tags {
/// The first byte of an item. The values are stored.
enum Tag : std::uint8_t {
  tag_bool = 1,
  tag_signed,
  tag_unsigned,
  tag_real,
  tag_text,
  tag_section,
  tag_missing,
  tag_null,
  tag_timestamp,
  tag_duration,
  tag_array,
  tag_map,
  tag_amount,
  tag_typed_text,
};
}  // namespace tags

class SnapshotWriter {
 public:
  SnapshotWriter() = default;
  /// A writer for resharding, which also records in `outline` which items belong to which key.
  explicit SnapshotWriter(Outline& outline) : outline_(&outline) {}
  /// A writer that buffers only about one block. Call flush() after the last item.
  explicit SnapshotWriter(ByteSink& sink) : sink_(&sink) {}
  /// Null unless the state is being resharded.
  [[nodiscard]] Outline* outline() const { return outline_; }

  void put(bool value);
  void put(std::int64_t value);
  void put(std::uint64_t value);
  void put(double value);
  void put(std::string_view text);
  void put(const char* text) { put(std::string_view(text)); }
  void put(EventTime time) { put(time.ns); }
  void put(const data::Value& value);
  /// Starts a named section; the reader must open the same name.
  void section(std::string_view name);
  /// Starts a string that consists of the next `size` bytes written.
  void begin_string(std::uint64_t size);
  /// Passes the buffer to the sink, if there is one.
  void flush();

  /// Bytes written so far, including those passed to the sink.
  [[nodiscard]] std::uint64_t size() const { return flushed_ + bytes_.size(); }
  /// The bytes that have not been passed to a sink.
  [[nodiscard]] const std::string& bytes() const { return bytes_; }
  [[nodiscard]] std::string take() { return std::move(bytes_); }

 private:
  void append(std::string_view bytes);
  void put_tag(std::uint8_t tag);
  void put_word(std::uint8_t tag, std::uint64_t word);

  std::string bytes_;
  Outline* outline_ = nullptr;
  ByteSink* sink_ = nullptr;
  std::uint64_t flushed_ = 0;
};

/// Reads what a SnapshotWriter wrote, in the same order.
class SnapshotReader {
 public:
  /// `bytes` must outlive the reader. `version`: of the form in which they are written; 1 is that of release 0.1.
  explicit SnapshotReader(std::string_view bytes, std::uint32_t version = 1) : bytes_(bytes), version_(version) {}
  [[nodiscard]] std::uint32_t version() const { return version_; }
  [[nodiscard]] Result<void> get(bool& value);
  [[nodiscard]] Result<void> get(std::int64_t& value);
  [[nodiscard]] Result<void> get(std::uint64_t& value);
  [[nodiscard]] Result<void> get(double& value);
  [[nodiscard]] Result<void> get(std::string& text);
  /// Without a copy: `text` points into the snapshot.
  [[nodiscard]] Result<void> get(std::string_view& text);
  [[nodiscard]] Result<void> get(EventTime& time) { return get(time.ns); }
  [[nodiscard]] Result<void> get(data::Value& value);
  [[nodiscard]] Result<void> section(std::string_view name);
  [[nodiscard]] bool at_end() const { return at_ == bytes_.size(); }

  /// Like get() for each number, but inline and with one bounds check: for loops over all keys.
  template <typename... Numbers>
  [[nodiscard, gnu::always_inline]] Result<void> get_numbers(Numbers&... numbers) {
    if (bytes_.size() - at_ < sizeof...(numbers) * number_bytes) return damaged("a number");
    std::size_t at = at_;
    const bool is_valid = (take_number(bytes_.data(), at, numbers) && ...);
    at_ = at;
    if (!is_valid) return damaged("a number");
    return {};
  }
  /// Caps a stored count of records, each with at least one number, so that a corrupt count cannot exhaust memory.
  [[nodiscard]] std::size_t capped(std::uint64_t records) const {
    return std::min<std::uint64_t>(records, (bytes_.size() - at_) / number_bytes);
  }
  /// Reserves room for the records that follow, and as many again so that the next new key does not move them.
  template <typename Vector>
  void reserve(Vector& vector, std::uint64_t records) const {
    vector.reserve(2 * capped(records));
  }

 private:
  static constexpr std::size_t number_bytes = 9;
  static constexpr std::uint8_t tag_of(const std::int64_t* /*number*/) { return tags::tag_signed; }
  static constexpr std::uint8_t tag_of(const std::uint64_t* /*number*/) { return tags::tag_unsigned; }
  static constexpr std::uint8_t tag_of(const double* /*number*/) { return tags::tag_real; }
  template <typename Number>
  static bool take_number(const char* bytes, std::size_t& at, Number& number) {
    if (static_cast<std::uint8_t>(bytes[at]) != tag_of(&number)) return false;
    std::memcpy(&number, bytes + at + 1, sizeof number);
    at += number_bytes;
    return true;
  }

  [[nodiscard]] Error missing_tag(std::uint8_t tag) const;
  [[nodiscard]] Result<void> expect(std::uint8_t tag, std::size_t payload_bytes);
  [[nodiscard]] Result<void> get_value(data::Value& value, std::size_t depth);
  [[nodiscard]] Error damaged(std::string_view wanted) const;
  std::string_view bytes_;
  std::uint32_t version_;
  std::size_t at_ = 0;
};

}  // namespace varpulis::state
