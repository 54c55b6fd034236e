#pragma once
// Times in a format that the user names, as strptime has them.
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "base/written_time.h"

namespace varpulis {

/// `%d/%m/%Y %H:%M:%S`, with the letters a A b B d D e f F h H I j m M n p R s S t T y Y z Z and %%; `%f` is a fraction of a second, `%s`
/// seconds since 1970, `%Z` is UTC, GMT or Z. A blank stands for any number of them. `excel`: the serial days of spreadsheets.
class TimeFormat {
 public:
  /// Errors: a letter that is not known, a format without day.
  [[nodiscard]] static Result<TimeFormat> compile(std::string_view format);
  /// A format for write() alone, which may omit the day. Errors: a letter that is not known.
  [[nodiscard]] static Result<TimeFormat> compile_for_writing(std::string_view format);
  /// The whole text, with blanks around it. The result is settled: it has no open order.
  [[nodiscard]] std::optional<WrittenTime> read(std::string_view text) const;
  /// The time as clocks show it that are `east_ns` ahead of UTC. `%f` has six digits.
  [[nodiscard]] std::string write(EventTime time, std::int64_t east_ns) const;
  /// Whether a numeric day precedes or follows a numeric month; unknown where the year comes first.
  [[nodiscard]] DateOrder order() const;
  [[nodiscard]] const std::string& text() const { return text_; }

 private:
  std::string text_;   // as it was named
  std::string parts_;  // the same without abbreviations such as %T
};

/// The usual formats that fit a text which read_written_time() does not understand, as `--time-format` takes it: `%d/%m/%y %H:%M`,
/// with `or` between them where several do. Empty: none does.
[[nodiscard]] std::string usual_formats_of(std::string_view text);

}  // namespace varpulis
