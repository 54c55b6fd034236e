#include "detect/detection.h"

#include <queue>

#include "detect/raised_severities.h"
#include "engine/loss_report.h"
#include "engine/match_origins.h"
#include "runtime/prefilter.h"
#include "runtime/shared_resources.h"

namespace varpulis::detect {
namespace {

/// Null: there is only one thread.
ParallelFor parallel_for_of(const Detection::Options& options) {
  if (!options.pool || options.pool->threads() < 2) return nullptr;
  return [pool = options.pool, starts = options.starts_threads](std::size_t count,
                                                                const std::function<void(std::size_t)>& work) {
    if (count > 1 && (starts || pool->has_started())) pool->for_each(count, work);
    else sequential_for(count, work);
  };
}

}  // namespace

/// What came out of a rule file's engine in this epoch. Used by one thread at a time.
class Detection::RuleRun final : public engine::OutputSink, public runtime::SharedResources {
 public:
  RuleRun(const RuleFile& file, const Options& options, std::shared_ptr<runtime::Prefilter> shared)
      : file_(file),
        prefilter_(std::move(shared)),
        parallel_for_(parallel_for_of(options)),
        unsent_(file.plan->sinks.size(), 0) {
    if (options.shows_origins) origins_.emplace(*file.plan);
  }

  [[nodiscard]] std::shared_ptr<runtime::Prefilter> prefilter() const override { return prefilter_; }
  [[nodiscard]] ParallelFor parallel_for() const override { return parallel_for_; }
  void rows_origin(std::string_view stream) override { stream_ = stream; }
  void output(const data::Rows& rows, std::size_t begin, std::size_t count) override {
    if (origins_)
      outputs_.push_back({.rows = origins_->of(rows, begin, count), .at = 0, .end = count, .stream = stream_});
    else outputs_.push_back({.rows = rows, .at = begin, .end = begin + count, .stream = stream_});
  }
  void match(const catalog::MatchRecord& record) override {
    if (origins_) origins_->add(record);
  }
  void print(std::string_view) override { ++lines_; }
  void log(catalog::LogLevel, std::string_view, std::string_view) override { ++lines_; }
  void alert_origin(const catalog::AlertOrigin& origin) override { next_alert_ = origin; }
  void alert(std::string_view stream, std::string_view, std::string_view) override {
    ++lines_;
    severities_.add_alert(stream, next_alert_);
  }
  void warning(std::string_view stream, std::string_view message) override {
    warnings_.push_back(fmt::format("{}: {}: {}", file_.path, stream, message));
  }
  void write(std::size_t sink, const data::Rows&, std::size_t, std::size_t count) override {
    if (!file_.plan->sinks[sink].for_alerts) unsent_[sink] += count;
  }

  [[nodiscard]] const std::vector<std::string>& warnings() const { return warnings_; }

  /// Before the first take().
  void pair_with_alerts() {
    if (!severities_.has_arguments()) return;
    for (const Outputs& each : outputs_) {
      for (std::size_t i = each.at; i < each.end; ++i) severities_.add_output(each.stream, each.rows, i);
    }
  }
  [[nodiscard]] bool has_next() const { return next_ < outputs_.size(); }
  /// Position and deadline of the next row.
  [[nodiscard]] std::pair<std::uint32_t, std::int64_t> place() const {
    const Outputs& outputs = outputs_[next_];
    return {outputs.rows.position(outputs.at), outputs.rows.deadline(outputs.at)};
  }
  [[nodiscard]] Alert take() {
    Outputs& outputs = outputs_[next_];
    std::string raised =
        severities_.has_arguments() ? severities_.take(outputs.stream, outputs.rows, outputs.at) : std::string();
    Alert alert =
        make_alert(outputs.rows, outputs.at, file_.path_of(outputs.rows.type_of(outputs.at)), std::move(raised));
    if (++outputs.at == outputs.end) ++next_;
    return alert;
  }
  void clear() {
    outputs_.clear();
    severities_ = {};
    next_ = 0;
  }

  void append_losses(const engine::Statistics& statistics, std::vector<std::string>& lines) const {
    for (const std::string& loss : engine::loss_report(statistics)) lines.push_back(fmt::format("{}: {}", file_.path, loss));
    for (std::size_t i = 0; i < unsent_.size(); ++i) {
      if (unsent_[i] == 0) continue;
      lines.push_back(fmt::format("{}: {} rows for the connector {} were not sent: this command opens no connectors", file_.path, unsent_[i],
                                  file_.plan->sinks[i].connector));
    }
    if (origins_) {
      for (const std::string& loss : origins_->losses()) lines.push_back(fmt::format("{}: {}", file_.path, loss));
    }
    if (lines_ > 0)
      lines.push_back(fmt::format(
          "{}: {} lines from .print, .log and .alert were not shown. Hint: use `varpulis simulate` to see them",
          file_.path, lines_));
  }

