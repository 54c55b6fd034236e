#include "compare/render.h"

#include "base/digits.h"
#include "compare/wording.h"
#include "report/alert_page.h"
#include "report/markup.h"
#include "report/match_markup.h"
#include "report/page_frame.h"
#include "report/time_markup.h"

namespace varpulis::compare {
namespace {

constexpr std::size_t cards_open_max = 3;  // of each fate; others open at a touch
constexpr std::size_t title_characters_max = 300;

/// Escaped; what stands in back quotes is code.
std::string words_markup(std::string_view text) {
  std::string out;
  for (;;) {
    const std::size_t open = text.find('`');
    const std::size_t close = open == std::string_view::npos ? open : text.find('`', open + 1);
    if (close == std::string_view::npos) return out + report::sentence_markup(text);
    out += fmt::format("{}<code>{}</code>", report::sentence_markup(text.substr(0, open)),
                       escaped(text.substr(open + 1, close - open - 1)));
    text.remove_prefix(close + 1);
  }
}

std::string page_section(std::string_view id, std::string_view title, std::string_view contents) {
  return fmt::format("<section id=\"{}\"><h2>{}</h2>\n{}</section>\n", id, title, contents);
}

std::string card_markup(const Comparison& comparison, std::size_t number, bool is_open) {
  constexpr std::array<std::string_view, fates.size()> styles = {"near", "level3", "level2"};
  const Differing& differing = comparison.difference.alerts[number];
  const Explanation& explanation = comparison.explanations[number];
  const Alert& alert = differing.alert();
  std::string body = "<ul class=\"reasons\">";
  const auto add = [&](std::string_view markup) { body += fmt::format("<li>{}</li>", markup); };
  if (differing.is_partial) add(escaped(partial_text(differing)));
  if (differing.fate() == Fate::changed) add(escaped(values_text(differing, comparison.ignored)));
  for (const std::size_t change : explanation.changes)
    add((explanation.is_proved ? "caused by " : "possibly caused by ") +
        words_markup(change_text(comparison.changes[change])));
  if (explanation.hindrance) add(words_markup(hindrance_text(differing, explanation)));
  body += "</ul>\n";
  if (const auto& timeline = explanation.timeline; timeline && !timeline->events.empty()) {
    body += fmt::format("<p class=\"note\">{}</p>\n", escaped(timeline_title(alert, *timeline)));
    if (alert.origin.match || timeline->events.size() > 1) body += report::lanes_markup(*timeline);
    body += report::events_markup(*timeline);
  }
  return fmt::format(
      "<details class=\"card {}\"{}><summary><span class=\"when\">{} <span class=\"badge\">{}</span></span> "
      "<h3>{} {}</h3></summary>\n<div class=\"body\">\n{}</div></details>\n",
      styles[static_cast<std::size_t>(differing.fate())], is_open ? " open=\"open\"" : "",
      report::date_markup(alert.time), name(differing.fate()), escaped(alert.type),
      escaped(report::shortened(alert_text(alert), title_characters_max)), body);
}

std::string cards_markup(const Comparison& comparison, Fate fate, std::size_t listed_max) {
  const std::uint64_t count = comparison.difference.count(fate);
  std::string out;
  if (count > listed_max)
    out = fmt::format("<p class=\"note\">Showing the first {} of {}. Use <code>--limit</code> to show more.</p>\n",
                      grouped(listed_max), grouped(count));
  for (std::size_t i = 0, listed = 0; i < comparison.explanations.size() && listed < listed_max; ++i) {
    if (comparison.difference.alerts[i].fate() == fate) out += card_markup(comparison, i, listed++ < cards_open_max);
  }
  return out;
}

std::string changes_markup(const Comparison& comparison) {
  if (comparison.changes.empty()) return "<p>The programs do not differ.</p>\n";
  const std::vector<std::string> effects = effects_of_changes(comparison);
  std::string out = "<ul class=\"reasons\">";
  for (std::size_t i = 0; i < effects.size(); ++i) {
    const Change& change = comparison.changes[i];
    out += fmt::format("<li>{}<br/><span class=\"note\">{} · {}</span></li>\n", words_markup(change_text(change)),
                       escaped(place_text(change)), escaped(effects[i]));
  }
  return out + "</ul>\n";
}

std::string tiles_markup(const Comparison& comparison) {
  std::string out = "<div class=\"tiles\">";
  const auto add = [&](std::uint64_t count, std::string_view what, bool is_loss = false) {
    out += fmt::format("<div class=\"tile{}\"><b>{}</b><span>{}</span></div>", is_loss ? " loss" : "", grouped(count),
                       what);
  };
  for (const Fate fate : fates) {
    const std::uint64_t count = comparison.difference.count(fate);
    add(count, name(fate), fate == Fate::lost && count > 0);
  }
  add(comparison.difference.same, "unchanged");
  add(comparison.events, comparison.events == 1 ? "event" : "events");
  return out + "</div>\n";
}

}  // namespace

std::string render_page(const Comparison& comparison, const std::vector<std::string>& inputs, std::size_t listed_max) {
  constexpr std::array<std::string_view, fates.size()> titles = {"Gained", "Lost", "Changed"};
  std::string out = report::page_begin({.program_name = fmt::format("{} → {}", comparison.before, comparison.after),
                                        .kind = "version comparison",
                                        .in_short = fates_text(comparison.difference),
                                        .inputs = inputs,
                                        .style = report::alert_page_style()});
  out += tiles_markup(comparison) + page_section("changes", "Changes", changes_markup(comparison));
  for (const Fate fate : fates) {
    if (comparison.difference.count(fate) > 0)
      out +=
          page_section(name(fate), titles[static_cast<std::size_t>(fate)], cards_markup(comparison, fate, listed_max));
  }
  std::string notes;
  for (const std::string& note : comparison.notes) notes += fmt::format("<li>{}</li>\n", words_markup(note));
  if (!notes.empty()) out += page_section("notes", "Notes", "<ul class=\"reasons\">" + notes + "</ul>\n");
  return out + report::page_end({});
}

}  // namespace varpulis::compare
