#include "report/alert_page.h"

#include <algorithm>
#include <utility>

#include "base/digits.h"
#include "catalog/pattern_forms.h"
#include "data/text.h"
#include "report/listed_fields.h"
#include "report/markup.h"
#include "report/match_lanes.h"
#include "report/match_markup.h"
#include "report/number_text.h"
#include "report/overview.h"
#include "report/page_frame.h"
#include "report/time_markup.h"

namespace varpulis::report {
namespace {

constexpr std::size_t open_max = 10;  // alerts that are shown with their events at once; others open at a touch
constexpr std::size_t value_characters_max = 80;
constexpr std::size_t told_fields_max = 6;

std::string plural(std::uint64_t count, std::string_view one, std::string_view many) { return fmt::format("{} {}", grouped(count), count == 1 ? one : many); }

const data::Value* text_field(const Finding& finding, std::string_view name) {
  for (const FoundOutput& output : finding.outputs) {
    const data::Value* const value = output.fields.find(name);
    if (value != nullptr && value->kind() == data::Kind::text && !value->as_text().empty()) return value;
  }
  return nullptr;
}

/// Fields of which the card tells elsewhere.
bool is_told(std::string_view name) { return name == "rule" || name == "severity" || name == "summary"; }

/// As markup, like the other words below.
std::string words_of(const data::Map& fields) {
  std::string text;
  std::size_t told = 0;
  for (const auto& [name, value] : fields.entries()) {
    const bool is_simple = value.kind() != data::Kind::map && value.kind() != data::Kind::array && !value.is_absent();
    if (!is_simple || is_told(name) || told == told_fields_max) continue;
    ++told;
    text += fmt::format("{}{} {}", text.empty() ? "" : ", ", escaped(name), value_markup(value, value_characters_max));
  }
  return text;
}

/// The event that did not come, where its absence is what the pattern ends with; empty: time alone made the match.
std::string_view absent_type(const catalog::PatternDescription& pattern) {
  std::string_view type;
  for (const catalog::PatternPart& part : pattern.alternatives) {
    for (const catalog::PatternPart::Gap& gap : part.gaps) {
      if (is_absence(part, gap)) type = pattern.negations[gap.negation].type;
    }
  }
  return type;
}

std::string words_of(const catalog::MatchRecord& match) {
  const EventTime last = match.events.back().time;
  if (match.timed_out)
    return fmt::format("still incomplete {} after {}",
                       length_text(static_cast<std::uint64_t>(match.time.ns - match.events.front().time.ns)),
                       clock_markup(match.events.front().time));
  if (!match.deadline || match.time <= last) return {};
  const std::string_view absent = absent_type(*match.pattern);
  const std::string length = length_text(static_cast<std::uint64_t>(match.time.ns - last.ns));
  return absent.empty() ? std::string() : fmt::format("no {} for {} after {}", escaped(absent), length, clock_markup(last));
}

/// A sentence about a finding: its stream, the message of `.alert` or the event's own words, else its fields.
std::string sentence(const Finding& finding) {
  const data::Value* const rule = text_field(finding, "rule");
  const std::string name = escaped(rule != nullptr ? std::string(rule->as_text()) : finding.outputs.empty() ? finding.stream : finding.outputs.front().type);
  std::string words;
  if (!finding.messages.empty()) words = sentence_markup(finding.messages.front());
  else if (const data::Value* const summary = text_field(finding, "summary")) words = sentence_markup(summary->as_text());
  if (words.empty()) {
    if (finding.match) words = words_of(*finding.match);
    std::string fields;
    if (!finding.outputs.empty()) fields = words_of(finding.outputs.front().fields);
    else if (finding.match) fields = words_of(told_fields(finding.match->events.back()));
    words += (words.empty() || fields.empty() ? "" : ", ") + fields;
  }
  if (words.empty() && finding.match) words = sentence_markup(facts_text(*finding.match));
  return words.empty() || words.starts_with(name) ? (words.empty() ? name : words) : fmt::format("{}: {}", name, words);
}

Finding without_added_fields(Finding finding, const AddedFields& added) {
  // `.alert` without a message lists all fields, those that were added too.
  for (std::string& message : std::exchange(finding.messages, {})) {
    std::optional<data::Map> fields = listed_fields(message);
    if (!fields) finding.messages.push_back(std::move(message));
    else if (finding.outputs.empty()) finding.outputs.push_back({.type = finding.stream, .time = finding.time, .fields = std::move(*fields)});
  }
  for (FoundOutput& output : finding.outputs) output.fields = added.shown(output.type, output.fields);
  if (finding.match) finding.match = std::make_shared<const catalog::MatchRecord>(added.shown(*finding.match));
  return finding;
}

// ---- Parts of a card ----

std::string fields_markup(const data::Map& fields) {
  std::string out;
  for (const auto& [name, value] : fields.entries()) {
    if (is_told(name)) continue;
    out += fmt::format("<div><dt>{}</dt><dd>{}</dd></div>", escaped(name), value_markup(value, 2'000));
  }
  return out.empty() ? out : "<dl class=\"fields\">" + out + "</dl>\n";
}

std::string list_markup(const std::vector<std::string>& lines, std::string_view style) {
  std::string out;
  for (const std::string& line : lines) out += fmt::format("<li>{}</li>", sentence_markup(line));
  return out.empty() ? out : fmt::format("<ul class=\"{}\">{}</ul>\n", style, out);
}

std::string match_part(const catalog::MatchRecord& match) {
  return fmt::format("<p class=\"note\">{}</p>\n{}{}", sentence_markup(facts_text(match)), lanes_markup(match), events_markup(match));
}

struct Card {
  std::string style;  // classes
  std::string time, mark, title, body;  // markup
  bool is_open = false;
};

std::string markup(const Card& card) {
  return fmt::format("<details class=\"card {}\"{}><summary><span class=\"when\">{}{}</span> <h3>{}</h3></summary>\n<div class=\"body\">\n{}</div></details>\n", card.style,
                     card.is_open ? " open=\"open\"" : "", card.time, card.mark, card.title, card.body);
}

std::string key_of(const catalog::MatchRecord& match) {
  if (match.left_out == 0) return match.id;
  return outline_key(match.stream, match.events.front().position, match.events.back().position);
}

Card card_of(const Finding& finding, const AlertPageFacts& facts) {
  Card card{.style = finding.is_alert() ? fmt::format("level{}", finding.severity()) : "held", .time = date_markup(finding.time), .mark = {}, .title = sentence(finding), .body = {}};
  if (!finding.level.is_default() || text_field(finding, "severity") != nullptr) {
    card.mark = fmt::format(" <span class=\"badge\">{}</span>", finding.level.name());
  }
  if (!finding.held_back_by.empty() && !finding.is_alert()) {
    card.body += fmt::format("<p>No output: suppressed by {}.</p>\n", escaped(finding.held_back_by));
    const auto reasons = finding.match ? facts.stop_reasons.find(key_of(*finding.match)) : facts.stop_reasons.end();
    if (reasons != facts.stop_reasons.end()) card.body += list_markup(reasons->second, "reasons");
  }
  for (std::size_t i = 1; i < finding.messages.size(); ++i) card.body += fmt::format("<p>{}</p>\n", sentence_markup(finding.messages[i]));
  for (const FoundOutput& output : finding.outputs) {
    if (finding.outputs.size() > 1) card.body += fmt::format("<h4>{}</h4>", escaped(output.type));
    card.body += fields_markup(output.fields);
  }
  if (finding.more > 0)
    card.body += fmt::format("<p class=\"note\">{} not shown.</p>\n",
                             plural(finding.more, "more output or message", "more outputs or messages"));
  if (finding.match) {
    card.body += match_part(*finding.match);
    if (!finding.match->id.empty())
      card.body += fmt::format("<p class=\"note ids\">match <code>{}</code></p>\n", escaped(finding.match->id));
  }
  return card;
}

// ---- Sections ----

std::string section(std::string_view id, std::string_view title, std::string_view contents) {
  return fmt::format("<section id=\"{0}\" aria-labelledby=\"{0}-title\"><h2 id=\"{0}-title\">{1}</h2>\n{2}</section>\n", id, title, contents);
}

std::string cards(const std::vector<FindingPtr>& findings, const AlertPageFacts& facts, const AddedFields& added, std::size_t open) {
  std::string out;
  for (const FindingPtr& each : findings) {
    Card card = card_of(without_added_fields(*each, added), facts);
    card.is_open = open > 0;
    if (open > 0) --open;
    out += markup(card);
  }
  return out;
}

std::string alerts(const AlertPageFacts& facts, const AlertLog& found, const AddedFields& added) {
  const std::vector<FindingPtr> shown = found.alerts();
  if (shown.empty())
    return found.tables().empty() ? "<p>No alerts or other outputs.</p>\n"
                                  : "<p>No alerts. Other outputs are listed below.</p>\n";
  const bool has_levels = std::ranges::any_of(shown, [&](const FindingPtr& each) { return each->severity() != shown.front()->severity(); });
  const std::string_view order = has_levels ? "Sorted by severity, then newest first." : "Newest first.";
  std::string note = std::string(shown.size() > 1 ? order : "");
  if (found.alert_count() > shown.size()) {
    note += fmt::format(" Showing {} of {}; the run's output contains all alerts.", grouped(shown.size()),
                        grouped(found.alert_count()));
  }
  return (note.empty() ? std::string() : fmt::format("<p class=\"note\">{}</p>\n", note)) + cards(shown, facts, added, open_max);
}

std::string held_back(const AlertPageFacts& facts, const AlertLog& found, const AddedFields& added) {
  const std::vector<FindingPtr> shown = found.held_back();
  std::string out = "<p class=\"note\">The pattern matched, but a downstream operator suppressed the result.";
  if (found.held_back_count() > shown.size())
    out += fmt::format(" Showing the latest {} of {}.", grouped(shown.size()), grouped(found.held_back_count()));
  return out + "</p>\n" + cards(shown, facts, added, found.alerts().empty() ? 3 : 0);
}

std::string nearly(const AlertPageFacts& facts, std::size_t open) {
  std::string out;
  if (!facts.why_not_note.empty()) out += fmt::format("<p class=\"note\">{}</p>\n", escaped(facts.why_not_note));
  for (const WhyNot& rule : facts.why_not) {
    for (const std::string& change : rule.changes)
      out += fmt::format("<p class=\"advice\"><b>{}</b> would have matched {}</p>\n", escaped(rule.stream),
                         sentence_markup(change));
    for (const NearMiss& miss : rule.runs) {
      const std::string fields = words_of(told_fields(miss.run.events.back()));
      Card card{.style = "near",
                .time = date_markup(miss.run.events.front().time),
                .mark = {},
                .title = fmt::format("{} reached {}{}{}", escaped(rule.stream), escaped(miss.reached),
                                     fields.empty() ? "" : ": ", fields),
                .body = list_markup(miss.why, "reasons"),
                .is_open = open > 0};
      if (open > 0) --open;
      card.body += match_part(miss.run);
      out += markup(card);
    }
    if (!rule.others.empty())
      out += fmt::format("<p class=\"note\">Other partial matches of {}: {}.</p>\n", escaped(rule.stream),
                         escaped(rule.others));
    out += list_markup(rule.findings, "reasons");
  }
  return out;
}

std::string tile(std::uint64_t count, std::string_view one, std::string_view many, std::string_view style = "") {
  return fmt::format("<div class=\"tile {}\"><b>{}</b><span>{}</span></div>", style, grouped(count), count == 1 ? one : many);
}

}  // namespace

std::string outline_key(std::string_view stream, std::uint64_t first, std::uint64_t last) {
  return fmt::format("{} {} {}", stream, first, last);
}

std::string alert_page(const AlertPageFacts& facts, const AlertLog& found, const Collector& collector, const AddedFields& added) {
  const bool has_events = collector.times().has_value();
  std::string out = page_begin({.title = facts.title,
                                .program_name = facts.program_name,
                                .kind = "alerts",
                                .in_short = found.can_have_alerts() ? plural(found.alert_count(), "alert", "alerts") : std::string(),
                                .inputs = facts.inputs,
                                .times = has_events ? std::optional(TimeRange{.from = collector.times()->first, .to = collector.times()->second}) : std::nullopt,
                                .style = alert_page_style()});
  if (!facts.failure.empty()) out += fmt::format("<p class=\"failure\">The run ended early: {}</p>\n", escaped(facts.failure));
  const std::uint64_t rows = found.tables().rows();
  out += "<div class=\"tiles\">";
  if (found.can_have_alerts()) out += tile(found.alert_count(), "alert", "alerts", found.alert_count() > 0 ? "loss" : "");
  if (rows > 0 || !found.can_have_alerts()) out += tile(rows, found.can_have_alerts() ? "other output" : "output", found.can_have_alerts() ? "other outputs" : "outputs");
  if (found.held_back_count() > 0) out += tile(found.held_back_count(), "suppressed match", "suppressed matches");
  if (found.absorbed_count() > 0) out += tile(found.absorbed_count(), "match without output of its own", "matches without output of their own");
  out += tile(facts.events, "event", "events") + "</div>\n";

  if (found.can_have_alerts()) out += section("alerts", "Alerts", alerts(facts, found, added));
  if (found.held_back_count() > 0) out += section("held-back", "Suppressed matches", held_back(facts, found, added));
  if (const std::string misses = nearly(facts, found.alerts().empty() ? 1 : 0); !misses.empty()) {
    const bool came_near = std::ranges::any_of(facts.why_not, [](const WhyNot& rule) { return !rule.runs.empty(); });
    out += section("nearly", came_near || !facts.why_not_note.empty() ? "Near misses" : "Why nothing matched", misses);
  }
  if (!found.tables().empty() || !found.can_have_alerts()) out += section("outputs", found.can_have_alerts() ? "Other outputs" : "Outputs", found.tables().markup(added));
  HoverTexts hover;
  if (has_events) out += section("rates", "Over time", rate_charts(collector, hover));
  return out + page_end(hover);
}

}  // namespace varpulis::report
