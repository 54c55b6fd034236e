#pragma once
// Where lines and what is in them end, found for many lines at once.
#include <cstdint>
#include <string_view>
#include <vector>

namespace varpulis::codec {

/// Writes the place of each line feed, and of each quote that a colon follows, to `marks`, and returns how many there are. Reads up to 64 bytes
/// behind the text; `marks` has room for line_marks_max(text.size()).
std::size_t find_json_marks(std::string_view text, std::uint32_t* marks);
constexpr std::size_t line_marks_max(std::size_t bytes) { return bytes + 8; }

/// Writes where the first whole lines of the text begin, and behind them where the last one ends, to `starts`, and
/// returns how many they are, at most `lines_max`. Reads as far as the others; `starts` has room for
/// line_starts_max(lines_max).
std::size_t find_line_starts(std::string_view text, std::size_t lines_max, std::uint32_t* starts);
constexpr std::size_t line_starts_max(std::size_t lines) { return lines + 66; }

/// The marks of the lines ahead. They stay while the text moves, as they are kept by its place in the input.
class LineMarks {
 public:
  static constexpr std::size_t bytes_max = 8192;

  /// The marks from `text` on, which is at `offset` of the input, counted from base(): at least `wanted`, or null where the next bytes_max bytes have
  /// fewer.
  [[nodiscard]] const std::uint32_t* from(std::uint64_t offset, std::string_view text, std::size_t wanted) {
    if (offset - begin_ < size_) [[likely]] {
      const std::size_t place = offset - begin_;
      while (next_ < count_ && marks_[next_] < place) ++next_;
      while (next_ > 0 && marks_[next_ - 1] >= place) --next_;  // a record was put back
      base_ = text.data() - place;
      if (count_ - next_ >= wanted) [[likely]]
        return marks_.data() + next_;
    }
    return look_at(offset, text, wanted);
  }
  [[nodiscard]] const char* base() const { return base_; }
  /// Behind the marks that from() has returned.
  [[nodiscard]] const std::uint32_t* end() const { return marks_.data() + count_; }
  /// So many of them are done with.
  void pass(std::size_t count) { next_ += count; }

 private:
  const std::uint32_t* look_at(std::uint64_t offset, std::string_view text, std::size_t wanted);

  std::uint64_t begin_ = 0;  // of what was looked at, in the input
  std::size_t size_ = 0;
  std::size_t count_ = 0, next_ = 0;  // in marks_
  const char* base_ = nullptr;        // where the text at begin_ is, or would be
  std::vector<std::uint32_t> marks_;  // as large as the texts that came: thousands of small inputs have one each
};

}  // namespace varpulis::codec
