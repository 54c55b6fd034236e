#pragma once
// The format of an input that names none: by its name, else by its first lines.
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "input/reader.h"

namespace varpulis::codec {

/// Whether the name says that there is one event a line.
[[nodiscard]] bool has_line_suffix(std::string_view path);
/// The file's name without directory and suffixes; empty when there is no file.
[[nodiscard]] std::string event_type_of_path(std::string_view path);

/// Whether the first line that is not blank is there.
[[nodiscard]] bool has_line(std::string_view bytes);
/// By the first line that says something: JSON Lines and `.evt` are read alike; what is no log and has neither bracket is CSV.
[[nodiscard]] const FormatDescriptor* format_of_first_line(std::string_view bytes, const FormatRegistry& formats);

/// The first `lines` lines of the bytes, without an incomplete one unless `is_all`.
[[nodiscard]] std::string_view front_lines(std::string_view bytes, std::size_t lines, bool is_all);
/// Whether a text that format_of_first_line() has taken for `.evt` or CSV is neither.
[[nodiscard]] bool is_unstructured(std::string_view whole_lines, const FormatDescriptor* by_first_line,
                                   std::span<const std::string> names_read);
/// The text without a byte order mark and leading `blanks`.
[[nodiscard]] std::string_view without_leading(std::string_view text, std::string_view blanks);

/// Lines by which is_log() judges.
inline constexpr std::size_t log_lines_judged = 50;
/// Whether a text whose first line is none of a known log may turn out to be one by the next lines: they are worth waiting for.
[[nodiscard]] bool may_be_log(std::string_view bytes, const FormatDescriptor* by_first_line,
                              const TimeFormat* time_format);
/// Whether the lines begin with a time, perhaps behind a level or a bracket, and no separator makes a table of them.
/// `time_format` is that of the user, or null.
[[nodiscard]] bool is_log(std::string_view whole_lines, const TimeFormat* time_format);

}  // namespace varpulis::codec
