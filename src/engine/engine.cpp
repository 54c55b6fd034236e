#include "engine/engine.h"

#include <algorithm>

#include "base/hinted_message.h"
#include "catalog/alert_envelope.h"
#include "engine/linked_tasks.h"
#include "engine/operator_labels.h"
#include "engine/output_time_probe.h"
#include "runtime/graph.h"
#include "runtime/shared_resources.h"

namespace varpulis::engine {
namespace {

/// Of a saved state: how many outputs there were.
constexpr std::string_view outputs_part = "outputs";

/// Operators report only what is wrong with their state; the remedy is the same for all of them.
Error corrupt_state_error(const std::string& fault) {
  return Error(
      ErrorCode::invalid_data,
      with_default_hint(fault,
                        "restore the state from a backup (on a server: `varpulis restore`); without one, start with "
                        "empty state: use a new state directory, or delete and redeploy the pipeline"));
}

template <typename T>
Result<T> with_restore_hint(Result<T> loaded) {
  if (loaded.ok() || loaded.error().code() != ErrorCode::invalid_data) return loaded;
  return corrupt_state_error(loaded.error().message());
}

std::vector<TaskStatistics> statistics_of_tasks(const runtime::TaskSet& tasks) {
  constexpr std::size_t top_keys = 5;
  std::vector<TaskStatistics> all(tasks.count());
  for (std::uint32_t task = 0; task < all.size(); ++task) {
    all[task] = {.events = tasks.load_of(task).events,
                 .state_bytes = tasks.state_bytes(task),
                 .top_keys = tasks.load_of(task).keys.top(top_keys)};
  }
  return all;
}

}  // namespace

struct Engine::Implementation final : runtime::EffectSink {
  Implementation(std::shared_ptr<const plan::Plan> from, const EngineOptions& with, OutputSink& to)
      : plan(std::move(from)), sink(to), options(with), graph(make_graph(plan)) {}

  [[nodiscard]] std::unique_ptr<runtime::Graph> make_graph(std::shared_ptr<const plan::Plan> of) const {
    const bool observed = looks_on(options);
    runtime::GraphOptions with{.seed = options.seed,
                               .function_limits = options.function_limits,
                               .matches_max = options.matches_max,
                               .state_max = options.state_max,
                               .memory_budget = options.memory_budget,
                               .idle_timeout = options.idle_timeout,
                               .max_delay = options.max_delay,
                               .pattern_observer = options.pattern_observer,
                               .answers = options.answers,
                               .late_observer = options.late_observer,
                               .step_everything = options.step_everything};
    std::unique_ptr<runtime::TaskSet> tasks;
    if (options.partitions > 1 && options.pattern_observer == nullptr && !options.step_everything)
      tasks = link_tasks(of, with, std::min(options.partitions, runtime::Graph::shards_limit), options.task_linker);
    if (!observed && !tasks) {
      with.workers = options.workers;
      with.cores = options.cores;
      with.use_contexts = options.use_contexts;
    }
    if (const auto* const shared = dynamic_cast<const runtime::SharedResources*>(&sink)) {
      with.prefilter = shared->prefilter();
      const bool shares_state = !of->lookups.empty() || options.answers != nullptr || options.late_observer != nullptr;
      if (!observed && !tasks && !shares_state) with.parallel_for = shared->parallel_for();
    }
    return std::make_unique<runtime::Graph>(std::move(of), with, std::move(tasks));
  }

  /// Observers are called by one thread.
  [[nodiscard]] static bool looks_on(const EngineOptions& options) { return options.stage_observer != nullptr || options.pattern_observer != nullptr; }
  [[nodiscard]] std::string_view name(std::uint32_t stage) const { return plan->stages[stage].name; }

  void output(std::uint32_t stage, const data::Rows& rows, std::size_t begin, std::size_t count) override {
    given_out += count;
    handed_out.outputs += count;
    sink.rows_origin(rows.types ? std::string_view() : name(stage));
    sink.output(rows, begin, count);
  }
  void write(std::uint32_t stage, std::size_t to, const data::Rows& rows, std::size_t begin,
             std::size_t count) override {
    given_out += count;
    sink.rows_origin(name(stage));
    sink.write(to, rows, begin, count);
  }
  void print(std::uint32_t, std::string_view line) override {
    ++given_out;
    sink.print(line);
  }
  void log(std::uint32_t stage, catalog::LogLevel level, std::string_view line) override {
    ++given_out;
    sink.log(level, name(stage), line);
  }
  void alert_origin(const catalog::AlertOrigin& origin) override { sink.alert_origin(origin); }
  void alert(std::uint32_t stage, std::uint64_t /*root*/, EventTime /*time*/, std::string_view message,
             std::string_view webhook) override {
    ++given_out;
    const auto [receiver, lifecycle] = catalog::AlertEnvelope::decode(webhook);
    if (auto* const observer = dynamic_cast<catalog::AlertLifecycleObserver*>(&sink))
      observer->alert_lifecycle(name(stage), lifecycle, message);
    if (!lifecycle.resolves) return sink.alert(name(stage), message, receiver);
    const std::string key = lifecycle.key.value_or("");
    sink.log(catalog::LogLevel::info, name(stage),
             fmt::format("resolved {}{}{}: {}", lifecycle.name, key.empty() ? "" : " for ", key, message));
  }
  void warning(std::uint32_t stage, std::string_view message) override {
    ++given_out;
    sink.warning(name(stage), message);
  }
  void match(std::uint32_t, const catalog::MatchRecord& record) override { sink.match(record); }
  void end_epoch(std::uint64_t next_position) override {
    handed_out.position = next_position;
    sink.end_epoch(handed_out);
  }

