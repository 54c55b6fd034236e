#pragma once
#include <algorithm>
#include <string>
#include <string_view>

#include "journal/disk.h"

namespace varpulis::tenancy {

/// The lines of a file from the last to the first, of which no more is read than needed.
class LinesBackwards {
 public:
  /// Begins with the line that ends at `end`, a place behind the end of a line. `file` outlives it.
  LinesBackwards(journal::File& file, std::uint64_t end) : file_(file), begin_(end), place_(end) {}

  /// Everything from here on was given; 0: that was all.
  [[nodiscard]] std::uint64_t place() const { return place_; }

  /// The line before place(), without its end. Valid until the next call.
  [[nodiscard]] Result<std::string_view> next() {
    // The part before `place_` that is in memory, without the end of the line that it ends with.
    std::size_t size = static_cast<std::size_t>(place_ - begin_);
    for (;;) {
      const std::string_view known = std::string_view(text_).substr(0, size);
      const std::string_view without_end = known.substr(0, known.empty() ? 0 : known.size() - 1);
      const std::size_t before = without_end.rfind('\n');
      if (before != std::string_view::npos || begin_ == 0) {
        const std::size_t first = before == std::string_view::npos ? 0 : before + 1;
        place_ = begin_ + first;
        return without_end.substr(first);
      }
      VARPULIS_TRY(const std::size_t more, read_more(size));
      size += more;
    }
  }

 private:
  /// Puts what is before in front of the first `size` bytes of the text; how much that was.
  Result<std::size_t> read_more(std::size_t size) {
    constexpr std::size_t block_bytes = 64 * 1024;
    // Ever larger blocks, so that a long line is not moved too often.
    const auto more = static_cast<std::size_t>(std::min<std::uint64_t>(begin_, std::max(block_bytes, size)));
    std::string text(more, '\0');
    VARPULIS_TRY(const std::size_t got, file_.read(begin_ - more, text));
    if (got != more)
      return Error(ErrorCode::invalid_data, "an audit log file was truncated while being read. Hint: retry");
    text.append(text_, 0, size);
    text_ = std::move(text);
    begin_ -= more;
    return more;
  }

  journal::File& file_;
  std::string text_;     // of the file, from begin_ on
  std::uint64_t begin_;
  std::uint64_t place_;
};

}  // namespace varpulis::tenancy
