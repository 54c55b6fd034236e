#include <map>
#include <tuple>

#include "apps/options/text_table.h"
#include "apps/varpulis/cli/commands.h"
#include "apps/varpulis/detect/detection_options.h"
#include "base/digits.h"
#include "base/display_width.h"
#include "base/hinted_message.h"
#include "base/json_writer.h"

namespace varpulis::app {
namespace {

constexpr std::string_view verdicts[] = {"resilient", "evadable", "broken", "silent"};

/// What a rule says to the baseline and to the variant of the same events.
struct Comparison {
  std::size_t file;
  std::string stream, rule;
  std::uint64_t baseline = 0, variant = 0;
  [[nodiscard]] std::string_view verdict() const {
    if (baseline > 0) return verdicts[variant > 0 ? 0 : 1];
    return verdicts[variant > 0 ? 2 : 3];
  }
};

std::string upper(std::string_view word) {
  std::string result(word);
  std::ranges::transform(result, result.begin(), [](char c) { return static_cast<char>(c - 'a' + 'A'); });
  return result;
}

/// Alerts by file, stream and the rule that they name; streams that gave none by their own name.
class Comparisons {
 public:
  /// Where the alerts of one pass are counted.
  [[nodiscard]] Detection::AlertUse counter(std::uint64_t Comparison::*of) {
    return [this, of](const detect::Alert& alert, std::size_t file) {
      const auto [entry, is_new] = entries_.try_emplace({file, std::string(alert.type), alert.rule});
      if (is_new) entry->second = {.file = file, .stream = std::string(alert.type), .rule = alert.rule};
      ++(entry->second.*of);
    };
  }
  [[nodiscard]] std::vector<Comparison> take(const Detection& baseline, const Detection& variant) {
    const std::vector<Detection::Count> before = baseline.counts(), after = variant.counts();
    for (std::size_t i = 0; i < before.size(); ++i) {
      if (before[i].alerts > 0 || after[i].alerts > 0) continue;
      const std::string name(before[i].rule);
      entries_.try_emplace({before[i].file, name, name}, Comparison{.file = before[i].file, .stream = name, .rule = name});
    }
    std::vector<Comparison> result;
    for (auto& [key, entry] : entries_) result.push_back(std::move(entry));
    return result;
  }

