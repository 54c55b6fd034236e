#include "report/page.h"

#include "base/digits.h"
#include "report/counter_tables.h"
#include "report/markup.h"
#include "report/number_text.h"
#include "report/overview.h"
#include "report/page_frame.h"
#include "report/plan_graph.h"
#include "report/program_listing.h"
#include "report/time_markup.h"

namespace varpulis::report {
namespace {

std::string section(std::string_view id, std::string_view title, std::string_view contents) {
  return fmt::format("<section id=\"{}\"><h2>{}</h2>\n{}</section>\n", id, title, contents);
}

void append_tile(std::string& out, std::string_view value, std::string_view what, std::string_view style = "") {
  out += fmt::format("<div class=\"tile {}\"><b>{}</b><span>{}</span></div>", style, escaped(value), escaped(what));
}

std::string span_text(std::int64_t ns) {
  const auto seconds = static_cast<double>(ns) / static_cast<double>(ns_per_s);
  if (ns >= 2 * ns_per_day) return fmt::format("{:.3g} days", seconds / 86400);
  if (ns >= 2 * ns_per_hour) return fmt::format("{:.3g} h", seconds / 3600);
  if (ns >= 2 * ns_per_minute) return fmt::format("{:.3g} min", seconds / 60);
  if (ns >= ns_per_s) return fmt::format("{:.3g} s", seconds);
  return fmt::format("{:.3g} ms", seconds * 1000);
}

std::string tiles(const RunFacts& facts, const engine::Statistics& statistics, const Collector& collector,
                  const std::optional<TimeRange>& range) {
  std::string out = "<div class=\"tiles\">";
  append_tile(out, grouped(statistics.events), statistics.events == 1 ? "event" : "events");
  append_tile(out, grouped(statistics.outputs), statistics.outputs == 1 ? "output" : "outputs");
  if (collector.alerts() > 0)
    append_tile(out, grouped(collector.alerts()), collector.alerts() == 1 ? "alert" : "alerts");
  append_tile(out, grouped(statistics.streams.size()), statistics.streams.size() == 1 ? "stream" : "streams");
  if (facts.bad_records > 0) append_tile(out, grouped(facts.bad_records), "bad records", "loss");
  if (collector.unread_events() > 0)
    append_tile(out, grouped(collector.unread_events()), "events that no stream reads");
  std::uint64_t bytes = 0;
  for (const engine::StreamStatistics& stream : statistics.streams) bytes += stream.state.bytes;
  append_tile(out, bytes_text(bytes), "of state at the end");
  if (range) append_tile(out, span_text(range->to - range->from), "of event time");
  if (facts.seconds) {
    append_tile(out, span_text(static_cast<std::int64_t>(*facts.seconds * static_cast<double>(ns_per_s))), "taken");
    if (*facts.seconds > 0)
      append_tile(out, short_number(std::floor(static_cast<double>(statistics.events) / *facts.seconds)),
                  "events per second");
  }
  return out + "</div>\n";
}

std::string list(const std::vector<std::string>& lines) {
  std::string out = "<ul class=\"findings\">";
  for (const std::string& line : lines) out += fmt::format("<li>{}</li>", sentence_markup(line));
  return out + "</ul>\n";
}

std::string findings(const RunFacts& facts, const Collector& collector) {
  std::string out;
  if (!facts.note.empty()) out += fmt::format("<p class=\"note\">{}</p>\n", escaped(facts.note));
  if (!facts.failure.empty())
    out += fmt::format("<p class=\"failure\">The run ended early: {}</p>\n", escaped(facts.failure));
  if (!facts.losses.empty()) out += "<h3>Dropped or altered data</h3>" + list(facts.losses);
  if (!collector.findings().empty()) out += "<h3>Runtime warnings</h3>" + list(collector.findings());
  if (collector.findings_left_out() > 0)
    out += fmt::format("<p>And {} more.</p>\n", grouped(collector.findings_left_out()));
  if (!facts.diagnostics.empty())
    out += fmt::format("<h3>Program diagnostics</h3><pre class=\"program\">{}</pre>\n", escaped(facts.diagnostics));
  const bool is_fine =
      facts.failure.empty() && facts.losses.empty() && collector.findings().empty() && facts.diagnostics.empty();
  return is_fine ? out + "<p class=\"fine\">No data loss and no warnings.</p>\n" : out;
}

}  // namespace

std::string page(const RunFacts& facts, const plan::Plan& plan, const engine::Statistics& statistics,
                 const Collector& collector, const OutputTables& outputs) {
  std::optional<TimeRange> range;  // of all charts over event time
  if (collector.times()) range = TimeRange{.from = collector.times()->first, .to = collector.times()->second};
  HoverTexts hover;
  std::string out = page_begin({.title = facts.title,
                                .program_name = facts.program_name,
                                .kind = facts.command,
                                .in_short = "run report",
                                .inputs = facts.inputs,
                                .times = range,
                                .style = {}});
  out += tiles(facts, statistics, collector, range);
  out += section("findings", "Diagnostics", findings(facts, collector));
  out += section("outputs", "Outputs", outputs.markup(collector.added_fields()));
  if (!outputs.empty()) out += section("lines", "Numeric outputs over event time", line_charts(collector, hover));
  out += section("rates", "Rates over event time", range ? rate_charts(collector, hover) : "<p>There were no events.</p>\n");
  out += section("plan", "Plan", plan_graph(plan, statistics, collector));
  out += section("counters", "Counters",
                 stream_table(statistics) + "<h3>Operators</h3>\n" + operator_table(plan, statistics));
  out += section("program", "Program", program_listing(facts.program_text));
  return out + page_end(hover);
}

}  // namespace varpulis::report
