#include "live/instance.h"

#include "base/hinted_message.h"
#include "live/backfill.h"
#include "live/input_declarations.h"
#include "live/instance_exit.h"
#include "live/kept_events.h"
#include "live/route_plan.h"
#include "live/source_monitor.h"
#include "live/sql_tables.h"
#include "live/task_plans.h"

namespace varpulis::live {

Instance::Instance(std::shared_ptr<const plan::Plan> plan, Surroundings surroundings, Options options)
    : plan_(std::move(plan)),
      surroundings_(std::move(surroundings)),
      options_(std::move(options)),
      exit_(std::make_unique<Exit>(*this)) {}

Instance::~Instance() = default;

Result<std::unique_ptr<Instance>> Instance::open(std::shared_ptr<const plan::Plan> plan, Surroundings surroundings,
                                                 Options options) {
  if (options.intake) VARPULIS_CHECK(check_unbounded_input(*plan));
  std::unique_ptr<Instance> made(new Instance(std::move(plan), std::move(surroundings), std::move(options)));
  const Surroundings& around = made->surroundings_;
  Options& how = made->options_;
  how.steps.needs_whole_objects = [own = made.get(),
                                   driver = how.steps.needs_whole_objects](const plan::Plan& running) {
    // A journal or a recording may turn out to contain a history in the middle of a read.
    if (own->backfill().has_history() || (own->intake_ && !own->intake_->has_started())) return true;
    return (own->surroundings_.checkpoints != nullptr && may_keep_events(running)) || (driver && driver(running));
  };
  if (!how.backfill) how.backfill = std::make_shared<Backfill>();
  how.steps.filter = std::bind_front(&Backfill::filter, how.backfill.get());
  made->input_.forward_to(how.backfill.get());
  if (around.journal != nullptr && how.intake && how.opens_sinks) {
    const bool keeps = how.intake->keeps;
    how.engine.answers = &made->answers_.emplace(
        *around.journal, AnswerJournal::Options{.reads = asks_others(*made->plan_), .keeps = keeps});
    // Answers stand in the journal in the order of their epochs only if threads do not run ahead.
    how.steps.answers_at_once = true;
    if (keeps) made->receipts_.emplace(*around.journal, *around.clock, around.dead_letters);
  }
  if (around.journal != nullptr)
    how.steps.journaled_bytes = [own = made.get()] { return own->intake_ ? own->intake_->bytes_read() : 0; };
  how.steps.holds_events = [own = made.get()] { return own->intake_ && own->intake_->holds_unjournaled_events(); };
  how.steps.release_held = [own = made.get()](data::EpochBuilder& builder, std::size_t positions_max) {
    Result<void> released = own->intake_->release_held(builder, positions_max);
    own->tell_news();
    return released;
  };
  how.steps.has_replica = around.generation > 0;
  // A forked process has neither the threads nor the connections of the tasks.
  if (how.partitions || how.engine.task_linker != nullptr) how.steps.saves_aside = false;
  how.steps.warn = [own = made.get()](std::string_view text) { own->tell(text, Severity::warning); };
  if (around.routes != nullptr) {
    how.steps.before_epoch = [out = made->exit_.get(), driver = how.steps.before_epoch](const data::Epoch& epoch) {
      if (driver) driver(epoch);
      out->begin_epoch(epoch);
    };
  }
  if (around.tell) how.engine.late_observer = &made->late_events_;
  if (how.intake && how.steps.is_live) made->start_monitor();
  if (how.steps.is_live) made->late_renewed_at_ = around.clock->now();
  if (how.intake) { VARPULIS_TRY(made->intake_, made->open_intake(made->plan_)); }
  how.backfill->forward_to(made->intake_ ? made->intake_.get() : how.reader.get());
  VARPULIS_TRY(made->ports_, made->open_ports(*made->plan_));
  made->deployment_.emplace(
      made->make_engine(made->plan_, how.engine.owns_saved_state, how.partitions),
      live::Surroundings{.clock = around.clock, .outlets = made->exit_.get(), .checkpoints = around.checkpoints},
      how.steps);
  return made;
}

void Instance::start_monitor() {
  monitor_ = std::make_unique<SourceMonitor>(*surroundings_.clock, late_events_);
  late_events_.watch_deadlines();
  options_.steps.before_epoch = [this, others = options_.steps.before_epoch](const data::Epoch& epoch) {
    if (is_monitoring() && !backfill().is_history()) {
      monitor_->observe(epoch, intake_->source_runs(), *plan_, engine());
      if (!intake_->outliers().empty()) monitor_->observe_outliers(epoch, *intake_, *plan_);
    } else {
      monitor_->reset();
    }
    if (others) others(epoch);
  };
}

void Instance::update_monitor(bool is_final) {
  if (!is_monitoring()) return;
  for (const std::string& warning : monitor_->update(*plan_, engine(), is_final)) tell(warning, Severity::warning);
}

std::vector<SourceQuality> Instance::source_quality() const {
  return monitor_ ? monitor_->statistics() : std::vector<SourceQuality>();
}

std::vector<ColumnSample> Instance::column_samples() const {
  return monitor_ ? monitor_->columns().samples() : std::vector<ColumnSample>();
}

Result<std::unique_ptr<Intake>> Instance::open_intake(const std::shared_ptr<const plan::Plan>& plan) {
  Intake::Options options = *options_.intake;
  const ReaderRole* const reader = reader_role(plan);
  use_declarations(options.input, reader == nullptr ? *plan : *reader->program);
  options.input.bad_records = options.dead_letters = is_standby() ? nullptr : surroundings_.dead_letters;
  options.is_replay = options.is_replay || is_standby();
  options.journal = surroundings_.journal;
  options.host = {.identity = surroundings_.identity, .permissions = surroundings_.permissions};
  options.receipts = receipts_ ? &*receipts_ : nullptr;
  options.answers = answers_ ? &*answers_ : nullptr;
  options.routes = surroundings_.routes;
  options.taking = &taking_;
  options.backfill = options_.backfill.get();
  return Intake::open(*plan, *surroundings_.catalog, *surroundings_.clock, std::move(options));
}

Result<std::optional<SinkPorts>> Instance::open_ports(const plan::Plan& plan) {
  if (!options_.opens_sinks || is_standby()) return std::optional<SinkPorts>();
  const auto say = [this](std::string_view text) { tell(text); };
  const catalog::SinkHost host{.show = surroundings_.show ? surroundings_.show : say,
                               .tell = say,
                               .identity = surroundings_.identity,
                               .generation = surroundings_.generation,
                               .permissions = surroundings_.permissions,
                               .buffer_bytes_max = options_.sink_buffer_bytes};
  const auto as_task = [this]() -> ProgressReporter::Task {
    if (!has_state() || !intake_ || !intake_->has_started()) return {};
    return {.engine = &engine(),
            .probe = exit_.get(),
            .bytes_read = intake_->bytes_read(),
            .max_delay = options_.engine.max_delay};
  };
  const auto open_route = [&](const catalog::ConnectorSettings& settings) {
    const RouteSpec route = route_in(settings.parameters);
    return open_route_port(
        settings.connector, surroundings_.routes->open_sink(settings, surroundings_.is_current), *surroundings_.clock,
        host, [this] { return !intake_ || !intake_->has_started() || intake_->has_backlog(); },
        route.is_awaited ? std::make_unique<ProgressReporter>(route.id, as_task) : nullptr);
  };
  VARPULIS_TRY(SinkPorts ports, SinkPorts::open(plan, *surroundings_.catalog, host, *surroundings_.clock,
                                                receipts_ ? &*receipts_ : nullptr, open_route, options_.alert_gate));
  return std::optional(std::move(ports));
}

std::unique_ptr<engine::Engine> Instance::make_engine(std::shared_ptr<const plan::Plan> plan, bool owns_saved_state,
                                                      const std::optional<Partitions>& partitions) {
  engine::EngineOptions options = options_.engine;
  options.owns_saved_state = owns_saved_state;
  if (partitions) {
    options.partitions = partitions->count;
    options.task_linker = partitions->linker.get();
  }
  return std::make_unique<engine::Engine>(std::move(plan), options, *exit_);
}

Result<void> Instance::pass_on() {
  deployment_->drain();
  // A console that is closed ends the next step.
  VARPULIS_CHECK(exit_->pass_on(true));
  return {};
}

bool Instance::is_held_up() const { return exit_->full_until().has_value(); }

std::optional<std::int64_t> Instance::looks_at() const {
  const std::optional<std::int64_t> look = exit_->looks_at(), retry = exit_->full_until();
  return look && (!retry || *look < *retry) ? look : retry;
}

Result<void> Instance::save() {
  const Result<bool> is_saved = deployment_->save(input_);
  if (!is_saved) return *(failure_ = is_saved.error());
  if (!*is_saved)
    return Error(ErrorCode::unavailable,
                 "cannot save the state while output rows are pending. Hint: check the sinks, then retry");
  return {};
}

Result<void> Instance::check() const {
  if (failure_) return *failure_;
  return {};
}

std::vector<SinkStatistics> Instance::sink_statistics() {
  return ports_ ? ports_->statistics() : std::vector<SinkStatistics>();
}

std::vector<std::string> Instance::losses() const {
  std::vector<std::string> lines = ports_ ? ports_->losses() : std::vector<std::string>();
  if (backfill().skipped() > 0)
    lines.push_back(fmt::format("{} live events were skipped because the backfill covers them", backfill().skipped()));
  return lines;
}

void Instance::write_dead_letters(bool to_disk) {
  codec::DeadLetters* const file = surroundings_.dead_letters;
  if (ports_) ports_->hand_over_refused(file);
  if (file == nullptr) return;
  // Those that cannot be kept are no reason to stop: they are counted, and that is told once.
  if (const Result<void> written = ports_ ? ports_->flush_letters(*file, to_disk) : file->flush(to_disk); !written)
    tell(with_default_hint(before_hint(written.error().message(), "; further bad records are counted but not stored"),
                           "check the free space and permissions of that location, then restart the pipeline"),
         Severity::warning);
}

void Instance::tell(std::string_view text, Severity severity) const {
  if (surroundings_.tell) surroundings_.tell(severity, text);
}

/// After each step.
void Instance::tell_news() {
  for (const std::string& note : backfill().take_notes()) tell(note);
  if (intake_) {
    for (const std::string& news : intake_->news()) tell(news);
    for (const std::string& warning : intake_->warnings()) tell(warning, Severity::warning);
  }
  // The late events of a file are told at its end, so that the notes do not depend on how it is cut into epochs.
  if (!options_.steps.is_live && !intake_) return;
  tell_late_events();
  update_monitor(false);
  if (!options_.steps.is_live) return;
  if (const std::int64_t now = surroundings_.clock->now(); now - late_renewed_at_ >= ns_per_minute) {
    late_renewed_at_ = now;
    late_events_.renew();
  }
}

void Instance::tell_late_events() {
  const auto origin = [this](std::uint64_t position) -> std::string {
    if (intake_) {
      const std::string members = intake_->origin_at(position);
      return members.empty() ? members : fmt::format("from {{{}}}", members);
    }
    // Ticks of the clock have positions too.
    const bool counts_events = engine().events() == engine().next_position();
    return counts_events ? fmt::format("event {} of the input", position + 1) : std::string();
  };
  for (const std::string& note : late_events_.take_notes(origin)) tell(note);
}

}  // namespace varpulis::live
