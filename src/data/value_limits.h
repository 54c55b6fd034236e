#pragma once
// The limits on the values that expressions compute. Without them, a few doublings would exhaust the memory.
#include <optional>

#include "data/text.h"
#include "data/value_size.h"

namespace varpulis::data {

inline constexpr std::size_t computed_text_bytes_max = 16U << 20U;
/// Of an array or a map, as ValueSize counts. The longest range fits, and a checkpoint restores no deeper value.
inline constexpr std::uint64_t computed_bytes_max = 256U << 20U, computed_depth_max = 256;

enum class ValueLimit : std::uint8_t { text_bytes, bytes, depth, range_elements };

/// Returns no value. A builtin has no other result, so the reason is recorded for the calling thread.
[[nodiscard, gnu::cold]] Value exceeding(ValueLimit limit);
[[nodiscard, gnu::cold]] Value exceeding(ValueSize size);
/// Returns and clears the recorded reason. Clear it before the call that is to be explained.
std::optional<ValueLimit> take_exceeded_limit();

[[nodiscard]] inline bool is_within_limits(ValueSize size) {
  return size.bytes <= computed_bytes_max && size.depth <= computed_depth_max;
}
/// For an array or a map that was cheap to allocate, because it shares its elements.
[[nodiscard]] inline Value if_within_limits(Value container) {
  const ValueSize size = size_of(container);
  return is_within_limits(size) ? std::move(container) : exceeding(size);
}

/// Builds a computed array.
class LimitedArray {
 public:
  /// False: the limit is exceeded, and finish() will return no value.
  bool add(Value element) {
    const ValueSize size = size_of(element);
    return add(std::move(element), size);
  }
  bool add_text(std::string_view text) { return add(Value::text(text), ValueSize::of_text(text.size())); }
  [[nodiscard]] Value finish() {
    return is_within_limits(size_) ? array_of_size(std::move(elements_), size_) : exceeding(size_);
  }

 private:
  bool add(Value&& element, ValueSize size) {
    size_.add_element(size);
    if (!is_within_limits(size_)) return false;
    elements_.push_back(std::move(element));
    return true;
  }

  Array elements_;
  ValueSize size_ = ValueSize::of_empty_container();
};

/// Builds a computed string.
class LimitedText {
 public:
  using Write = void (*)(std::string& out, const Value& value);

  /// False: the limit is exceeded, and finish() will return no value.
  bool append(std::string_view text) {
    is_exceeded_ = is_exceeded_ || text_.size() + text.size() > computed_text_bytes_max;
    if (!is_exceeded_) text_ += text;
    return !is_exceeded_;
  }
  bool append_display(const Value& value) {
    return value.kind() == Kind::text ? append(value.as_text()) : append_written(value, &data::append_display);
  }
  /// `write` must use at least two bytes of punctuation for each element of an array or a map.
  bool append_written(const Value& value, Write write) {
    is_exceeded_ = is_exceeded_ || (value.kind() >= Kind::array && cannot_fit(value, write));
    if (is_exceeded_) return false;
    write(text_, value);
    is_exceeded_ = text_.size() > computed_text_bytes_max;
    return !is_exceeded_;
  }
  [[nodiscard]] Value finish() const { return is_exceeded_ ? exceeding(ValueLimit::text_bytes) : Value::text(text_); }

 private:
  [[nodiscard]] bool cannot_fit(const Value& container, Write write) const;

  std::string text_;
  bool is_exceeded_ = false;
};

}  // namespace varpulis::data
