#pragma once
// What waits to be written to a connection.
#include <algorithm>
#include <cstddef>
#include <list>
#include <string>
#include <string_view>

namespace varpulis::net {

/// Goes out in pieces, so that it is known how far the other side has come.
class Outgoing {
 public:
  void add(std::string_view bytes) {
    if (waiting_.empty() || waiting_.back().size() >= piece_bytes_max) waiting_.emplace_back();
    waiting_.back() += bytes;
    waiting_bytes_ += bytes.size();
  }
  void add(const char* bytes) { add(std::string_view(bytes)); }
  /// What is long is not copied.
  void add(std::string&& bytes) {
    if (bytes.size() < piece_bytes_max) return add(std::string_view(bytes));
    waiting_bytes_ += bytes.size();
    waiting_.push_back(std::move(bytes));
  }
  /// Appends the next piece to `out`. The one before has been taken.
  void give(std::string& out) {
    given_ = std::min(waiting_bytes_, piece_bytes_max);
    waiting_bytes_ -= given_;
    for (std::size_t left = given_; left > 0;) {
      std::string& first = waiting_.front();
      const std::size_t size = std::min(first.size() - begin_, left);
      out.append(first, begin_, size);
      left -= size;
      begin_ += size;
      if (begin_ < first.size()) break;
      begin_ = 0;
      // The memory of a short one serves the next answer.
      if (waiting_.size() == 1 && first.capacity() <= piece_bytes_max) first.clear();
      else waiting_.pop_front();
    }
  }
  /// Bytes that were added and not taken yet.
  [[nodiscard]] std::size_t size() const { return waiting_bytes_ + given_; }

 private:
  static constexpr std::size_t piece_bytes_max = std::size_t{64} * 1024;

  std::list<std::string> waiting_;
  std::size_t begin_ = 0;          // of what was not given yet, in the first one
  std::size_t waiting_bytes_ = 0;  // that were not given yet
  std::size_t given_ = 0;          // last, and not taken yet
};

}  // namespace varpulis::net
