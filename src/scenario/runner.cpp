#include "scenario/runner.h"

#include "base/hinted_message.h"
#include "base/split.h"
#include "engine/compile.h"
#include "engine/loss_report.h"
#include "formats/core_formats.h"
#include "formats/csv/csv_column_names.h"
#include "input/ordering.h"
#include "live/input_declarations.h"
#include "scenario/compare.h"
#include "scenario/literal.h"
#include "scenario/program_run.h"
#include "scenario/wording.h"
#include "sql/translate.h"
#include "vpl/format.h"

namespace varpulis::scenario {
namespace {

/// A piece of the input between two directives.
struct Segment {
  std::string text;
  enum class Then { end, restart, move_clock } then = Then::end;
  EventTime clock;
};

std::string_view trimmed(std::string_view text) {
  while (!text.empty() && (text.front() == ' ' || text.front() == '\t')) text.remove_prefix(1);
  while (!text.empty() && (text.back() == ' ' || text.back() == '\t' || text.back() == '\r' || text.back() == '\n'))
    text.remove_suffix(1);
  return text;
}

std::string_view without_comment(std::string_view text) { return trimmed(text.substr(0, text.find('#'))); }

/// Splits at `@restart` and `@watermark T`. Line numbers stay right: what is left out leaves empty lines.
Result<std::vector<Segment>> split_input(const ScenarioFile& file, const Section& section) {
  std::vector<Segment> segments(1);
  std::string_view rest = section.text;
  std::string batch;  // the last BATCH line: it holds on behind a directive
  for (std::uint32_t number = section.line + 1; !rest.empty(); ++number) {
    const std::size_t end = rest.find('\n');
    const std::string_view line = rest.substr(0, end);
    rest.remove_prefix(end == std::string_view::npos ? rest.size() : end + 1);
    const std::string_view word = trimmed(line);
    if (word.starts_with("@restart") || word.starts_with("@watermark")) {
      std::string_view argument = without_comment(
          word.substr(word.find_first_of(" \t#") == std::string_view::npos ? word.size() : word.find_first_of(" \t#")));
      if (word.starts_with("@restart")) {
        if (!argument.empty())
          return Error(ErrorCode::invalid_data,
                       fmt::format("{}:{}: @restart accepts no argument, found '{}'", file.path, number, argument));
        segments.back().then = Segment::Then::restart;
      } else {
        const std::string offset = fmt::format("@{}", argument);
        std::string_view text = offset;
        const Result<EventTime> time = parse_offset(text);
        if (!time || !text.empty())
          return Error(ErrorCode::invalid_data,
                       fmt::format("{}:{}: expected a time: @watermark 5s", file.path, number));
        segments.back().then = Segment::Then::move_clock;
        segments.back().clock = *time;
      }
      std::string padding(number - section.line - 1, '\n');
      segments.push_back({.text = padding + batch + "\n", .then = Segment::Then::end, .clock = {}});
      continue;
    }
    if (word.starts_with('@') && word.size() > 1 && !(word[1] >= '0' && word[1] <= '9')) {
      return Error(ErrorCode::invalid_data,
                   fmt::format("{}:{}: unknown directive '{}': expected @restart, @watermark or an event", file.path,
                               number, word.substr(0, word.find(' '))));
    }
    if (word.starts_with("BATCH")) batch = word;
    segments.back().text += line;
    segments.back().text += '\n';
  }
  return segments;
}

Result<codec::ReaderOptions> reader_options(const ScenarioFile& file, const Section& section,
                                            const codec::FormatRegistry& formats) {
  codec::ReaderOptions options;
  options.path = fmt::format("{} (input)", file.path);
  options.strict = true;
  options.decode.event_type = section.option("type");
  options.times = {{.event = {}, .field = section.option("time-field"), .format = {}, .zone = section.option("time-zone")}};
  options.records = section.option("records");
  const std::string format = section.option("format"), name = section.option("file"),
                    unit = section.option("time-unit");
  options.csv.column_names = codec::split_column_names(section.option("column-names"));
  options.decode.is_multiline = section.has_option("multiline");
  const std::string type_field = section.option("type-field");
  if (!type_field.empty() && type_field != "auto" && type_field != "none") {
    return Error(ErrorCode::invalid_data, fmt::format("{}:{}: type-field must be auto or none, found '{}'", file.path,
                                                      section.line, type_field));
  }
  options.decode.ignores_type_members = type_field == "none";
  options.format = format.empty() ? formats.find_by_path(name) : formats.find(format, codec::FormatUse::file);
  if (options.format == nullptr && format.empty()) options.format = &codec::evt_format();
  if (options.format == nullptr) {
    return Error(ErrorCode::invalid_data,
                 fmt::format("{}:{}: format must be one of {}, found '{}'", file.path, section.line,
                             fmt::join(formats.names(codec::FormatUse::file), ", "), format));
  }
  if (unit == "s") options.decode.time_unit = codec::TimeUnit::seconds;
  else if (unit == "ms") options.decode.time_unit = codec::TimeUnit::milliseconds;
  else if (unit == "us") options.decode.time_unit = codec::TimeUnit::microseconds;
  else if (unit == "ns") options.decode.time_unit = codec::TimeUnit::nanoseconds;
  else if (!unit.empty())
    return Error(ErrorCode::invalid_data, fmt::format("{}:{}: time-unit must be one of s, ms, us, ns, found '{}'",
                                                      file.path, section.line, unit));
  return options;
}

/// Removes the differences that come from the wording of an earlier release.
void reconcile_wording(std::vector<OutputLine>& expected, std::vector<OutputLine>& actual) {
  for (OutputLine& line : expected) {
    const bool is_outdated = line.kind() == "warning" && std::ranges::count(actual, line.text, &OutputLine::text) == 0;
    if (is_outdated) line.text = in_current_wording(std::move(line.text));
  }
  for (OutputLine& line : actual) {
    const bool is_unexpected =
        line.kind() == "warning" && std::ranges::count(expected, line.text, &OutputLine::text) == 0;
    if (is_unexpected) line.text = without_hint(line.text);
  }
  const auto is_newer = [](const OutputLine& line) { return line.kind() == "warning" && is_newer_warning(line.text); };
  if (std::ranges::none_of(expected, is_newer)) std::erase_if(actual, is_newer);
  const auto names_topic = [](const OutputLine& line) { return without_topic(line.text) != line.text; };
  if (std::ranges::any_of(expected, names_topic)) return;
  for (OutputLine& line : actual) line.text = without_topic(std::move(line.text));
}

/// Runs one scenario; collects differences and what a rewrite would put into the file.
class ScenarioRun {
 public:
  ScenarioRun(const ScenarioFile& file, const RunOptions& options) : file_(file), options_(options), rewritten_(file) {}

