#include "connect/file_position.h"

#include <charconv>

#include <fmt/format.h>

namespace varpulis::connect {
namespace {

constexpr std::string_view plain_prefix = "1 ";
constexpr std::string_view rotated_prefix = "2 ";
constexpr std::string_view shared_suffix = " shared";

std::optional<FilePosition> read_plain_position(std::string_view text) {
  if (!text.starts_with(plain_prefix)) return std::nullopt;
  text.remove_prefix(plain_prefix.size());
  FilePosition position{.is_shared = text.ends_with(shared_suffix)};
  if (position.is_shared) text.remove_suffix(shared_suffix.size());
  const char* const begin = text.data();
  const char* const end = begin + text.size();
  const std::from_chars_result length = std::from_chars(begin, end, position.length);
  if (length.ec != std::errc() || length.ptr == end || *length.ptr != ' ') return std::nullopt;
  const std::from_chars_result hash = std::from_chars(length.ptr + 1, end, position.hash, 16);
  if (hash.ec != std::errc() || hash.ptr != end) return std::nullopt;
  return position;
}

}  // namespace

std::string FilePosition::text() const {
  std::string plain = fmt::format("{}{} {:016x}{}", plain_prefix, length, hash, is_shared ? shared_suffix : "");
  if (!is_rotated) return plain;
  return fmt::format("{}{} {} {}", rotated_prefix, day == no_day ? "-" : day_text(day), newest ? newest->text() : "-",
                     plain);
}

std::optional<FilePosition> FilePosition::read(std::string_view text) {
  if (!text.starts_with(rotated_prefix)) return read_plain_position(text);
  text.remove_prefix(rotated_prefix.size());
  const std::size_t day_end = text.find(' '), newest_end = text.find(' ', day_end + 1);
  if (day_end == std::string_view::npos || newest_end == std::string_view::npos) return std::nullopt;
  std::optional<FilePosition> position = read_plain_position(text.substr(newest_end + 1));
  if (!position) return std::nullopt;
  const std::string_view day = text.substr(0, day_end);
  const std::string_view newest_text = text.substr(day_end + 1, newest_end - day_end - 1);
  position->is_rotated = true;
  position->day = read_day(day);
  if (position->day == no_day && day != "-") return std::nullopt;
  position->newest = PutAside::read(newest_text);
  if (!position->newest && newest_text != "-") return std::nullopt;
  return position;
}

}  // namespace varpulis::connect