 private:
  struct Outputs {
    data::Rows rows;
    std::size_t at, end;
    std::string_view stream;  // owned by the plan
  };
  const RuleFile& file_;
  std::shared_ptr<runtime::Prefilter> prefilter_;
  ParallelFor parallel_for_;
  std::optional<engine::MatchOrigins> origins_;
  std::vector<Outputs> outputs_;
  std::size_t next_ = 0;  // in outputs_
  std::string_view stream_;  // of the next output
  catalog::AlertOrigin next_alert_;
  RaisedSeverities severities_;
  std::vector<std::string> warnings_;
  std::vector<std::uint64_t> unsent_;  // by sink
  std::uint64_t lines_ = 0;
};

/// Brings what the engines gave in an epoch into one order.
class Detection::Merge final : public live::Outlets {
 public:
  explicit Merge(const std::vector<std::unique_ptr<RuleRun>>& runs) : runs_(runs) {}
  /// They outlive the run.
  void begin(const Callbacks& callbacks) { callbacks_ = &callbacks; }
  Result<bool> pass_on(bool) override {
    hand_out();
    return callbacks_->wants_alerts();
  }
  Result<bool> secure(std::uint64_t) override { return pass_on(true); }

  void hand_out() {
    using Head = std::tuple<std::uint32_t, std::int64_t, std::size_t>;  // position, deadline, file
    std::priority_queue<Head, std::vector<Head>, std::greater<>> heads;
    const auto push = [&](std::size_t file) {
      if (!runs_[file]->has_next()) return;
      const auto [position, deadline] = runs_[file]->place();
      heads.emplace(position, deadline, file);
    };
    for (const auto& run : runs_) run->pair_with_alerts();
    for (std::size_t file = 0; file < runs_.size(); ++file) push(file);
    while (!heads.empty()) {
      const std::size_t file = std::get<std::size_t>(heads.top());
      heads.pop();
      callbacks_->alert(runs_[file]->take(), file);
      push(file);
    }
    for (const auto& run : runs_) run->clear();
  }

 private:
  const std::vector<std::unique_ptr<RuleRun>>& runs_;
  const Callbacks* callbacks_ = nullptr;
};

Detection::Detection(const std::vector<RuleFile>& files, const Options& options) : files_(files), merge_(std::make_unique<Merge>(runs_)) {
  engine::EngineOptions engine_options = options.engine;
  engine_options.workers = 1;
  std::vector<const plan::Plan*> plans;
  plans.reserve(files_.size());
  for (const RuleFile& file : files_) plans.push_back(file.plan.get());
  const std::shared_ptr<runtime::Prefilter> prefilter =
      runtime::Prefilter::make(plans, options.pool ? options.pool->threads() : 1);
  live::Deployment::Engines engines;
  for (const RuleFile& file : files_) {
    runs_.push_back(std::make_unique<RuleRun>(file, options, prefilter));
    engines.push_back(std::make_unique<engine::Engine>(file.plan, engine_options, *runs_.back()));
  }
  deployment_ = std::make_unique<live::Deployment>(
      std::move(engines), live::Surroundings{.outlets = merge_.get()},
      live::Deployment::Options{.epoch_size = options.epoch_size, .executor = parallel_for_of(options)});
}

Detection::~Detection() = default;

Result<Detection::Pass> Detection::run(codec::EventReader& reader, const Callbacks& callbacks) {
  using Step = live::Deployment::Step;
  merge_->begin(callbacks);
  Step step = Step::went_on;
  while (step == Step::went_on && !callbacks.is_interrupted() && callbacks.wants_alerts()) {
    VARPULIS_TRY(step, deployment_->step(reader));
    callbacks.progress(deployment_->events());
  }
  deployment_->drain();
  const Pass pass{.events = deployment_->events(), .interrupted = callbacks.is_interrupted()};
  VARPULIS_CHECK(deployment_->end(reader, step == Step::input_ended || pass.interrupted));
  merge_->hand_out();
  return pass;
}

std::vector<Detection::Count> Detection::counts() const {
  std::vector<Count> counts;
  for (std::size_t file = 0; file < files_.size(); ++file) {
    const engine::Statistics statistics = deployment_->engine(file).statistics();
    for (const std::string& rule : files_[file].rules) {
      const auto stream = std::ranges::find(statistics.streams, rule, &engine::StreamStatistics::name);
      counts.push_back({.file = file, .rule = rule, .alerts = stream == statistics.streams.end() ? 0 : stream->outputs});
    }
  }
  return counts;
}

engine::Statistics Detection::statistics(std::size_t file) const { return deployment_->engine(file).statistics(); }

std::vector<std::string> Detection::losses() const {
  std::vector<std::string> lines;
  for (std::size_t file = 0; file < runs_.size(); ++file) runs_[file]->append_losses(deployment_->engine(file).statistics(), lines);
  return lines;
}

std::vector<std::string> Detection::warnings() const {
  std::vector<std::string> lines;
  for (const auto& run : runs_) lines.insert(lines.end(), run->warnings().begin(), run->warnings().end());
  return lines;
}

}  // namespace varpulis::detect
