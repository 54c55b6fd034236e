#include "lsp/frames.h"

#include <algorithm>
#include <charconv>

namespace varpulis::lsp {
namespace {

constexpr std::string_view end_of_head = "\r\n\r\n", length_header = "content-length:";
constexpr std::size_t head_bytes_max = 4096;

bool begins_with(std::string_view line, std::string_view lower_case) {
  if (line.size() < lower_case.size()) return false;
  for (std::size_t i = 0; i < lower_case.size(); ++i) {
    const char c = line[i] >= 'A' && line[i] <= 'Z' ? static_cast<char>(line[i] + 32) : line[i];
    if (c != lower_case[i]) return false;
  }
  return true;
}

}  // namespace

Result<std::optional<std::string>> Frames::next() {
  const Error foreign(ErrorCode::invalid_data,
                      "invalid LSP message: expected `Content-Length: BYTES` and an empty line. Hint: this command is "
                      "not interactive; configure it as the language server of your editor");
  const std::size_t head = bytes_.find(end_of_head);
  if (head == std::string::npos && bytes_.size() > head_bytes_max) return foreign;
  if (head == std::string::npos) return std::optional<std::string>();
  std::optional<std::size_t> length;
  for (std::size_t begin = 0; begin < head;) {
    const std::size_t end = std::min(bytes_.find("\r\n", begin), head);
    std::string_view line = std::string_view(bytes_).substr(begin, end - begin);
    if (begins_with(line, length_header)) {
      line.remove_prefix(std::min(line.find_first_not_of(' ', length_header.size()), line.size()));
      std::size_t number = 0;
      if (std::from_chars(line.data(), line.data() + line.size(), number).ec == std::errc()) length = number;
    }
    begin = end + 2;
  }
  if (!length || *length > bytes_max) return foreign;
  const std::size_t begin = head + end_of_head.size();
  if (bytes_.size() - begin < *length) return std::optional<std::string>();
  std::string message = bytes_.substr(begin, *length);
  bytes_.erase(0, begin + *length);
  return std::optional(std::move(message));
}

}  // namespace varpulis::lsp
