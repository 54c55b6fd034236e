#pragma once
// Lines of container logs (CRI), as containerd and CRI-O write them: `TIME stdout|stderr F|P TEXT`.
#include <cstddef>
#include <optional>
#include <string_view>

namespace varpulis::codec {

/// The views point into the line.
struct CriLine {
  static constexpr std::size_t streams = 2;

  std::size_t stream = 0;   // 0: stdout, 1: stderr
  bool is_partial = false;  // the next line of the stream continues the text
  std::string_view prefix;  // up to and including the tag
  std::string_view text;
};

/// None: the line has another format. Trailing blanks of a partial line belong to its text.
[[nodiscard]] std::optional<CriLine> cri_line(std::string_view line);

}  // namespace varpulis::codec
