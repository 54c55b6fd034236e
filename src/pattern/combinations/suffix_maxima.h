#pragma once
#include <algorithm>
#include <cstdint>
#include <limits>
#include <vector>

#include "data/buffer.h"
#include "pattern/combinations/candidate_log.h"

namespace varpulis::pattern {

/// The greatest of one number of candidates from each of them on, up to a limit: whether something behind it can be greater than another number, and where.
/// The log knows the greatest of every block of candidates, so only those blocks are gone through that the caller asks
/// about.
class SuffixMaxima {
 public:
  /// The log stays as it is until the next call. O(blocks).
  void begin(const CandidateLog& log, std::size_t width, std::size_t number, std::size_t limit) {
    log_ = &log;
    width_ = width;
    number_ = number;
    first_ = log.begin();
    offset_ = log.offset_in_blocks();
    limit_ = std::max(limit, first_);
    maxima_.resize(limit_ - first_);
    double greatest = -std::numeric_limits<double>::infinity();
    const std::size_t blocks = log.block_of(limit_) + 1;
    constexpr std::size_t few = 2 * CandidateLog::block_size;
    if (limit_ - first_ <= few) {
      const double* const numbers = log.numbers(0, width) + number;
      for (std::size_t at = limit_; at-- > first_;) maxima_[at - first_] = greatest = std::max(greatest, numbers[at * width]);
      is_known_.assign(blocks, 1);
      return;
    }
    is_known_.assign(blocks, 0);
    behind_.resize(blocks);
    for (std::size_t block = blocks; block-- > 0;) {
      behind_[block] = greatest;
      // Some of the last one may stand behind the limit.
      greatest = block + 1 == blocks ? find(block) : std::max(greatest, log.greatest(block, width, number));
    }
  }
  /// From a candidate before the limit on.
  [[nodiscard]] double from(std::size_t at) {
    const std::size_t block = (at + offset_) / CandidateLog::block_size;
    if (is_known_[block] == 0) [[unlikely]] find(block);
    return maxima_[at - first_];
  }
  /// The first of the candidates [at, end), all before the limit, that is greater than a number; `end` if none is. O(its distance / 64).
  [[nodiscard]] std::size_t next_above(std::size_t at, std::size_t end, double number) const {
    constexpr std::size_t near = 8;
    const double* const numbers = log_->numbers(0, width_) + number_;
    for (const std::size_t near_end = std::min(end, at + near); at < near_end; ++at) {
      if (numbers[at * width_] > number) return at;
    }
    return at == end ? end : far_above(at, end, number);
  }

 private:
  [[gnu::noinline]] std::size_t far_above(std::size_t at, std::size_t end, double number) const {
    const double* const numbers = log_->numbers(0, width_) + number_;
    for (std::size_t block = log_->block_of(at); at < end; ++block) {
      const std::size_t block_end = std::min(end, log_->begin_of_block(block + 1));
      if (log_->greatest(block, width_, number_) > number) {
        for (; at < block_end; ++at) {
          if (numbers[at * width_] > number) return at;
        }
      }
      at = block_end;
    }
    return end;
  }
  [[gnu::noinline]] double find(std::size_t block) {
    const double* const numbers = log_->numbers(0, width_) + number_;
    double greatest = behind_[block];
    const std::size_t begin = std::max(first_, log_->begin_of_block(block));
    for (std::size_t at = std::min(limit_, log_->begin_of_block(block + 1)); at-- > begin;) {
      maxima_[at - first_] = greatest = std::max(greatest, numbers[at * width_]);
    }
    is_known_[block] = 1;
    return greatest;
  }

  const CandidateLog* log_ = nullptr;
  std::size_t width_ = 0, number_ = 0, first_ = 0, limit_ = 0;
  std::size_t offset_ = 0;              // of the log's candidate 0 in the first block
  std::vector<std::uint8_t> is_known_;  // by block
  std::vector<double> behind_;          // by block: the greatest number behind it
  data::Buffer<double> maxima_;         // by candidate from the first one on, of blocks that are known
};

}  // namespace varpulis::pattern