  Outcome run() {
    if (Result<void> done = run_sections(); !done) {
      outcome_.passed = false;
      outcome_.explanation += done.error().message() + "\n";
      return std::move(outcome_);
    }
    if (!outcome_.passed) outcome_.rewritten = write_scenario(rewritten_);
    return std::move(outcome_);
  }

 private:
  Result<void> run_sections() {
    const Section& program = *file_.find("program");
    VARPULIS_TRY(const std::string text, program_text(program));
    engine::CompileOptions compile_options;
    compile_options.purpose = sema::Purpose::simulate;
    compile_options.read_file = options_.read_file;
    compile_options.outside = options_.outside;
    compile_options.fast_paths = options_.configuration.fast_paths;
    compile_options.records_matches = options_.configuration.records_matches;
    compile_options.recorded_events_max = 2;  // so few that short scenarios have whole records and outlines
    if (file_.find("expect-error") != nullptr || file_.find("expect-warning") != nullptr)
      compile_options.purpose = sema::Purpose::check;
    const std::string name = program.option("file");
    engine::Compilation compilation =
        options_.compile(name.empty() ? "program" : name, text, options_.catalog, compile_options);
    if (const Section* section = file_.find("expect-error")) {
      if (!compilation.diagnostics.has_errors())
        return Error(ErrorCode::invalid_data,
                     fmt::format("{}:{}: expected an error, but the program was accepted. Hint: correct the program, "
                                 "or replace the `expect-error` section with `expect`",
                                 file_.path, section->line));
      compare_outline(*section, rendered(compilation, Severity::error), &diagnostics_outline);
    } else if (compilation.diagnostics.has_errors()) {
      return Error(ErrorCode::invalid_data, "the program was rejected:\n" + rendered(compilation, Severity::error));
    }
    if (const Section* section = file_.find("expect-warning")) compare_warnings(*section, compilation);
    if (const Section* section = file_.find("format")) VARPULIS_CHECK(compare_format(*section, text));
    // A plan tells the way that is taken usually.
    if (const Section* section = file_.find("plan");
        section != nullptr && compile_options.fast_paths && !compile_options.records_matches)
      compare_outline(*section, plan::explain(*compilation.plan), &plan_outline);
    if (file_.find("expect") != nullptr || file_.find("counters") != nullptr) return compare_outputs(compilation.plan);
    return {};
  }

