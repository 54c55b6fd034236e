#pragma once
// What the pages of `--report` and `--html` begin and end with.
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "report/axis.h"
#include "report/hover.h"

namespace varpulis::report {

struct PageHead {
  std::string title;  // that the user gave; empty: the name of the program stands in its place
  std::string program_name;
  std::string kind;                 // above the heading: "alerts"
  std::string in_short;             // behind the name of the program, in the browser's tab: "3 alerts"; may be empty
  std::vector<std::string> inputs;  // as the user named them
  std::optional<TimeRange> times;   // none: there were no events
  std::string_view style;           // beside page_style(); static
};

/// All up to the contents of `main`, with the heading and the line that tells the time zone.
[[nodiscard]] std::string page_begin(const PageHead& head);
/// All behind them.
[[nodiscard]] std::string page_end(const HoverTexts& hover);

}  // namespace varpulis::report