 private:
  std::map<std::tuple<std::size_t, std::string, std::string>, Comparison> entries_;
};

std::vector<TableColumn> table_of(const std::vector<Comparison>& comparisons, const RuleFiles& rules) {
  std::vector<TableColumn> columns = {{.heading = "verdict"},
                                      {.heading = "rule"},
                                      {.heading = "baseline", .is_number = true},
                                      {.heading = "variant", .is_number = true},
                                      {.heading = "source"}};
  for (const Comparison& each : comparisons) {
    add_row(columns, {upper(each.verdict()), one_line(each.rule), grouped(each.baseline), grouped(each.variant),
                      one_line(fmt::format("{} ({})", rules.files[each.file].path_of(each.stream), each.stream))});
  }
  return columns;
}

std::string json_of(const std::vector<Comparison>& comparisons, const RuleFiles& rules, const DetectionPass& baseline, const DetectionPass& variant) {
  const auto totals = [](const DetectionPass& pass) {
    return JsonObject().set("events", pass.events()).set("alerts", pass.alerts());
  };
  const JsonList list = JsonList::of(comparisons, [&](const Comparison& each) {
    return JsonObject()
        .set("rule", each.rule)
        .set("verdict", upper(each.verdict()))
        .set("baseline", each.baseline)
        .set("variant", each.variant)
        .set("stream", each.stream)
        .set("file", rules.files[each.file].path_of(each.stream));
  });
  return JsonObject().set("baseline", totals(baseline)).set("variant", totals(variant)).set("rules", list).text() +
         "\n";
}

/// A pass over the events that an option names; the error says which.
Result<std::unique_ptr<DetectionPass>> pass_over(std::string_view option, const RuleFiles& rules,
                                                 const Detection::AlertUse& use, const Invocation& invocation,
                                                 Session& session) {
  const auto failed = [&](const Error& error) {
    return Error(
        error.code(),
        with_default_hint(fmt::format("{}: {}", option, error.message()),
                          fmt::format("set --{} to readable event files, or to - for standard input", option)));
  };
  Result<std::unique_ptr<DetectionPass>> pass = DetectionPass::open(rules, invocation.all(option), invocation, session);
  if (!pass) return failed(pass.error());
  const Result<void> done = (*pass)->run(use, session);
  session.error.write(fmt::format("{}: ", option));
  (*pass)->write_summary({}, session);
  if (!done) return failed(done.error());
  return pass;
}

Result<int> run(const Invocation& invocation, Session& session) {
  const std::vector<std::string> before = invocation.all("baseline"), after = invocation.all("variant");
  if (std::ranges::count(before, "-") + std::ranges::count(after, "-") > 1)
    return usage_error(session, "standard input (-) is specified more than once. Hint: use files for the other inputs");
  VARPULIS_TRY(const RuleFiles rules, rules_of(invocation, session));
  Comparisons collected;
  VARPULIS_TRY(const auto baseline,
               pass_over("baseline", rules, collected.counter(&Comparison::baseline), invocation, session));
  VARPULIS_TRY(const auto variant,
               pass_over("variant", rules, collected.counter(&Comparison::variant), invocation, session));

  const std::vector<Comparison> comparisons = collected.take(baseline->detection(), variant->detection());
  const std::string format = invocation.text("format");
  if (format == "json") session.out.write(json_of(comparisons, rules, *baseline, *variant));
  else if (format == "markdown") session.out.write(markdown_table(table_of(comparisons, rules)));
  else session.out.write(text_table(table_of(comparisons, rules)));
  const std::vector<std::string> unwanted = invocation.all("fail-on");
  const bool found = std::ranges::any_of(comparisons, [&](const Comparison& each) { return std::ranges::find(unwanted, each.verdict()) != unwanted.end(); });
  return found ? exit_found : exit_fine;
}

}  // namespace

Command analyze_command() {
  std::vector<Option> options = {
      {.name = "baseline",
       .letter = 'b',
       .kind = ValueKind::file,
       .summary = "Event file that should trigger the rules; may be repeated",
       .required = true,
       .repeated = true},
      {.name = "variant",
       .aliases = {"evasion"},
       .letter = 'e',
       .kind = ValueKind::file,
       .summary = "Event file with the same events, modified to evade the rules; may be repeated",
       .required = true,
       .repeated = true},
      {.name = "format",
       .letter = 'f',
       .kind = ValueKind::choice,
       .value_name = "FORMAT",
       .default_value = "table",
       .summary = "Output format",
       .choices = {"table", "json", "markdown"}},
      {.name = "fail-on",
       .kind = ValueKind::choice,
       .value_name = "VERDICT",
       .summary = "Exit with status 3 if any rule has this verdict; may be repeated",
       .choices = {std::begin(verdicts), std::end(verdicts)},
       .repeated = true},
  };
  return {
      .name = "analyze",
      .summary = "Test whether rules still detect a modified version of the same events",
      .description =
          "Runs all rules on the baseline and on the variant, in one pass each, and assigns every rule a verdict: "
          "RESILIENT (alerts in both), "
          "EVADABLE (baseline only), BROKEN (variant only) or SILENT (neither). A rule that emits alerts under several "
          "names gets one verdict "
          "per name. Rules and events are read as in `detect`.",
      .examples = {{"check whether a slow attack evades the rules",
                    "varpulis analyze -r rules/ -b attack.jsonl -e slow.jsonl"},
                   {"in CI: fail if a rule can be evaded",
                    "varpulis analyze -r rules/ -b attack.jsonl -e slow.jsonl --fail-on evadable --fail-on broken"}},
      .options = with_detection_options(std::move(options)),
      .failure =
          "a rule file is invalid, no rules were found, a file cannot be read, or --strict found a malformed record",
      .found = "a rule has a verdict listed in --fail-on",
      .run = &run};
}

}  // namespace varpulis::app