  Result<std::string> text_of(const Section& section) {
    const std::string name = section.option("file");
    if (name.empty()) return section.text;
    if (!trimmed(section.text).empty()) {
      return Error(ErrorCode::invalid_data,
                   fmt::format("{}:{}: the section has both file= and inline text. Hint: remove one of them",
                               file_.path, section.line));
    }
    return options_.read_file(name);
  }

  /// `file=` may name another scenario, whose program is meant then.
  Result<std::string> program_text(const Section& section) {
    VARPULIS_TRY(std::string text, text_of(section));
    const std::string name = section.option("file");
    if (!name.ends_with(".scn")) return text;
    VARPULIS_TRY(const ScenarioFile other, parse_scenario(name, text));
    const Section& program = *other.find("program");
    if (program.option("file").empty()) return program.text;
    return Error(ErrorCode::invalid_data, fmt::format("{0}:{1}: {2} itself reads its program from {3}, and references "
                                                      "cannot be chained. Hint: refer to {3} instead of {2}",
                                                      file_.path, section.line, name, program.option("file")));
  }

  std::string rendered(const engine::Compilation& compilation, Severity severity) const {
    Diagnostics chosen;
    for (const Diagnostic& diagnostic : compilation.diagnostics.all()) {
      if (diagnostic.severity == severity) chosen.add(diagnostic);
    }
    return options_.render(chosen, compilation.sources);
  }

  /// A scenario that predates the warnings about connectors and waits must keep passing.
  void compare_warnings(const Section& section, const engine::Compilation& compilation) {
    Diagnostics compared;
    for (const Diagnostic& each : compilation.diagnostics.all()) {
      const bool is_optional = !options_.exact && each.code >= "W224" && each.code <= "W229" &&
                               section.text.find(each.code) == std::string::npos;
      if (each.severity == Severity::warning && !is_optional) compared.add(each);
    }
    compare_outline(section, options_.render(compared, compilation.sources), &diagnostics_outline);
  }

  Result<void> compare_format(const Section& section, const std::string& text) {
    if (sql::is_sql(text))
      return Error(
          ErrorCode::unsupported,
          fmt::format("{}:{}: SQL cannot be formatted. Hint: remove the `format` section", file_.path, section.line));
    Diagnostics diagnostics;
    const auto formatted = vpl::format(
        text,
        {.file = 0,
         .is_operator = [&](std::string_view name) { return options_.catalog.find_operator(name) != nullptr; }},
        diagnostics);
    if (!formatted)
      return Error(
          ErrorCode::invalid_data,
          fmt::format(
              "{}:{}: the program cannot be formatted because it has syntax errors. Hint: `varpulis check` shows them",
              file_.path, section.line));
    compare_text(section, *formatted);
    return {};
  }

