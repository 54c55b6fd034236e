#include "compare/wording.h"

#include "base/digits.h"
#include "data/text.h"
#include "report/markup.h"
#include "report/match_lanes.h"
#include "whynot/run_text.h"

namespace varpulis::compare {
namespace {

constexpr std::size_t change_characters_max = 80;

std::string value_text(const data::Value& value) {
  if (value.is_missing()) return "(none)";
  return value.kind() == data::Kind::text ? fmt::format("\"{}\"", value.as_text()) : data::display(value);
}

std::string receiver_text(const Delivery& delivery) {
  return delivery.topic.empty() ? delivery.to->connector
                                : fmt::format("{} (topic \"{}\")", delivery.to->connector, delivery.topic);
}

/// Of two long texts, from the word before the one in which they begin to differ.
std::size_t common_start(std::string_view a, std::string_view b) {
  if (std::max(a.size(), b.size()) <= change_characters_max) return 0;
  constexpr std::size_t context = 30;
  const auto equal = static_cast<std::size_t>(std::ranges::mismatch(a, b).in1 - a.begin());
  const std::size_t blank = equal <= context ? std::string_view::npos : a.rfind(' ', equal - context);
  return blank == std::string_view::npos ? 0 : blank;
}

}  // namespace

std::string fates_text(const Difference& difference) {
  return fmt::format("{} gained, {} lost, {} changed", grouped(difference.count(Fate::gained)),
                     grouped(difference.count(Fate::lost)), grouped(difference.count(Fate::changed)));
}

std::string summary_text(const Comparison& comparison) {
  return fmt::format("{} event{} · {}, {} unchanged", grouped(comparison.events), comparison.events == 1 ? "" : "s",
                     fates_text(comparison.difference), grouped(comparison.difference.same));
}

std::string alert_text(const Alert& alert) {
  std::string text;
  const auto add = [&](const std::string& part) { text.append(text.empty() || part.empty() ? "" : "  ").append(part); };
  if (alert.message) add(*alert.message);
  const bool shows_field = alert.fields && alert.severity.argument.empty();
  if (!alert.severity.is_default() && !shows_field) add(fmt::format("severity: \"{}\"", alert.severity.text()));
  if (alert.fields) add(report::fields_text(*alert.fields));
  if (!alert.message && !alert.fields && !alert.deliveries.empty())
    add(report::fields_text(alert.deliveries.front().fields));
  for (const Delivery& each : alert.deliveries) add("→ " + receiver_text(each));
  return text;
}

std::string partial_text(const Differing& alert) {
  if (!alert.is_partial) return {};
  const Alert& shown = alert.alert();
  std::vector<std::string> effects;
  if (shown.fields) effects.emplace_back("the output");
  if (shown.message) effects.emplace_back("the alert");
  for (const Delivery& each : shown.deliveries) effects.push_back("the delivery to " + receiver_text(each));
  return fmt::format("{} only {}; the other effects of this row occur in both versions", name(alert.fate()),
                     fmt::join(effects, " and "));
}

std::string values_text(const Differing& changed, const Ignored& ignored) {
  std::string text;
  for (const ChangedValue& each : changed_values(*changed.before, *changed.after, ignored))
    text += fmt::format("{}{}: {} → {}", text.empty() ? "" : "  ", each.name, value_text(each.before),
                        value_text(each.after));
  return text;
}

std::string change_text(const Change& change) {
  const std::size_t start = common_start(change.before.text, change.after.text);
  const auto quoted = [&](std::string_view text) {
    return fmt::format("`{}{}`", start > 0 ? "…" : "", report::shortened(text.substr(start), change_characters_max));
  };
  const std::string in = start > 0 && !change.name.empty() ? " in " + change.name : "";
  if (change.before.text.empty()) return "added " + quoted(change.after.text);
  if (change.after.text.empty()) return "removed " + quoted(change.before.text);
  return fmt::format("{} → {}{}", quoted(change.before.text), quoted(change.after.text), in);
}

std::string place_text(const Change& change) {
  const Change::Side& side = change.after.text.empty() ? change.before : change.after;
  return fmt::format("{}:{}", side.file, side.line);
}

std::string hindrance_text(const Differing& alert, const Explanation& explanation) {
  if (!explanation.hindrance) return {};
  const Hindrance& hindrance = *explanation.hindrance;
  std::string text = fmt::format("{}: {}", alert.before ? "new" : "old", hindrance.what);
  std::string_view separator = ": ";
  for (const whynot::Reason& reason : hindrance.reasons) {
    const bool is_named = hindrance.what.find("(" + reason.text + ")`") != std::string::npos;
    if (is_named && reason.found.empty()) continue;
    text.append(std::exchange(separator, "; ")).append(is_named ? reason.found : whynot::reason_text(reason));
  }
  return text;
}

std::string timeline_title(const Alert& alert, const catalog::MatchRecord& timeline) {
  const bool is_window = alert.origin.made && alert.origin.made->start && !alert.origin.made->lacks_key;
  if (!alert.origin.match && !is_window) return alert.is_event() ? "source event" : "triggering event";
  const std::string more =
      timeline.left_out > 0 ? fmt::format("; {} more are not shown", grouped(timeline.left_out)) : "";
  return fmt::format("{}: {}{}", is_window ? "window" : "match", report::facts_text(timeline), more);
}

std::vector<std::string> effects_of_changes(const Comparison& comparison) {
  constexpr std::size_t unproved = fates.size();
  std::vector<std::array<std::uint64_t, unproved + 1>> counts(comparison.changes.size());
  for (std::size_t i = 0; i < comparison.explanations.size(); ++i) {
    const Explanation& each = comparison.explanations[i];
    const auto fate = static_cast<std::size_t>(comparison.difference.alerts[i].fate());
    for (const std::size_t change : each.changes) ++counts[change][each.is_proved ? fate : unproved];
  }
  std::vector<std::string> effects;
  for (const auto& count : counts) {
    std::vector<std::string> parts;
    for (const Fate fate : fates) {
      const std::uint64_t own = count[static_cast<std::size_t>(fate)];
      if (own > 0) parts.push_back(fmt::format("{} {}", grouped(own), name(fate)));
    }
    if (count[unproved] > 0) parts.push_back(fmt::format("possibly {} that differ", grouped(count[unproved])));
    effects.push_back(parts.empty() ? "this change alone affects no alerts"
                                    : fmt::format("{}", fmt::join(parts, ", ")));
  }
  return effects;
}

}  // namespace varpulis::compare
