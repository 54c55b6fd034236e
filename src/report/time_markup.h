#pragma once
// Times in pages. The file has them in UTC, each as a `time` element; zone_script() shows them in the zone of the
// browser. So the bytes do not depend on the machine that wrote them.
#include <string>
#include <string_view>

#include "base/time.h"
#include "data/value.h"
#include "report/axis.h"

namespace varpulis::report {

/// `2026-03-02 09:00:31`
[[nodiscard]] std::string date_markup(EventTime time);
/// `09:00:31`
[[nodiscard]] std::string clock_markup(EventTime time);
/// `2026-03-02 09:00:00 to 09:30:00`; in whole seconds when it is longer than a few.
[[nodiscard]] std::string range_markup(TimeRange range);
/// A sentence, escaped. Words that are times with a zone (RFC 3339) become times of the page.
[[nodiscard]] std::string sentence_markup(std::string_view text);
/// A value of a field, escaped and cut. A text is a time only if it is nothing else: log lines stay as they are.
[[nodiscard]] std::string value_markup(const data::Value& value, std::size_t characters_max);
/// What these functions gave, for an attribute: without elements, and so in UTC.
[[nodiscard]] std::string without_elements(std::string_view markup);

/// The line that tells the zone of the page.
[[nodiscard]] std::string_view zone_markup();
/// Stands in XML as it is. Defines `localText(iso)`.
[[nodiscard]] std::string_view zone_script();

}  // namespace varpulis::report
