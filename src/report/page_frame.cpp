#include "report/page_frame.h"

#include "report/markup.h"
#include "report/page.h"
#include "report/time_markup.h"

namespace varpulis::report {

std::string page_begin(const PageHead& head) {
  const bool has_title = !head.title.empty();
  const std::string in_tab =
      has_title ? head.title : head.program_name + (head.in_short.empty() ? "" : ": ") + head.in_short;
  const std::string inputs = head.inputs.empty() ? "standard input" : fmt::format("{}", fmt::join(head.inputs, ", "));
  return fmt::format(
      "<!DOCTYPE html>\n<html xmlns=\"http://www.w3.org/1999/xhtml\" lang=\"en\">\n<head>\n<meta charset=\"utf-8\"/>\n"
      "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\"/>\n"
      "<meta http-equiv=\"Content-Security-Policy\" content=\"default-src 'none'; style-src 'unsafe-inline'; "
      "script-src 'unsafe-inline'\"/>\n<title>{}</title>\n<style>\n{}{}</style>\n</head>\n<body>\n<main>\n"
      "<header><p class=\"kicker\">Varpulis · {}</p><h1>{}</h1><p class=\"inputs\">{}over {}{}</p>{}</header>\n",
      escaped(in_tab), page_style(), head.style, escaped(head.kind),
      has_title ? escaped(head.title) : breakable(head.program_name),
      has_title ? breakable(head.program_name) + " " : "", escaped(inputs),
      head.times ? " · " + range_markup(*head.times) : "", zone_markup());
}

std::string page_end(const HoverTexts& hover) {
  return fmt::format(
      "</main>\n<div id=\"tip\" hidden=\"hidden\"></div>\n<script type=\"application/json\" id=\"hover\">{}</script>\n"
      "<script>\n{}{}</script>\n</body>\n</html>\n",
      hover.json(), zone_script(), page_script());
}

}  // namespace varpulis::report
