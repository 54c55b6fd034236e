#include "backtest/charts.h"

#include <functional>
#include <set>

#include "backtest/parameters.h"
#include "backtest/wording.h"
#include "report/chart_frame.h"
#include "report/markup.h"

namespace varpulis::backtest {
namespace {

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
  frame.note = "later half; dashed: earlier half";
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
                fmt::format("{}, {} half: {}", measure.name, half == later ? "later" : "earlier",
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

}  // namespace

std::string trade_off_chart(const Outcome& outcome, std::size_t half) {
  report::ChartFrame frame =
      half == earlier ? share_frame("earlier", "Earlier half") : share_frame("later", "Later half");
  frame.note =
      outcome.halves[half].incidents.empty() ? "it has no incidents" : "precision upwards, recall to the right";
  frame.legend = {
      {.name = "combination", .color = 7}, {.name = "as written", .color = 1}, {.name = "chosen", .color = 0}};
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
  add(outcome.written[half], "f1", 7, "as written");
  if (const std::optional<std::size_t> chosen = outcome.chosen()) {
    add(outcome.scores[*chosen][half], "f0", 5, combination_text(outcome.grid, *chosen));
  }
  return report::framed(frame, drawing);
}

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
  frame.legend = {{.name = "mean of the incidents found", .color = 3}};
  return report::framed(frame, choice_mark(outcome, parameter, frame) +
                                   lines(outcome, parameter, frame, {"time to alert", 3, wait, 3}, hover));
}

}  // namespace varpulis::backtest
