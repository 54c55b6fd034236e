#pragma once
#include <algorithm>
#include <array>
#include <cstdint>
#include <cstring>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace varpulis::codec {

/// A bounded cache of member names. It may forget a name, but never reports one that
/// was not added. Names contain no zero byte, and `name_bytes_max` bytes must be readable from their start.
class NameCache {
 public:
  static constexpr std::size_t name_bytes_max = 32;

  [[nodiscard, gnu::always_inline]] bool contains(std::string_view name) const {
    if (name.size() > name_bytes_max) [[unlikely]]
      return long_names_.contains(name);
    if (count_ == 0) return false;
    // Constant zeros halve the work for most names.
    if (name.size() <= name_bytes_max / 2) return holds({word_of(name, 0), word_of(name, 1), 0, 0});
    return holds(key_of(name));
  }
  void add(std::string_view name) {
    if (name.empty() || name.size() > long_name_bytes_max) return;
    if ((count_ + long_names_.size()) * 4 >= slots_max) clear();
    if (name.size() > name_bytes_max) {
      long_names_.emplace(name);
      return;
    }
    if (count_ * 4 >= slots_.size()) grow();
    const Key key = key_of(name);
    slots_[slot_of(key)] = key;
    ++count_;
  }
  void clear() {
    if (count_ > 0) std::ranges::fill(slots_, Key{});
    count_ = 0;
    long_names_.clear();
  }

 private:
  using Key = std::array<std::uint64_t, 4>;  // the name, padded with zeros
  static constexpr std::size_t slots_min = 64, slots_max = 4096, long_name_bytes_max = 256;

  void grow() {
    for (const Key& key : std::exchange(slots_, std::vector<Key>(std::max(slots_.size() * 2, slots_min)))) {
      if (key[0] != 0) slots_[slot_of(key)] = key;
    }
  }

  static std::uint64_t word_of(std::string_view name, std::size_t word) {
    static constexpr std::array<std::int64_t, 8> ones_then_zeros = {-1, -1, -1, -1, 0, 0, 0, 0};
    std::uint64_t bytes = 0, mask = 0;
    std::memcpy(&bytes, name.data() + 8 * word, sizeof bytes);
    std::memcpy(&mask, reinterpret_cast<const char*>(ones_then_zeros.data() + 4 + word) - name.size(), sizeof mask);
    return bytes & mask;
  }
  static Key key_of(std::string_view name) {
    return {word_of(name, 0), word_of(name, 1), word_of(name, 2), word_of(name, 3)};
  }
  [[nodiscard, gnu::always_inline]] bool holds(const Key& key) const { return slots_[slot_of(key)][0] != 0; }
  /// The slot of the key, or the free one where it belongs.
  [[nodiscard, gnu::always_inline]] std::size_t slot_of(const Key& key) const {
    const std::uint64_t sum = key[0] + 3 * key[1] + 5 * key[2] + 9 * key[3];
    for (std::size_t slot = ((sum ^ sum >> 32U) * 0x9E3779B97F4A7C15U) >> 52U;; ++slot) {
      slot &= slots_.size() - 1;
      const Key& held = slots_[slot];
      const std::uint64_t difference =
          (held[0] ^ key[0]) | (held[1] ^ key[1]) | (held[2] ^ key[2]) | (held[3] ^ key[3]);
      if (difference == 0 || held[0] == 0) return slot;
    }
  }

  std::vector<Key> slots_;
  std::size_t count_ = 0;  // in slots_
  std::set<std::string, std::less<>> long_names_;
};

}  // namespace varpulis::codec
