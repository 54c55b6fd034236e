#include "apps/varpulis/verify/compared_events.h"

#include <filesystem>

#include "apps/options/absent_types.h"
#include "apps/options/input_options.h"
#include "apps/varpulis/input/rule_source.h"
#include "apps/varpulis/run/run_options.h"
#include "base/digits.h"
#include "input/merge.h"
#include "input/ordering.h"
#include "os/text_file.h"

namespace varpulis::app {
namespace {

constexpr std::string_view compared_format = "input-format";

}  // namespace

std::vector<Option> with_comparison_options(std::vector<Option> own) {
  own.push_back({.name = "ignore",
                 .kind = ValueKind::text,
                 .value_name = "FIELDS",
                 .summary = "Alert fields to ignore when comparing, such as id,score. message and severity also cover "
                            "the arguments of .alert",
                 .repeated = true});
  own.push_back(choice_option("order", "ORDER", {"arrival", "time"},
                              "Processing order of events. arrival: file order, as in run; time: sorted by timestamp")
                    .or_default("arrival"));
  own.push_back(equal_times_option());
  for (std::vector<Option> more : {input_options(compared_format), plain_engine_options()}) {
    for (Option& each : more) {
      const bool has_no_use =
          each.name == "dead-letter" || each.name == "batch-size" || each.name == "workers" || each.name == "threads";
      if (!has_no_use && std::ranges::find(own, each.name, &Option::name) == own.end()) own.push_back(std::move(each));
    }
  }
  return own;
}

ComparedEvents::ComparedEvents(Invocation invocation, Session& session)
    : invocation_(std::move(invocation)), session_(session), clock_(session.interrupted) {}

Result<std::unique_ptr<ComparedEvents>> ComparedEvents::open(const std::vector<std::string>& paths,
                                                             const Invocation& invocation, Session& session) {
  auto events = std::make_unique<ComparedEvents>(invocation, session);
  if (invocation.gave("tie-order") && invocation.text("order") != "time")
    return Error(ErrorCode::invalid_argument,
                 "--tie-order has no effect unless events are sorted. Hint: add --order time");
  for (const std::string& path : paths) {
    std::error_code error;
    const bool is_program = !invocation.positionals.empty() && path == invocation.positionals.front();
    const bool is_event_folder = !is_program && std::filesystem::is_directory(path, error) &&
                                 !std::filesystem::exists(path + "/program/files", error);
    if (is_event_folder || !replay::names_recording(path)) VARPULIS_CHECK(events->add_file(path));
    else if (paths.size() == 1) VARPULIS_CHECK(events->open_recording(path));
    else
      return Error(ErrorCode::invalid_argument, fmt::format("{} is treated as a recording and cannot be combined with "
                                                            "other event inputs. Hint: pass either one recording or "
                                                            "event files",
                                                            path));
  }
  // One thread: programs are looked at while they run.
  events->invocation_.set("workers", "1");
  events->setup_.engine = engine_options_of(events->invocation_);
  events->setup_.is_interrupted = [&session] { return session.interrupted.load(); };
  events->setup_.ignored.fields = invocation.items("ignore");
  return events;
}

Result<void> ComparedEvents::add_file(const std::string& path) {
  codec::ReaderOptions& input = inputs_.emplace_back(reader_options(invocation_, path, compared_format));
  input.bad_records = this;
  std::error_code error;
  // A pipe can be read only once.
  if (path == "-" || std::filesystem::is_other(path, error)) { VARPULIS_TRY(input.text, os::read_file(path)); }
  return {};
}

Result<void> ComparedEvents::open_recording(const std::string& path) {
  if (invocation_.text("order") == "time")
    return Error(
        ErrorCode::invalid_argument,
        "--order time cannot be used with a recording, which is replayed in arrival order. Hint: omit --order");
  // What the recorded run called `--format` is about its events.
  invocation_.set("format", invocation_.text(compared_format));
  VARPULIS_TRY(recording_, load_recording(path, invocation_, session_));
  inputs_.push_back(reader_options(invocation_, ""));
  inputs_.back().bad_records = this;
  recorded_plan_ = compile(recording_->program(), sema::Purpose::simulate, session_).plan;
  if (!recorded_plan_)
    return Error(
        ErrorCode::invalid_argument,
        fmt::format("the program recorded in {} has errors. Hint: run `varpulis replay` on the recording to see them",
                    path));
  std::vector<std::string> damaged;
  VARPULIS_TRY(std::optional<live::Checkpoint> start, recording_->start().latest(damaged));
  if (!damaged.empty())
    return Error(ErrorCode::invalid_argument,
                 fmt::format("the initial state of recording {} is corrupt. Hint: use an intact copy, or record "
                             "again with `varpulis run --record DIR`",
                             path));
  if (start && recording_->first_position() > 0) {
    setup_.state = std::string(start->engine_bytes());
    start_ = std::move(start->inputs);
  }
  setup_.has_ended = [](const codec::EventReader& of) { return static_cast<const live::Intake&>(of).has_seen_end(); };
  return {};
}

Result<whynot::Case> ComparedEvents::program(const std::string& path) {
  ProgramText text{.name = path, .text = {}};
  if (recording_ && replay::names_recording(path) && !has_sigma_rules(path)) {
    text = recording_->program();
  } else {
    VARPULIS_TRY(text, read_rules(path, invocation_, session_));
    if (recording_) text.answers = recording_->answers();
    text.input_ends = !recording_;
  }
  const std::shared_ptr<const plan::Plan> plan = load(text, sema::Purpose::simulate, session_);
  if (!plan) return Error(ErrorCode::invalid_argument, fmt::format("cannot run {}. Hint: fix the errors above", path));
  if (recording_ && !replay::names_recording(path) && !plan->lookups.empty())
    tell("note", "`.enrich` uses the recorded lookup results; lookups that were not recorded fail");
  return case_of(text, [this](const plan::Plan& of) { return reader(of); }, session_, outside_of(session_));
}

Result<std::unique_ptr<codec::EventReader>> ComparedEvents::reader(const plan::Plan& plan) {
  std::vector<codec::ReaderOptions> inputs = inputs_;
  for (codec::ReaderOptions& input : inputs) use_declarations(input, plan);
  // The messages belong to the sources of the program that took them in.
  if (recording_) {
    VARPULIS_TRY(auto replayed, recording_->read(*recorded_plan_, session_.catalog, clock_, {.input = inputs.front()}));
    // The start has the events that waited in the merge, and what was known of the clocks.
    if (codec::Resumption resumption; !start_.empty()) VARPULIS_CHECK(replayed->resume(start_, resumption));
    return replayed;
  }
  if (invocation_.has("order") ? invocation_.text("order") == "time" : plan.sql.needs_time_order)
    return codec::open_ordered_reader(inputs, {.temporary_directory = session_.temporary_directory()});
  return inputs.size() == 1 ? codec::open_reader(inputs.front()) : codec::open_merged_reader(inputs);
}

void ComparedEvents::add(const codec::BadRecord& record) {
  if (first_bad_record_.empty()) first_bad_record_ = fmt::format("{}:{}: {}", record.source, record.line, record.cause);
}

void ComparedEvents::tell(std::string_view kind, const std::string& text) {
  if (told_.insert(text).second) session_.error.write(fmt::format("{}: {}\n", kind, session_.error.shown(text)));
}

compare::RunWatcher ComparedEvents::teller() {
  return [this](const compare::Run& run, const plan::Plan& plan) {
    for (const codec::Finding& finding : run.reader().findings())
      tell(finding.severity == Severity::note ? "note" : "warning", finding.text);
    if (const std::uint64_t bad = run.reader().counts().bad_records; bad > 0)
      tell("warning", fmt::format("malformed records skipped: {}; the first is {}", grouped(bad), first_bad_record_));
    for (const std::string& line : absent_types(plan.projection, run.types_occurred())) tell("warning", line);
    if (run.events() == 0)
      tell("warning",
           "the input contains no events, so nothing was compared. Hint: check the event files and their format");
  };
}

}  // namespace varpulis::app
