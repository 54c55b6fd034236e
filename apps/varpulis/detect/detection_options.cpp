#include "apps/varpulis/detect/detection_options.h"

#include "apps/varpulis/cli/credentials.h"
#include "apps/varpulis/input/input_findings.h"
#include "apps/varpulis/input/input_options.h"
#include "apps/varpulis/input/program_file.h"
#include "codec/merge.h"
#include "codec/ordering.h"
#include "vpl/render_text.h"

namespace varpulis::app {
namespace {

constexpr std::string_view input_format = "input-format";

Result<std::unique_ptr<codec::EventReader>> open_events(const RuleFiles& rules, const std::vector<std::string>& paths, const Invocation& invocation,
                                                        codec::BadRecords* bad_records, Session& session) {
  std::vector<codec::ReaderOptions> inputs;
  for (const std::string& path : paths) {
    codec::ReaderOptions& input = inputs.emplace_back(reader_options(invocation, path, input_format));
    for (const detect::RuleFile& file : rules.files) use_declarations(input, *file.plan);
    input.bad_records = bad_records;
  }
  if (inputs.size() > 1 && !invocation.gave("tie-order")) return codec::open_merged_reader(inputs);
  codec::OrderingOptions ordering{.temporary_directory = session.temporary_directory()};
  ordering.note = [&session](std::string_view note) { session.error.write(fmt::format("note: {}\n", note)); };
  return codec::open_ordered_reader(inputs, ordering);
}

}  // namespace

std::vector<Option> with_detection_options(std::vector<Option> own) {
  std::vector<Option> options = {
      {.name = "rules",
       .letter = 'r',
       .kind = ValueKind::file,
       .value_name = "PATH",
       .summary = "Rule file, or a directory to search recursively for .vpl files; may be repeated",
       .required = true,
       .repeated = true}};
  const Option skip = {.name = "skip-invalid", .summary = "Skip invalid rule files with a warning instead of failing"};
  own.push_back(skip);
  own.push_back(credentials_option());
  own.push_back(equal_times_option());
  for (std::vector<Option> more : {std::move(own), input_options(input_format), plain_engine_options()}) {
    options.insert(options.end(), std::make_move_iterator(more.begin()), std::make_move_iterator(more.end()));
  }
  for (Option& option : options) {
    if (option.name == "workers")
      option.summary =
          "Maximum number of threads. Rule files are distributed across threads, which does not affect "
          "the alerts";
  }
  return options;
}

Result<RuleFiles> rules_of(const Invocation& invocation, Session& session) {
  detect::LoadSettings settings{.skips_invalid = invocation.has("skip-invalid"),
                                .records_matches = invocation.has("provenance"),
                                .outside = outside_of(session)};
  settings.compiled = [&](const std::string& path, const engine::Compilation& compilation) {
    session.error.write(diagnostic_text(compilation.diagnostics, compilation.sources, session.error.is_colored()));
    if (compilation.plan) return;
    session.error.write(fmt::format("{}: {} in {}\n", settings.skips_invalid ? "warning: skipped" : "Error",
                                    counted(compilation.diagnostics.count(Severity::error), "error"), path));
  };
  VARPULIS_TRY(RuleFiles rules, load_rule_files(invocation.all("rules"), session.catalog, settings));
  for (const std::string& line : contrary_declarations(rules.files)) session.error.write(fmt::format("warning: {}\n", line));
  return rules;
}

Result<std::unique_ptr<DetectionPass>> DetectionPass::open(const RuleFiles& rules, const std::vector<std::string>& paths,
                                                           const Invocation& invocation, Session& session) {
  Detection::Options options;
  options.engine = engine_options_of(invocation);
  options.shows_origins = invocation.has("provenance");
  options.threads = static_cast<std::size_t>(invocation.integer("workers"));
  std::size_t most = SIZE_MAX;
  for (const detect::RuleFile& file : rules.files) most = std::min(most, engine::epoch_events_max(*file.plan));
  options.epoch_size = epoch_size_of(invocation, rules.rules(), most);
  std::unique_ptr<DetectionPass> pass(new DetectionPass(rules, options));
  if (keeps_bad_records(invocation)) pass->dead_letters_ = std::make_unique<codec::DeadLetterFile>(invocation.text("dead-letter"));
  VARPULIS_TRY(pass->reader_, open_events(rules, paths, invocation, pass->dead_letters_.get(), session));
  return pass;
}

Result<void> DetectionPass::run(const Detection::AlertUse& use, Session& session) {
  const auto start = std::chrono::steady_clock::now();
  ProgressLine line(session.error);
  const Detection::AlertUse counting = [&](const detect::Alert& alert, std::size_t file) {
    ++alerts_;
    if (session.out.is_terminal()) line.clear();
    use(alert, file);
  };
  WarningReader reader(*reader_, session);
  const auto pass =
      detection_.run(reader, {.alert = counting,
                              .is_interrupted = [&] { return session.interrupted.load(); },
                              .wants_alerts = [&] { return session.out.is_open(); },
                              .progress = [&](std::uint64_t read) { line.update(read, reader_->progress()); }});
  line.clear();
  seconds_ = std::chrono::duration<double>(std::chrono::steady_clock::now() - start).count();
  const Result<void> closed = dead_letters_ ? dead_letters_->close() : Result<void>();
  if (!pass) return pass.error();
  events_ = pass->events;
  if (pass->interrupted)
    session.error.write(
        "Interrupted: the remaining input was skipped, and open windows and partial matches were closed\n");
  return closed;
}

void DetectionPass::write_summary(std::vector<std::string> losses, Session& session) const {
  InputFindings().tell(*reader_, session);
  for (const std::string& line : detection_.warnings()) session.error.write(fmt::format("warning: {}\n", line));
  RunSummary summary;
  summary.events = events_;
  summary.outputs = alerts_;
  summary.output_word = "alert";
  summary.read = reader_->counts();
  if (dead_letters_ && dead_letters_->written() > 0) summary.dead_letter_file = dead_letters_->path();
  summary.losses = detection_.losses();
  summary.losses.insert(summary.losses.end(), std::make_move_iterator(losses.begin()), std::make_move_iterator(losses.end()));
  if (session.error.is_terminal()) summary.seconds = seconds_;
  session.error.write(summary_text(summary));
}

}  // namespace varpulis::app
