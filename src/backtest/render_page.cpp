#include <functional>
#include <set>

#include "backtest/outcome.h"
#include "backtest/parameters.h"
#include "backtest/render.h"
#include "backtest/wording.h"
#include "report/chart_frame.h"
#include "report/hover.h"
#include "report/markup.h"
#include "report/page_frame.h"

namespace varpulis::backtest {
namespace {

// The charts of the page, as figure elements.
using report::px;

constexpr std::size_t labels_max = 8;  // of an axis of values
constexpr std::size_t dots_max = 60;   // of a line

report::ChartFrame share_frame(std::string id, std::string title) {
  report::ChartFrame frame{
      .id = std::move(id), .title = std::move(title), .width = 560, .right = 540, .plot_bottom = 236, .height = 260};
  frame.y = {.low = 0, .high = 1, .from = frame.plot_bottom, .to = report::plot_top};
  for (int quarter = 0; quarter <= 4; ++quarter)
    frame.y_ticks.push_back({quarter / 4.0, fmt::format("{}%", quarter * 25)});
  return frame;
}

/// With the values of a parameter at equal distances.
report::ChartFrame parameter_frame(const Parameter& parameter, std::string id, std::string title) {
  report::ChartFrame frame = share_frame(std::move(id), std::move(title));
  const std::size_t count = parameter.values.size();
  frame.note = "solid: test set; dashed: training set";
  frame.x = {.low = -0.5, .high = static_cast<double>(count) - 0.5, .from = frame.left, .to = frame.right};
  for (std::size_t i = 0; i < count; i += (count + labels_max - 1) / labels_max) {
    frame.x_ticks.push_back({static_cast<double>(i), report::shortened(literal_text(parameter.values[i]), 10)});
  }
  return frame;
}

struct Measure {
  std::string name;
  std::size_t color = 0;
  std::function<std::optional<double>(const Score&)> of;
  std::size_t cell = 0;  // in score_cells()
};

std::string lines(const Outcome& outcome, std::size_t parameter, const report::ChartFrame& frame,
                  const Measure& measure, report::HoverTexts& hover) {
  const std::vector<std::size_t> combinations = neighbours(outcome, parameter);
  std::string out;
  for (const std::size_t half : {later, earlier}) {
    std::string path;
    bool is_broken = true;
    for (std::size_t i = 0; i < combinations.size(); ++i) {
      const Score& score = outcome.scores[combinations[i]][half];
      const double x = frame.x(static_cast<double>(i));
      hover.add(x, combination_text(outcome.grid, combinations[i], Mask{1} << parameter),
                fmt::format("{}, {} set: {}", measure.name, half == later ? "test" : "training",
                            score_cells(score)[measure.cell]));
      const std::optional<double> value = measure.of(score);
      if (value) report::append_point(path, is_broken, x, frame.y(*value));
      is_broken = !value;
      if (!value || half == earlier || combinations.size() > dots_max) continue;
      out += fmt::format(R"(<circle class="f{}" cx="{}" cy="{}" r="2.5"/>)", measure.color, px(x), px(frame.y(*value)));
    }
    out += fmt::format(R"(<path class="line s{}{}" d="{}"/>)", measure.color, half == earlier ? " earlier" : "", path);
  }
  return out;
}

std::string choice_mark(const Outcome& outcome, std::size_t parameter, const report::ChartFrame& frame) {
  const std::optional<std::size_t> chosen = outcome.chosen();
  if (!chosen) return {};
  return fmt::format(R"(<path class="choice" d="M{} {}V{}"/>)",
                     px(frame.x(static_cast<double>(outcome.grid.choice(*chosen, parameter)))), px(report::plot_top),
                     px(frame.plot_bottom));
}

/// A point for each combination that has alerts in the half.
std::string trade_off_chart(const Outcome& outcome, std::size_t half) {
  report::ChartFrame frame =
      half == earlier ? share_frame("earlier", "Training set") : share_frame("later", "Test set");
  frame.note = outcome.halves[half].incidents.empty() ? "no incidents" : "x-axis: recall; y-axis: precision";
  frame.legend = {
      {.name = "combination", .color = 7}, {.name = "baseline", .color = 1}, {.name = "chosen", .color = 0}};
  frame.x = {.low = 0, .high = 1, .from = frame.left, .to = frame.right};
  frame.x_ticks = frame.y_ticks;
  std::string drawing;
  std::set<std::string> taken;  // many combinations fall on one place
  const auto add = [&](const Score& score, std::string_view style, int radius, const std::string& name) {
    if (!score.precision() || !score.recall()) return;
    const std::string place = fmt::format(R"(class="{}" cx="{:.0f}" cy="{:.0f}")", style,
                                          frame.x(score.recall().value_or(0)), frame.y(score.precision().value_or(0)));
    if (!taken.insert(place).second) return;
    drawing += fmt::format(R"(<circle {} r="{}"><title>{}</title></circle>)", place, radius, escaped(name));
  };
  for (const std::size_t each : outcome.ranking)
    add(outcome.scores[each][half], "f7 all", 3, combination_text(outcome.grid, each));
  add(outcome.written[half], "f1", 7, "baseline");
  if (const std::optional<std::size_t> chosen = outcome.chosen()) {
    add(outcome.scores[*chosen][half], "f0", 5, combination_text(outcome.grid, *chosen));
  }
  return report::framed(frame, drawing);
}

/// Precision and recall along one parameter of at least two values, the others as in the best combination.
std::string shares_chart(const Outcome& outcome, std::size_t parameter, report::HoverTexts& hover) {
  report::ChartFrame frame =
      parameter_frame(outcome.grid.parameters()[parameter], hover.begin_chart(), "Precision and recall");
  std::string drawing = choice_mark(outcome, parameter, frame);
  for (const Measure& measure :
       {Measure{"precision", 0, &Score::precision, 1}, Measure{"recall", 2, &Score::recall, 2}}) {
    frame.legend.push_back({.name = measure.name, .color = measure.color});
    drawing += lines(outcome, parameter, frame, measure, hover);
  }
  return report::framed(frame, drawing);
}

/// The time to alert likewise.
std::string wait_chart(const Outcome& outcome, std::size_t parameter, report::HoverTexts& hover) {
  report::ChartFrame frame =
      parameter_frame(outcome.grid.parameters()[parameter], hover.begin_chart(), "Time to alert");
  std::uint64_t longest = 0;
  for (const std::size_t combination : neighbours(outcome, parameter)) {
    for (const Score& score : outcome.scores[combination]) longest = std::max(longest, score.time_to_alert.value_or(0));
  }
  const report::TimeRange range{
      .from = 0,
      .to = longest == 0 ? ns_per_s : static_cast<std::int64_t>(std::min<std::uint64_t>(longest, INT64_MAX / 2))};
  const std::int64_t step = report::time_tick_step(range, 4);
  frame.y_ticks.clear();
  for (std::int64_t ns = 0; ns < range.to + step; ns += step) {
    frame.y_ticks.push_back({static_cast<double>(ns), wait_text(static_cast<std::uint64_t>(ns))});
  }
  frame.y.high = frame.y_ticks.back().at;
  const auto wait = [](const Score& score) {
    return score.time_to_alert ? std::optional(static_cast<double>(*score.time_to_alert)) : std::nullopt;
  };
  frame.legend = {{.name = "mean over detected incidents", .color = 3}};
  return report::framed(frame, choice_mark(outcome, parameter, frame) +
                                   lines(outcome, parameter, frame, {"time to alert", 3, wait, 3}, hover));
}

constexpr std::string_view backtest_style =
    R"(.pair { display: grid; grid-template-columns: repeat(auto-fit, minmax(min(100%, 440px), 1fr)); gap: 0 28px; }
.pair figure { margin-bottom: 22px; }
.earlier { stroke-dasharray: 4 4; opacity: 0.6; }
.all { opacity: 0.45; }
.choice { stroke: var(--strong); stroke-width: 6; opacity: 0.4; }
.long { max-height: 560px; overflow: auto; }
.long table { width: 100%; }
.long thead { position: sticky; top: 0; background: var(--panel); }
.long th[colspan] { text-align: center; color: var(--ink); }
.long td { white-space: nowrap; }
tr.marked td { font-weight: 600; }
)";

std::string verdict_section(const Outcome& outcome) {
  std::string out = "<section>";
  const std::vector<std::string> sentences = verdict(outcome);
  out += fmt::format("<h2>{}</h2>", escaped(sentences.front()));
  for (std::size_t i = 1; i < sentences.size(); ++i) out += fmt::format("<p>{}</p>", escaped(sentences[i]));
  for (const std::size_t half : {earlier, later})
    out += fmt::format("<p class=\"note\">{}</p>", escaped(half_text(outcome, half)));
  for (const std::string& note : outcome.notes) out += fmt::format("<p class=\"note\">{}</p>", escaped(note));
  for (const std::string& warning : outcome.warnings) out += fmt::format("<p class=\"loss\">{}</p>", escaped(warning));
  return out + "</section>\n";
}

/// Of a combination; none: of the program as written.
std::string table_row(const Outcome& outcome, std::optional<std::size_t> combination) {
  const std::string_view mark = !combination ? "baseline" : combination == outcome.chosen() ? "chosen" : "";
  std::string out = fmt::format("<tr{}><td>{}</td>", mark.empty() ? "" : " class=\"marked\"", mark);
  for (std::size_t p = 0; p < outcome.grid.parameters().size(); ++p) {
    const data::Value& value = combination ? outcome.grid.value(*combination, p) : outcome.grid.parameters()[p].written;
    out += fmt::format("<td class=\"number\">{}</td>", escaped(literal_text(value)));
  }
  for (const Score& score : combination ? outcome.scores[*combination] : outcome.written) {
    for (const std::string& cell : score_cells(score)) out += fmt::format("<td class=\"number\">{}</td>", cell);
  }
  return out + "</tr>\n";
}

std::string table_section(const Outcome& outcome) {
  const std::vector<Parameter>& parameters = outcome.grid.parameters();
  std::string out = fmt::format(
      "<section><h2>All combinations, ranked on the training set</h2><div class=\"long\"><table><thead><tr><th "
      "colspan=\"{0}\"></th><th "
      "colspan=\"{1}\">training set</th><th colspan=\"{1}\">test set</th></tr><tr><th></th>",
      parameters.size() + 1, score_headings.size());
  const auto heading = [](std::string_view text) { return fmt::format("<th class=\"number\">{}</th>", escaped(text)); };
  for (const Parameter& parameter : parameters) out += heading(parameter.name);
  for (std::size_t i = 0; i < 2 * score_headings.size(); ++i) out += heading(score_headings[i % score_headings.size()]);
  out += "</tr></thead><tbody>\n" + table_row(outcome, std::nullopt);
  for (const std::size_t combination : outcome.ranking) {
    if (!parameters.empty()) out += table_row(outcome, combination);
  }
  return out + "</tbody></table></div></section>\n";
}

}  // namespace

std::string render_page(const Outcome& outcome, const std::string& program_name,
                        const std::vector<std::string>& inputs) {
  report::HoverTexts hover;
  std::string out =
      report::page_begin({.program_name = program_name,
                          .kind = "backtest",
                          .in_short = "backtest",
                          .inputs = inputs,
                          .times = report::TimeRange{outcome.halves[earlier].from.ns, outcome.halves[later].to.ns},
                          .style = backtest_style});
  out += verdict_section(outcome);
  out += "<section><h2>Precision against recall</h2><div class=\"pair\">";
  for (const std::size_t half : {earlier, later}) out += trade_off_chart(outcome, half);
  out += "</div></section>\n";
  for (std::size_t p = 0; p < outcome.grid.parameters().size(); ++p) {
    if (outcome.grid.parameters()[p].values.size() == 1) continue;
    out += fmt::format("<section><h2>Results {}</h2><div class=\"pair\">", escaped(neighbours_text(outcome, p)));
    out += shares_chart(outcome, p, hover);
    out += wait_chart(outcome, p, hover);
    out += "</div></section>\n";
  }
  return out + table_section(outcome) + report::page_end(hover);
}

}  // namespace varpulis::backtest
