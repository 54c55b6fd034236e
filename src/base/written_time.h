#pragma once
// Times as people and programs write them, beyond RFC 3339: what a text says, and what it leaves open.
#include <cstdint>
#include <optional>
#include <string_view>

#include "base/time.h"

namespace varpulis {

/// What `3/2/2026` means: the third of February, or the second of March.
enum class DateOrder : std::uint8_t { unknown, day_first, month_first };

/// The parts of a written time. What is left open has to be settled before event_time_of().
struct WrittenTime {
  CivilTime civil;                      // day_of_week is not filled in; without a year that is 0, and 29 February possible
  bool has_year = true;
  bool has_open_order = false;          // a date such as 3/2/2026: `civil` has it day first
  bool has_meridiem = false;            // AM or PM
  std::optional<std::int64_t> east_ns;  // of UTC; none: the text names no zone

  /// The order that the numbers of an open date allow, or unknown when they allow both. A date that neither fits is no time.
  [[nodiscard]] DateOrder possible_order() const;
  /// An open date in this order; no result when it does not fit.
  [[nodiscard]] std::optional<WrittenTime> in_order(DateOrder order) const;
};

/// Reads, with blanks around it,
///  * `2026-03-02`, `2026/03/02`, `2026.03.02`, `02.03.2026`, `02/Mar/2026`, `2 March 2026`, `Mar 2, 2026`, `20260302`, and `3/2/2026` or
///    `3-2-2026`, whose order is left open; a day of the week may stand before them, a year at the end: `Mon Mar  2 09:00:00 2026`;
///  * then, behind `T`, a blank, a comma or a colon: `09:00`, `09:00:00`, `090000`, fractions behind `.` or `,`, `AM` or `PM`;
///  * then `Z`, `UTC`, `GMT`, `+01`, `+0100`, `+01:00`, or a word and an offset: `GMT+0100`, `Z+0200` (which is local time);
///  * `/Date(1772442000000)/`, `20260302090000`, and FIX's `20260302-09:00:00.100`.
/// No result for anything else, including numbers since 1970 and years of two digits.
[[nodiscard]] std::optional<WrittenTime> read_written_time(std::string_view text);

/// The moment of a time with year and settled order; without zone it is taken as UTC. No result beyond 64-bit nanoseconds, and for dates
/// that do not exist.
[[nodiscard]] std::optional<EventTime> event_time_of(const WrittenTime& written);

/// The unit, in nanoseconds, of a number since 1970 whose unit is not given: below 10^9 milliseconds, below 10^11
/// seconds, below 10^14 milliseconds, below 10^17 microseconds, else nanoseconds.
[[nodiscard]] constexpr std::int64_t likely_unit_ns(double magnitude) {
  if (magnitude < 1e9) return ns_per_ms;
  if (magnitude < 1e11) return ns_per_s;
  if (magnitude < 1e14) return ns_per_ms;
  if (magnitude < 1e17) return ns_per_us;
  return 1;
}

/// Eight digits that are a day since 1900: 20260302.
[[nodiscard]] std::optional<EventTime> day_of_digits(std::int64_t number);

/// A time that stands by itself, where no file tells what it leaves open: RFC 3339, and of the texts above those that can mean one moment
/// only; numbers since 1970 of ten digits and more.
[[nodiscard]] std::optional<EventTime> parse_any_time(std::string_view text);

}  // namespace varpulis
