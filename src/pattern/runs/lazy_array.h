#pragma once
#include <utility>

#include "data/large_memory.h"
#include "data/resident_bytes.h"

namespace varpulis::pattern {

/// An unbounded array whose entries start with a default value. It is allocated only up to the last entry written, so
/// a feature that a pattern does not use costs no memory per run.
template <typename T>
class LazyArray {
 public:
  LazyArray() : initial_() {}
  explicit LazyArray(T initial) : initial_(std::move(initial)) {}

  [[nodiscard]] const T& operator[](std::size_t index) const { return index < size_ ? entries_[index] : initial_; }
  /// May invalidate references to other entries.
  [[nodiscard]] T& edit(std::size_t index) {
    if (index >= size_) grow(index);
    return entries_[index];
  }
  void reset(std::size_t index) {
    if (index < size_) entries_[index] = initial_;
  }
  /// Does not allocate for the default value.
  void set(std::size_t index, const T& value) {
    if (index < size_ || value != initial_) edit(index) = value;
  }
  /// Takes effect when the array next grows.
  void reserve(std::size_t entries) { reserved_ = entries; }

  [[nodiscard]] std::span<const T> allocated() const { return entries_; }
  [[nodiscard]] std::uint64_t bytes() const { return data::array_bytes(entries_); }

 private:
  [[gnu::noinline]] void grow(std::size_t index) {
    constexpr std::size_t increment = 16;
    size_ = index + increment;
    if (size_ > entries_.capacity())
      entries_.reserve(size_ <= reserved_ ? reserved_ : data::grown_capacity(size_, sizeof(T)));
    entries_.resize(size_, initial_);
  }

  data::LargeVector<T> entries_;
  std::size_t size_ = 0;  // of entries_, to keep the bounds check at one instruction
  std::size_t reserved_ = 0;
  T initial_;
};

}  // namespace varpulis::pattern