  /// A loaded state goes on from so many outputs.
  void go_on(std::uint64_t outputs) {
    handed_out.outputs = outputs;
    end_epoch(graph->next_position());
  }
  [[nodiscard]] std::uint64_t outputs_of_streams() const {
    std::uint64_t outputs = 0;
    for (const plan::Stage& stage : plan->stages) outputs += graph->counts(stage.rank).outputs;
    return outputs;
  }

  std::shared_ptr<const plan::Plan> plan;
  OutputSink& sink;
  OutputTimeProbe* probe = dynamic_cast<OutputTimeProbe*>(&sink);
  EngineOptions options;
  std::uint64_t given_out = 0;
  HandedOut handed_out;
  std::vector<std::vector<std::string>> labels;  // operator_labels() of the graph, once statistics() has run
  std::unique_ptr<runtime::Graph> graph;
};

Engine::Engine(std::shared_ptr<const plan::Plan> plan, const EngineOptions& options, OutputSink& sink)
    : implementation_(std::make_unique<Implementation>(std::move(plan), options, sink)) {}

Engine::~Engine() = default;

const data::Projection& Engine::projection() const { return implementation_->plan->projection; }

std::int64_t Engine::idle_timeout() const {
  return implementation_->plan->input.idle_timeout.value_or(implementation_->options.idle_timeout);
}

const plan::Plan& Engine::plan() const { return *implementation_->plan; }

void Engine::feed(const data::Epoch& epoch) { implementation_->graph->run(epoch, *implementation_, implementation_->options.stage_observer); }

void Engine::observe_stages(runtime::StageObserver* observer) { implementation_->options.stage_observer = observer; }

std::uint64_t Engine::given_out() const { return implementation_->given_out; }

void Engine::drain() const {
  implementation_->graph->drain(*implementation_);
  if (OutputTimeProbe* const probe = implementation_->probe; probe != nullptr && probe->asked_)
    probe->answer_ = implementation_->graph->output_time(*probe->asked_);
}

std::span<const std::string> Engine::notes() const { return implementation_->graph->notes(); }
std::size_t Engine::threads() const { return implementation_->graph->threads(); }

void Engine::finish() { implementation_->graph->finish(*implementation_, implementation_->options.stage_observer); }

Result<void> Engine::check() const {
  const runtime::TaskSet* const tasks = implementation_->graph->tasks();
  return tasks == nullptr ? Result<void>() : tasks->check();
}

std::uint64_t Engine::next_position() const { return implementation_->graph->next_position(); }

std::uint64_t Engine::events() const { return implementation_->graph->events(); }

std::optional<EventTime> Engine::wakes_at(const std::function<EventTime(const plan::Stage&)>& silent_from) const {
  drain();
  return implementation_->graph->wakes_at(silent_from);
}

EventTime Engine::clock() const { return implementation_->graph->clock(); }

Statistics Engine::statistics() const {
  drain();
  Statistics statistics;
  statistics.events = events();
  const runtime::Graph& graph = *implementation_->graph;
  if (implementation_->labels.empty()) implementation_->labels = operator_labels(graph.plan());
  statistics.streams.resize(graph.plan().stages.size());
  for (const plan::Stage& stage : graph.plan().stages) {
    const runtime::StageRunner::Counts counts = graph.counts(stage.rank);
    StreamStatistics& stream = statistics.streams[stage.declaration];
    stream.name = stage.name;
    stream.rows_in = counts.rows_in;
    stream.rows_out = counts.rows_out;
    stream.outputs = counts.outputs;
    stream.counters.assign(counts.counters.begin(), counts.counters.end());
    stream.named.assign(counts.named.begin(), counts.named.end());
    const runtime::StageTime& time = graph.time(stage.rank);
    if (graph.follows_time(stage.rank) && time.time() > EventTime::min()) {
      stream.time = time.time();
      // Of a single name there is nothing to choose.
      if (stage.inputs.size() > 1) stream.held_back_by = time.held_back_by();
      if (const auto holder = implementation_->graph->held_back_by(stage.rank)) {
        stream.time = holder->time > EventTime::min() ? std::optional(holder->time) : std::nullopt;
        stream.held_back_by = graph.plan().stages[holder->rank].name;
      }
    }
    const std::vector<catalog::StateUsage> usage = graph.usage(stage.rank);
    for (std::size_t op = 0; op < usage.size(); ++op) {
      stream.operators.push_back({.text = implementation_->labels[stage.rank][op],
                                  .rows_in = counts.operators[op].first,
                                  .rows_out = counts.operators[op].second,
                                  .state = usage[op]});
      const std::uint64_t keys = std::max(stream.state.keys, usage[op].keys);
      stream.state += usage[op];
      stream.state.keys = keys;
    }
    stream.peak_state_bytes = implementation_->graph->peaks().update(stage.rank, stream.state.bytes);
    if (const forecast::Calibration* calibration = graph.calibration(stage.rank)) stream.forecasts = *calibration;
    statistics.outputs += counts.outputs;
  }
  if (graph.tasks() != nullptr) statistics.tasks = statistics_of_tasks(*graph.tasks());
  return statistics;
}

void Engine::save(state::SavedStateWriter& to) const {
  drain();
  implementation_->graph->save(to);
  if (!check()) return;  // load() rejects a state without the output count
  state::SnapshotWriter outputs;
  outputs.put(implementation_->handed_out.outputs);
  to.add({.stream = {}, .part = std::string(outputs_part), .key = {}, .fingerprint = {}}, outputs.bytes());
}

std::string Engine::save() const {
  std::string bytes;
  state::SavedStateWriter to([&](std::string_view more) { bytes += more; });
  save(to);
  to.finish();
  return bytes;
}

Result<std::vector<plan::StreamChange>> Engine::load(const state::SavedState& from) {
  VARPULIS_TRY(std::vector<plan::StreamChange> changes, with_restore_hint(implementation_->graph->load(from)));
  const auto is = [](plan::StreamChange::Fate fate) { return [fate](const plan::StreamChange& change) { return change.fate == fate; }; };
  using Fate = plan::StreamChange::Fate;
  if (!implementation_->options.owns_saved_state && std::ranges::any_of(changes, is(Fate::is_gone)) &&
      std::ranges::all_of(changes,
                          [&](const auto& each) { return is(Fate::is_gone)(each) || is(Fate::is_new)(each); })) {
    return Error(ErrorCode::version_mismatch,
                 "the saved state belongs to a different program: none of its streams match. Hint: use the original "
                 "program, or start with empty state in a new state directory");
  }
  std::uint64_t outputs = 0;
  const state::Blob* const blob = from.find({}, outputs_part);
  if (blob == nullptr) return corrupt_state_error("the saved state is corrupt: the output count is missing");
  VARPULIS_CHECK(with_restore_hint(state::SnapshotReader(blob->bytes).get(outputs)));
  implementation_->go_on(outputs);
  return changes;
}

Result<std::vector<plan::StreamChange>> Engine::load(std::string_view snapshot) {
  if (snapshot.starts_with(state::SavedState::any_magic)) {
    VARPULIS_TRY(const state::SavedState from, state::SavedState::open(snapshot));
    return load(from);
  }
  state::SnapshotReader reader(snapshot);
  VARPULIS_CHECK(with_restore_hint(implementation_->graph->load_release_0_1(reader)));
  if (!reader.at_end()) return corrupt_state_error("corrupt snapshot: unexpected trailing data");
  implementation_->go_on(implementation_->outputs_of_streams());
  return std::vector<plan::StreamChange>();
}

Result<std::vector<plan::StreamChange>> Engine::reload(std::shared_ptr<const plan::Plan> plan) {
  const std::string kept = save();
  VARPULIS_CHECK(check());
  VARPULIS_TRY(const state::SavedState from, state::SavedState::open(kept));
  std::unique_ptr<runtime::Graph> next = implementation_->make_graph(plan);
  VARPULIS_TRY(std::vector<plan::StreamChange> changes, next->load(from));
  implementation_->plan = std::move(plan);
  implementation_->graph = std::move(next);
  implementation_->labels.clear();
  return changes;
}

Result<void> Engine::set_variable(std::string_view name, data::Value value) {
  drain();
  auto& entries = implementation_->graph->globals().entries;
  const auto entry = std::ranges::find(entries, name, &catalog::Globals::Entry::name);
  if (entry == entries.end())
    return Error(ErrorCode::not_found, fmt::format("unknown variable '{}'. Hint: check the name, or declare it with "
                                                   "`var` in the program",
                                                   name));
  if (!entry->is_mutable)
    return Error(ErrorCode::permission_denied,
                 fmt::format("cannot set '{}' because it is immutable. Hint: declare it with `var`", name));
  entry->value = std::move(value);
  if (runtime::TaskSet* const tasks = implementation_->graph->tasks()) tasks->note_changed_variables();
  return {};
}

std::optional<data::Value> Engine::variable(std::string_view name) const {
  const catalog::Globals::Entry* entry = implementation_->graph->globals().find(name);
  if (entry == nullptr) return std::nullopt;
  return entry->value;
}

}  // namespace varpulis::engine
