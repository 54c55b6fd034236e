#include "formats/cri/cri_line.h"

#include "formats/shared/log/log_format.h"

namespace varpulis::codec {

std::optional<CriLine> cri_line(std::string_view line) {
  static constexpr std::size_t time_bytes_min = 20, stream_bytes = 8;
  const std::size_t time_end = line.find(' ');
  if (time_end == std::string_view::npos || time_end < time_bytes_min || line[10] != 'T') return std::nullopt;
  const std::string_view stream = line.substr(time_end, stream_bytes);
  if ((stream != " stdout " && stream != " stderr ") || time_in_front_of(line).size() != time_end) return std::nullopt;
  const std::size_t tag = time_end + stream_bytes;
  if (tag == line.size() || (line[tag] != 'F' && line[tag] != 'P') || (tag + 1 < line.size() && line[tag + 1] != ' '))
    return std::nullopt;
  return CriLine{.stream = stream == " stderr " ? 1U : 0U,
                 .is_partial = line[tag] == 'P',
                 .prefix = line.substr(0, tag + 1),
                 .text = line.substr(std::min(tag + 2, line.size()))};
}

}  // namespace varpulis::codec
