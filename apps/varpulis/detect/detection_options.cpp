#include "apps/varpulis/detect/detection_options.h"

#include "apps/options/input_options.h"
#include "apps/options/thread_options.h"
#include "apps/varpulis/cli/credentials.h"
#include "apps/varpulis/input/input_findings.h"
#include "apps/varpulis/input/program_file.h"
#include "apps/varpulis/input/rule_source.h"
#include "apps/varpulis/run/coverage_report.h"
#include "vpl/render_text.h"

namespace varpulis::app {

std::vector<Option> with_detection_options(std::vector<Option> own) {
  std::vector<Option> options = {
      {.name = "rules",
       .letter = 'r',
       .kind = ValueKind::file,
       .value_name = "PATH",
       .summary =
           "VPL or SQL file, or a directory to search recursively for .vpl files and Sigma rules; may be repeated",
       .required = true,
       .repeated = true}};
  const Option skip = {.name = "skip-invalid", .summary = "Skip invalid rule files with a warning instead of failing"};
  own = with_sigma_options(std::move(own));
  own.push_back(skip);
  own.push_back(credentials_option());
  own.push_back(equal_times_option());
  for (std::vector<Option> more : {std::move(own), input_options(detection_format_option), plain_engine_options()}) {
    options.insert(options.end(), std::make_move_iterator(more.begin()), std::make_move_iterator(more.end()));
  }
  for (Option& option : options) {
    if (option.name == "threads")
      option.summary =
          "Number of threads that decode large files and evaluate the rules on them, which never affects the alerts. "
          "Default: all available cores";
    if (option.name != "workers") continue;
    option.summary = "Same as --threads, but the rules also run in parallel on small inputs and pipes";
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
  settings.pool = std::make_shared<os::ThreadPool>(threads_of(invocation));
  VARPULIS_TRY(settings.sigma, sigma_settings_of(invocation));
  settings.translated = [&](const detect::SigmaRules& sigma) {
    report_untranslated(sigma, invocation.has("verbose"), session);
  };
  report_skipped_sql(invocation.all("rules"), session);
  VARPULIS_TRY(RuleFiles rules, load_rule_files(invocation.all("rules"), session.catalog, settings));
  for (const std::string& line : contrary_declarations(rules.files)) session.error.write(fmt::format("warning: {}\n", line));
  return rules;
}

Result<std::unique_ptr<DetectionPass>> DetectionPass::open(const RuleFiles& rules, const std::vector<std::string>& paths,
                                                           const Invocation& invocation, Session& session) {
  Detection::Options options;
  options.engine = engine_options_of(invocation);
  options.shows_origins = invocation.has("provenance");
  const auto parallel =
      parallel_reading(threads_of(invocation), rules.rules(), rules.files.size() == 1 ? rules.files[0].plan : nullptr);
  options.pool = parallel->pool;
  options.starts_threads = invocation.has("workers");
  std::size_t most = SIZE_MAX;
  for (const detect::RuleFile& file : rules.files) most = std::min(most, engine::epoch_events_max(*file.plan));
  options.epoch_size = epoch_size_of(invocation, rules.rules(), most);
  std::unique_ptr<DetectionPass> pass(new DetectionPass(rules, options));
  if (keeps_bad_records(invocation)) pass->dead_letters_ = std::make_unique<codec::DeadLetterFile>(invocation.text("dead-letter"));
  VARPULIS_TRY(pass->input_,
               open_detection_input(rules, paths, invocation, pass->dead_letters_.get(), parallel, session));
  pass->is_verbose_ = invocation.has("verbose");
  pass->is_strict_ = invocation.has("strict");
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
  WarningReader reader(*input_.reader, session);
  const auto pass =
      detection_.run(reader, {.alert = counting,
                              .is_interrupted = [&] { return session.interrupted.load(); },
                              .wants_alerts = [&] { return session.out.is_open(); },
                              .progress = [&](std::uint64_t read) { line.update(read, input_.reader->progress()); }});
  line.clear();
  seconds_ = std::chrono::duration<double>(std::chrono::steady_clock::now() - start).count();
  const Result<void> closed = dead_letters_ ? dead_letters_->close() : Result<void>();
  if (!pass) return pass.error();
  events_ = pass->events;
  if (input_.is_decoded_twice) events_ = sigma_events();
  if (pass->interrupted)
    session.error.write(
        "Interrupted: the remaining input was skipped, and open windows and partial matches were closed\n");
  VARPULIS_CHECK(closed);
  if (rules_.sigma.rules.empty()) return {};
  coverage_ = engine::rule_coverage(*rules_.files.back().plan, detection_.statistics(rules_.files.size() - 1));
  // VPL rules beside the Sigma rules may have applied.
  return coverage_ ? check_coverage(*coverage_, is_strict_ && rules_.files.size() == 1, session) : Result<void>();
}

std::uint64_t DetectionPass::sigma_events() const {
  const auto file = std::ranges::find_if(rules_.files, &is_sigma_program);
  return detection_.statistics(static_cast<std::size_t>(file - rules_.files.begin())).streams.front().rows_in;
}

void DetectionPass::write_summary(std::vector<std::string> losses, Session& session) const {
  InputFindings().tell(*input_.reader, session);
  for (const std::string& line : detection_.warnings()) session.error.write(fmt::format("warning: {}\n", line));
  RunSummary summary;
  summary.events = events_;
  summary.outputs = alerts_;
  summary.output_word = "alert";
  summary.read = input_.reader->counts();
  if (dead_letters_ && dead_letters_->written() > 0) summary.dead_letter_file = dead_letters_->path();
  summary.losses = detection_.losses();
  summary.losses.insert(summary.losses.end(), std::make_move_iterator(losses.begin()), std::make_move_iterator(losses.end()));
  if (session.error.is_terminal()) summary.seconds = seconds_;
  session.error.write(summary_text(summary));
  if (input_.is_decoded_twice && summary.read.bad_records > 0)
    session.error.write(
        "note: Sigma rules and VPL rules decode the input separately, and bad records count for each\n");
  if (!rules_.sigma.empty()) session.error.write(translation_summary(rules_.sigma));
  if (coverage_) session.error.write(coverage_text(*coverage_, is_verbose_));
}

}  // namespace varpulis::app
