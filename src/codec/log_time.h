#pragma once
// Where in the lines of a log their time stands, and in which form. A sample of lines settles both, so that a date in a message or in a
// stack trace is not taken for the time of its line, nor the first word of a message for a zone.
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "base/time_format.h"

namespace varpulis::codec {

struct LogTimeForm {
  enum class Kind : std::uint8_t {
    moment,       // a date and a time of day
    day,          // a date alone
    time_of_day,  // without a date
    told,         // as the user's format has it
    unknown,      // a time of day behind a date that cannot be read without a format: `26/07/01 10:00:00`
  };
  Kind kind = Kind::moment;
  std::uint8_t place = 0;  // words before it; what stands in brackets is one word
  // What follows the time of day behind a blank, and belongs to it.
  bool has_meridiem = false, has_zone = false, has_year = false;
};

struct LineTime {
  std::string_view text;  // in the line
  LogTimeForm form;
};

/// The first time among the first words of a line. `format` may be null.
[[nodiscard]] std::optional<LineTime> first_time_in(std::string_view line, const TimeFormat* format);

/// The form that most of the lines with a time have. None: too few of them have one there for it to be more than part of a message.
[[nodiscard]] std::optional<LogTimeForm> judge_log_times(std::span<const std::string> lines, const TimeFormat* format);

/// What stands in the line where times of this form stand, if it looks like one; whether it is one shows when it is read.
[[nodiscard]] std::string_view time_in_line(std::string_view line, const LogTimeForm& form, const TimeFormat* format);

}  // namespace varpulis::codec
