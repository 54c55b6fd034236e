#include "apps/options/text_table.h"
#include "apps/varpulis/cli/commands.h"
#include "apps/varpulis/detect/detection_options.h"
#include "base/digits.h"
#include "base/display_width.h"
#include "data/text.h"
#include "detect/alert_writer.h"

namespace varpulis::app {
namespace {

constexpr std::size_t alert_table_rows_max = 1000;

std::string details(const detect::Alert& alert) {
  std::string out;
  auto fields = alert.fields;
  if (detect::is_yaml_path(alert.file)) {
    // The title has its own column, and the event matters more than the metadata of the rule.
    std::erase_if(fields, [](const auto& field) { return field.first == "title"; });
    std::ranges::rotate(fields, std::ranges::find_if(fields, [](const auto& field) {
                          return field.first != "id" && field.first != "author" && field.first != "tags";
                        }));
  }
  for (const auto& [name, value] : fields) {
    if (!out.empty()) out += ", ";
    out += fmt::format("{}: {}", name, data::display(value));
  }
  if ((alert.marks & data::Keys::truncated) != 0) out += out.empty() ? "(truncated)" : " (truncated)";
  return out;
}

/// Holds alerts back until a table is full.
class TableAlertWriter final : public detect::AlertWriter {
 public:
  TableAlertWriter(bool is_markdown, bool names_sources) : is_markdown_(is_markdown), names_sources_(names_sources) {
    for (const char* heading : {"time", "severity", "rule", "mitre", "summary", "details", "source"})
      columns_.push_back({.heading = heading, .is_optional = true});
  }

  void write(const detect::Alert& alert, std::string& out) override {
    std::string source;
    if (names_sources_) source = fmt::format("{} ({})", alert.file, alert.type);
    const std::string cells[] = {format_time(alert.time), alert.severity, alert.rule, alert.mitre,
                                 alert.summary,           details(alert), source};
    for (std::size_t i = 0; i < columns_.size(); ++i) columns_[i].cells.push_back(one_line(cells[i]));
    if (columns_[0].cells.size() == alert_table_rows_max) finish(out);
  }
  void finish(std::string& out) override {
    if (columns_[0].cells.empty()) return;
    out += is_markdown_ ? markdown_table(columns_) : text_table(columns_);
    for (TableColumn& column : columns_) column.cells.clear();
  }

 private:
  bool is_markdown_;
  bool names_sources_;
  std::vector<TableColumn> columns_;
};

std::unique_ptr<detect::AlertWriter> writer_of(const Invocation& invocation) {
  const std::string format = invocation.text("format");
  if (format == "json") return detect::make_json_alert_writer();
  if (format == "csv") return detect::make_csv_alert_writer();
  if (format == "cef") return detect::make_cef_alert_writer();
  return std::make_unique<TableAlertWriter>(format == "markdown", invocation.has("verbose"));
}

std::string counts_table(const RuleFiles& rules, const Detection& detection) {
  std::vector<TableColumn> columns{{.heading = "rule"}, {.heading = "alerts", .is_number = true}, {.heading = "file"}};
  for (const Detection::Count& count : detection.counts()) {
    add_row(columns,
            {std::string(count.rule), grouped(count.alerts), one_line(rules.files[count.file].path_of(count.rule))});
  }
  return text_table(columns, 2);
}

Result<int> run(const Invocation& invocation, Session& session) {
  std::vector<std::string> paths = invocation.all("events");
  paths.insert(paths.end(), invocation.positionals.begin(), invocation.positionals.end());
  if (paths.empty())
    return usage_error(session, "no events specified. Hint: pass one or more event files, or - for standard input");
  if (std::ranges::count(paths, "-") > 1)
    return usage_error(session,
                       "standard input (-) is specified more than once. Hint: use files for the "
                       "other inputs");
  VARPULIS_TRY(const RuleFiles rules, rules_of(invocation, session));
  VARPULIS_TRY(const std::unique_ptr<DetectionPass> pass, DetectionPass::open(rules, paths, invocation, session));

  const std::unique_ptr<detect::AlertWriter> writer = writer_of(invocation);
  std::string text;
  const auto use = [&](const detect::Alert& alert, std::size_t) {
    writer->write(alert, text);
    if (text.empty()) return;
    session.out.write(text);
    text.clear();
  };
  const Result<void> done = pass->run(use, session);
  writer->finish(text);
  session.out.write(text);
  session.out.flush();
  std::vector<std::string> losses;
  if (writer->non_finite() > 0)
    losses.push_back(fmt::format("{} NaN or infinite values were written as null", writer->non_finite()));
  pass->write_summary(std::move(losses), session);
  if (invocation.has("verbose")) session.error.write("\n" + counts_table(rules, pass->detection()));
  if (!done) return fail(session, done.error());
  return invocation.has("fail-on-alert") && pass->alerts() > 0 ? exit_found : exit_fine;
}

}  // namespace

Command detect_command() {
  std::vector<Option> options = {
      {.name = "events",
       .letter = 'e',
       .kind = ValueKind::file,
       .summary = "Event file, as an alternative to the EVENTS arguments; may be repeated",
       .repeated = true},
      choice_option("format", "FORMAT", {"table", "json", "cef", "csv", "markdown"},
                    "Output format; json and cef print one line per alert, and csv a timeline for spreadsheets")
          .or_letter('f')
          .or_default("table"),
      {.name = "fail-on-alert", .summary = "Exit with status 3 if any alert is raised"},
      provenance_option(),
      {.name = "verbose",
       .letter = 'v',
       .summary = "Also show the rule and file of each alert, and the number of alerts per rule"},
  };
  return {
      .name = "detect",
      .summary = "Run a set of detection rules on event files in one pass",
      .description =
          "Every output of a rule is an alert. The fields rule, severity, mitre and summary are shown separately. By "
          "default, an alert is named "
          "after its stream and has medium severity. The severity argument of .alert overrides the field. Rule files "
          "are independent, so they can "
          "use the same stream names. A single event file is sorted by timestamp; multiple files are merged by "
          "timestamp, preserving the order "
          "within each file. No connectors are opened.\n\n"
          "Files that end in .yml or .yaml are Sigma rules. Those that cannot be translated are reported and skipped. "
          "With Sigma rules, every event file is sorted.",
      .examples = {{"run all rules in a directory on one day of events", "varpulis detect -r rules/ monday.jsonl"},
                   {"run Sigma rules on a directory of Windows event logs", "varpulis detect -r sigma/ logs/"},
                   {"process the alerts as JSON",
                    "varpulis detect -r rules/ -f json monday.jsonl | jq 'select(.severity == \"high\")'"},
                   {"in CI: fail if these events raise an alert",
                    "varpulis detect -r rules/ --fail-on-alert harmless.jsonl"}},
      .positionals = {{.name = "EVENTS",
                       .summary = "Event files or directories, or - for standard input",
                       .repeated = true}},
      .options = with_detection_options(std::move(options)),
      .failure =
          "a rule file is invalid, no rules were found, a file cannot be read, or --strict found a malformed record or "
          "no applicable Sigma rule",
      .found = "an alert was raised and --fail-on-alert is set",
      .run = &run};
}

}  // namespace varpulis::app
