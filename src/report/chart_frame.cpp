#include "report/chart_frame.h"

#include "base/time.h"
#include "report/markup.h"
#include "report/time_buckets.h"

namespace varpulis::report {
namespace {

std::string legend(const std::vector<LegendEntry>& entries) {
  if (entries.empty()) return {};
  std::string out = "<ul class=\"legend\">";
  for (const LegendEntry& entry : entries) {
    out += fmt::format(
        "<li><svg width=\"12\" height=\"12\" viewBox=\"0 0 12 12\" aria-hidden=\"true\">{}</svg>{}</li>",
        entry.is_mark
            ? fmt::format("<path class=\"f{}\" d=\"M6 1 11 6 6 11 1 6Z\"/>", entry.color)
            : fmt::format("<rect class=\"f{}\" x=\"1\" y=\"1\" width=\"10\" height=\"10\" rx=\"2\"/>", entry.color),
        escaped(shortened(entry.name, 40)));
  }
  return out + "</ul>";
}

std::string x_axis(const ChartFrame& frame) {
  const auto in_ms = [](double ns) { return ns / static_cast<double>(ns_per_ms); };
  std::string out = frame.time_step == 0 ? "<g>"
                                         : fmt::format("<g data-scale=\"{} {} {} {} {}\">", in_ms(frame.x.low), in_ms(frame.x.high),
                                                       in_ms(static_cast<double>(frame.time_step)), px(frame.left), px(frame.right));
  for (const Tick& tick : frame.x_ticks) {
    const double x = frame.x(tick.at);
    // Near the edge the text would leave the picture.
    const double text_x = std::clamp(x, frame.left, frame.right - 14);
    // As a double the tick has lost its last digits.
    const auto time = [&] { return format_time({bucket_begin(static_cast<std::int64_t>(tick.at) + frame.time_step / 2, frame.time_step)}); };
    out += fmt::format("<g{}><path d=\"M{} {}v5\"/><text x=\"{}\" y=\"{}\" text-anchor=\"middle\">{}</text></g>",
                       frame.time_step == 0 ? std::string() : fmt::format(" data-at=\"{}\"", time()), px(x), px(frame.height - 24), px(text_x),
                       px(frame.height - 6), escaped(tick.text));
  }
  return out + "</g>";
}

}  // namespace

std::string framed(const ChartFrame& frame, std::string_view drawing) {
  std::string out = fmt::format("<figure{}><figcaption><b>{}</b> <span>{}</span></figcaption>{}\n", frame.style.empty() ? std::string() : fmt::format(" class=\"{}\"", frame.style), escaped(frame.title),
                                escaped(frame.note), legend(frame.legend));
  out += fmt::format(
      "<div class=\"scroll\"><svg id=\"{}\" class=\"chart\" viewBox=\"0 0 {} {}\" role=\"img\" aria-label=\"{}\">\n<g class=\"grid\">",
      frame.id, px(frame.width), px(frame.height), escaped(frame.title));
  for (const Tick& tick : frame.y_ticks) {
    const std::string y = px(frame.y(tick.at));
    out += fmt::format("<path d=\"M{} {}H{}\"/><text x=\"{}\" y=\"{}\" dy=\"4\" text-anchor=\"end\">{}</text>",
                       px(frame.left), y, px(frame.right), px(frame.left - 8), y, escaped(tick.text));
  }
  out += x_axis(frame);
  out += fmt::format("<path class=\"axis\" d=\"M{} {}H{}\"/></g>\n{}", px(frame.left), px(frame.plot_bottom),
                     px(frame.right), drawing);
  out += fmt::format("\n<path class=\"cursor\" visibility=\"hidden\" d=\"M0 {}V{}\"/></svg></div></figure>\n", px(plot_top),
                     px(frame.height - 24));
  return out;
}

void append_point(std::string& path, bool first, double x, double y) {
  path += fmt::format("{}{} {}", first ? "M" : "L", px(x), px(y));
}

}  // namespace varpulis::report