  Result<void> compare_outputs(const std::shared_ptr<const plan::Plan>& plan) {
    ProgramRun run(plan, options_.configuration);
    if (const Section* input = file_.find("input")) {
      VARPULIS_TRY(codec::ReaderOptions options, reader_options(file_, *input, options_.catalog.formats()));
      live::use_declarations(options, *plan);
      options.sql.is_partial = true;
      Section whole = *input;
      VARPULIS_TRY(whole.text, text_of(*input));
      if (!input->option("file").empty()) whole.line = 0;
      std::vector<Segment> segments = {Segment{.text = whole.text, .then = Segment::Then::end, .clock = {}}};
      if (options.format == &codec::evt_format() || options.format == &codec::json_lines_format()) {
        VARPULIS_TRY(segments, split_input(file_, whole));
      }
      options.decode.finds_time = segments.size() == 1;  // each part would be judged by itself
      for (const Segment& segment : segments) {
        options.text = segment.text;
        auto reader = input->has_option("arrival-order") ? codec::open_reader(options) : codec::open_ordered_reader(options);
        if (!reader) return std::move(reader).error();
        VARPULIS_CHECK(run.feed(**reader));
        if (segment.then == Segment::Then::restart) VARPULIS_CHECK(run.restart());
        if (segment.then == Segment::Then::move_clock) run.move_clock(segment.clock);
      }
    }
    run.finish();
    if (const Section* section = file_.find("expect")) VARPULIS_CHECK(compare_lines(*section, run.lines()));
    if (const Section* section = file_.find("counters")) {
      std::string counters;
      std::string reworded;
      for (const std::string_view line : split_at(section->text, '\n'))
        reworded += in_current_wording(std::string(line)) + "\n";
      // Scenarios from before this counter came stay right.
      const std::string_view timed_out = catalog::describe(catalog::Counter::timed_out);
      const bool asks_for_timed_out = reworded.find(timed_out) != std::string::npos;
      for (const std::string& line : engine::loss_report(run.statistics())) {
        if (asks_for_timed_out || !line.ends_with(timed_out)) counters += line + "\n";
      }
      compare_text(*section, counters, text_difference(reworded, counters).empty());
    }
    return {};
  }

  /// Events always count; of prints, warnings and so on those kinds that the section mentions.
  Result<void> compare_lines(const Section& section, const std::vector<OutputLine>& all) {
    Result<std::vector<OutputLine>> expected = parse_output_lines(section.text, section.line + 1);
    if (!expected) return Error(ErrorCode::invalid_data, fmt::format("{}: {}", file_.path, expected.error().message()));
    std::vector<OutputLine> actual;
    for (const OutputLine& line : all) {
      const auto mentions = [&](const OutputLine& other) { return other.kind() == line.kind(); };
      if (line.is_event || std::ranges::any_of(*expected, mentions)) actual.push_back(line);
    }
    const std::string explanation = difference(*expected, actual, section.has_option("unordered"));
    if (explanation.empty()) return {};
    std::string text;
    for (const OutputLine& line : actual) text += format(line) + "\n";
    reconcile_wording(*expected, actual);
    differ(section, explanation, text, difference(*expected, actual, section.has_option("unordered")).empty());
    return {};
  }

  void compare_outline(const Section& section, const std::string& actual, std::string (*outline)(std::string_view)) {
    compare_text(section, actual, text_difference(outline(section.text), outline(actual)).empty());
  }

  void compare_text(const Section& section, const std::string& actual, bool means_the_same = false) {
    const std::string explanation = text_difference(section.text, actual);
    if (!explanation.empty()) differ(section, explanation, actual, means_the_same);
  }

  void differ(const Section& section, const std::string& explanation, std::string actual, bool means_the_same) {
    if (means_the_same && !options_.exact) {
      outcome_.notes += fmt::format(
          "note: {}:{}: section '{}' differs only in wording. Hint: update it with `varpulis test --rewrite`\n",
          file_.path, section.line, section.kind);
      return;
    }
    outcome_.passed = false;
    outcome_.explanation += fmt::format("{}:{}: the section '{}' differs (- expected, + found):\n{}", file_.path,
                                        section.line, section.kind, explanation);
    if (!actual.empty() && !actual.ends_with('\n')) actual += '\n';
    rewritten_.find(section.kind)->text = std::move(actual);
  }

  const ScenarioFile& file_;
  const RunOptions& options_;
  ScenarioFile rewritten_;
  Outcome outcome_;
};

}  // namespace

Outcome run_scenario(const ScenarioFile& file, const RunOptions& options) { return ScenarioRun(file, options).run(); }

}  // namespace varpulis::scenario
