#pragma once
// The roots of matches that waited for so long that they were given up, at one bit each.
#include <bitset>
#include <cstdint>
#include <deque>
#include <map>

namespace varpulis::hosting {

class ForgottenRoots {
 public:
  static constexpr std::size_t block_roots = 4096, blocks_max = 2048;  // 1 MB, for about 8 million matches

  void add(std::uint64_t root) {
    const auto [block, is_new] = blocks_.try_emplace(root / block_roots);
    block->second.set(root % block_roots);
    if (is_new) order_.push_back(block->first);
    for (; order_.size() > blocks_max; order_.pop_front()) blocks_.erase(order_.front());
  }
  /// Whether it was among them; it is not any more.
  bool take(std::uint64_t root) {
    const auto block = blocks_.find(root / block_roots);
    if (block == blocks_.end() || !block->second.test(root % block_roots)) return false;
    block->second.reset(root % block_roots);
    return true;
  }

 private:
  std::map<std::uint64_t, std::bitset<block_roots>> blocks_;
  std::deque<std::uint64_t> order_;  // of their making
};

}  // namespace varpulis::hosting
