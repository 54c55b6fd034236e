#include "connect/file_contents.h"

#include <algorithm>
#include <array>
#include <utility>

#include "connect/csv_table.h"
#include "connect/rotation.h"
#include "data/xxh3.h"

namespace varpulis::connect {
namespace {

constexpr std::uint64_t scanned_chunk_bytes = 1U << 20U;
constexpr std::uint64_t last_row_bytes_max = 64U << 10U;

Result<std::string> bytes_before(const os::File& file, std::uint64_t length, std::uint64_t size_max) {
  const std::uint64_t size = std::min(length, size_max);
  return bytes_at(file, length - size, size);
}

bool is_sink_line(std::string_view line, bool is_incomplete) {
  static constexpr std::array<std::string_view, 2> prefixes = {R"({"event_type": ")", R"({"_event_type": ")"};
  return std::ranges::any_of(prefixes, [&](std::string_view prefix) {
    return line.starts_with(prefix) || (is_incomplete && prefix.starts_with(line));
  });
}

}  // namespace

Result<std::string> bytes_at(const os::File& file, std::uint64_t offset, std::uint64_t size) {
  std::string bytes(size, '\0');
  const auto [got, error] = file.read_at(offset, bytes);
  if (error) return Error(ErrorCode::io, error.message());
  bytes.resize(got);
  return bytes;
}

Result<std::uint64_t> hash_before(const os::File& file, std::uint64_t length) {
  constexpr std::uint64_t hashed_bytes_max = 4096;
  VARPULIS_TRY(const std::string bytes, bytes_before(file, length, hashed_bytes_max));
  return XXH3_64bits(bytes.data(), bytes.size());
}

std::int64_t last_day_of_json(const os::File& file, std::uint64_t length) {
  const Result<std::string> end = bytes_before(file, length, last_row_bytes_max);
  if (!end || end->size() < 2) return no_day;
  const std::size_t line = end->rfind('\n', end->size() - 2) + 1;  // 0 if there is only one
  constexpr std::string_view name = "timestamp\": \"";
  const std::size_t time = end->find(name, line);
  return time == std::string::npos ? no_day : read_day(std::string_view(*end).substr(time + name.size(), 10));
}

std::int64_t last_day_of_csv(const os::File& file, std::uint64_t length) {
  const Result<std::string> end = bytes_before(file, length, last_row_bytes_max);
  if (!end) return no_day;
  // A line that begins inside a quoted cell is skipped, because its second cell is hardly ever a timestamp.
  for (std::size_t line_end = end->size(); line_end > 1;) {
    const std::size_t line = end->rfind('\n', line_end - 2) + 1;
    std::string_view text = std::string_view(*end).substr(line, line_end - line);
    CsvRows rows;
    if (rows.next(text) && rows.cells().size() > 2) {
      if (const std::int64_t day = read_day(rows.cells()[1].substr(0, 10)); day != no_day) return day;
    }
    line_end = line;
  }
  return no_day;
}

Result<std::optional<std::string>> foreign_json_line(const os::File& file, std::uint64_t begin) {
  constexpr std::size_t kept_bytes = 32;
  std::string line;  // the start of the current line, which may span chunks
  for (std::uint64_t at = begin;;) {
    VARPULIS_TRY(const std::string chunk, bytes_at(file, at, scanned_chunk_bytes));
    if (chunk.empty()) return is_sink_line(line, true) ? std::nullopt : std::optional(line);
    at += chunk.size();
    for (std::string_view rest = chunk; !rest.empty();) {
      const std::size_t end = rest.find('\n');
      if (line.size() < kept_bytes) line += rest.substr(0, std::min(end, kept_bytes));
      if (end == std::string_view::npos) break;
      if (!is_sink_line(line, false)) return std::optional(line);
      line.clear();
      rest.remove_prefix(end + 1);
    }
  }
}

Result<std::optional<std::string>> foreign_csv_line(const os::File& file, std::uint64_t begin) {
  std::size_t columns = 0;
  CsvRows rows;
  for (std::uint64_t at = 0;;) {
    VARPULIS_TRY(const std::string chunk,
                 bytes_at(file, at, at == 0 && begin > 0 ? csv_header_bytes_max : scanned_chunk_bytes));
    if (chunk.empty()) return std::optional<std::string>();
    at += chunk.size();
    for (std::string_view text = chunk; rows.next(text);) {
      const bool is_own = columns == 0 ? rows.cells().back() == CsvTable::more : rows.cells().size() == columns;
      if (!is_own) return std::optional(rows.cells().front());
      columns = rows.cells().size();
      if (begin == 0) continue;
      // The header is checked; continue at `begin`.
      at = std::exchange(begin, 0);
      text = {};
    }
  }
}

}  // namespace varpulis::connect
