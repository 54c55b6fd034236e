#include "server/programs.h"

#include "base/hinted_message.h"
#include "codec/utf8.h"
#include "server/awaited.h"
#include "server/partitions/gather.h"
#include "server/uploaded_files.h"
#include "tenancy/limits.h"

namespace varpulis::server {
namespace {

Programs::Answer with_warnings(Programs::Answer done, std::vector<std::string> warnings) {
  return [done = std::move(done), warnings = std::move(warnings)](Programs::Deployed deployed) {
    deployed.warnings = warnings;
    done(std::move(deployed));
  };
}

using Start = hosting::Worker::Start;

constexpr std::chrono::seconds copy_patience{5};  // with the copy of a pipeline of the administration

Error refused_reset(const StateChanges& changes) {
  const std::string fault =
      changes.lost.empty()
          ? fmt::format("cannot verify that this version preserves the state ({})", changes.uncertainty)
          : fmt::format("this version would discard the state of {}", fmt::join(changes.lost, ", "));
  return {ErrorCode::invalid_argument,
          fault + ", so nothing was changed. Hint: to deploy it anyway, omit --refuse-reset or `refuse_reset`"};
}

}  // namespace

Programs::Programs(tenancy::Directory& directory, hosting::Worker& worker, const Compiler& compiler,
                   const TenantFiles& files, Clock& clock, hosting::WorkQueue& work, tenancy::Chance chance)
    : directory_(directory),
      worker_(worker),
      compiler_(compiler),
      files_(files),
      clock_(clock),
      chance_(std::move(chance)),
      turns_(work) {}

hosting::Assignment Programs::assignment_of(const tenancy::Program& program) {
  return {.id = program.id,
          .name = program.name,
          .owner = program.tenant,
          .number = program.number,
          .source = program.source,
          .partitions = program.partitioning.count,
          .task = tenancy::task_index(program.id),
          .has_stateful_tasks = program.partitioning.has_stateful_tasks,
          .is_independent = program.partitioning.is_independent,
          .is_hashed = program.partitioning.is_hashed,
          .readers = program.partitioning.readers,
          .awaits_backfill = program.awaits_backfill};
}

Error Programs::gone(const std::string& id) {
  return {ErrorCode::not_found,
          fmt::format("pipeline '{}' not found. Hint: `varpulis pipelines` lists the pipelines", id)};
}

void Programs::log(telemetry::Log* to, const tenancy::Program& program, std::string_view what,
                   telemetry::LogLevel level) {
  if (to == nullptr) return;
  to->write(level, "programs", fmt::format("{} {}", program.name, what),
            {{"pipeline_id", program.id}, {"tenant_id", program.tenant}});
}

void Programs::log_recovery(telemetry::Log* to, const tenancy::Program& program, const hosting::Recovery& recovery) {
  for (const std::string& path : recovery.damaged) {
    log(to, program, fmt::format("skipped corrupt checkpoint {}", path), telemetry::LogLevel::warn);
  }
  log(to, program,
      fmt::format("has recovered: {} events from its checkpoint, {} from the journal", recovery.saved_events,
                  recovery.journalled_events));
}

bool Programs::is_paused(const tenancy::Program& program, const std::optional<hosting::Status>& status) {
  return program.is_stopped || (status && status->state == hosting::Status::State::paused);
}

hosting::Cause Programs::failure_of(const tenancy::Program& program, const std::optional<hosting::Status>& status) {
  // Only the message is stored, so the code is known as long as the worker reports the same failure.
  if (status && (program.reason.empty() || status->is_active() || program.reason == status->failure.message))
    return status->failure;
  return {"error", program.reason};
}

std::vector<std::string> Programs::take_troubles() {
  const MutexLock lock(mutex_);
  return std::exchange(troubles_, {});
}

void Programs::tell(std::string trouble) {
  const MutexLock lock(mutex_);
  troubles_.push_back(std::move(trouble));
}

Result<void> Programs::check_quota(const std::string& tenant, const plan::Plan& plan) const {
  const std::shared_ptr<const tenancy::Tenant> who = directory_.tenant(tenant);
  if (!who) return Error(ErrorCode::not_found, "the tenant has been removed. Hint: contact the server administrator");
  const std::uint64_t most = who->quota.streams_max;
  if (most == 0 || plan.stages.size() <= most) return {};
  return Error(ErrorCode::limit_exceeded, fmt::format("quota exceeded: pipeline has {} streams, max is {}", plan.stages.size(), most));
}

std::optional<Mistakes> Programs::mistakes_in(const std::string& tenant, const std::string& name,
                                              const std::string& source) const {
  Compiler::Compiled compiled = compiler_.compile(tenant, name, source);
  return compiled.plan ? std::optional<Mistakes>() : std::optional(std::move(compiled.mistakes));
}

Result<void> Programs::check_connectors(const std::string& tenant, const std::string& name,
                                        const std::string& source) const {
  return awaited<Result<void>>(
      [&](Done done) { worker_.check({.id = {}, .name = name, .owner = tenant, .source = source}, std::move(done)); });
}

std::string Programs::stored_reason(std::string_view reason) {
  return std::string(codec::utf8_prefix(reason, tenancy::text_bytes_max));
}

void Programs::note_reason(const std::string& id, std::string_view reason, std::function<void()> done) {
  const ProgramPtr program = directory_.program(id);
  std::string stored = stored_reason(reason);
  if (!program || program->reason == stored) return done();
  directory_.apply(tenancy::ChangeProgram{.id = id, .changed_at = program->changed_at, .reason = std::move(stored)},
                   [this, done = std::move(done)](const Result<void>& noted) {
                     if (!noted) tell(noted.error().message());
                     done();
                   });
}

void Programs::start(hosting::Assignment program, Start how, hosting::Worker::Done<hosting::Recovery> done) {
  const auto opened = [done](const Result<void>& result) {
    if (!result) done(result.error());
  };
  worker_.start(std::move(program), how, opened, std::move(done));
}

void Programs::start_again(const std::string& id) {
  if (const Turn turn = turns_.try_take(id)) start_stored(id, turn);
}

void Programs::start_stored(const std::string& id, const Turn& /*turn*/) {
  const ProgramPtr program = directory_.program(id);
  const std::shared_ptr<const tenancy::Tenant> owner = program ? directory_.tenant(program->tenant) : nullptr;
  std::optional<hosting::Status> status = worker_.status(id);
  if (!owner || !owner->is_open(clock_.date()) || program->is_stopped || (status && status->is_active())) return;
  const auto started = [to = log_, program](const Result<hosting::Recovery>& recovery) {
    if (recovery) log_recovery(to, *program, *recovery);
  };
  const auto opened = awaited<Result<void>>(
      [&](Done done) { worker_.start(assignment_of(*program), Start::as_stored, std::move(done), started); });
  status = worker_.status(id);
  const std::string reason = !opened ? opened.error().message() : status ? status->failure.message : std::string();
  static_cast<void>(awaited<bool>([&](const auto& done) { note_reason(id, reason, [done] { done(true); }); }));
  if (!reason.empty()) tell(fmt::format("pipeline {} ({}) is not running: {}", program->name, id, reason));
}

void Programs::take_up(const std::string& tenant) {
  const MutexLock lives(lives_);
  for (const ProgramPtr& program : directory_.programs(tenant)) {
    if (!worker_.status(program->id)) start_again(program->id);
  }
}

void Programs::retry_transient_failures() {
  constexpr std::int64_t pause_min = ns_per_s, pause_max = ns_per_minute;
  const std::int64_t now = clock_.now();
  const MutexLock lives(lives_);
  std::erase_if(retries_, [now](const auto& each) { return now - each.second.at > 10 * pause_max; });
  for (const hosting::Reported& stopped : worker_.report()) {
    if (!stopped.status.failure.is_transient()) continue;
    Retry& retry = retries_[stopped.id];
    if (now < retry.at) continue;
    // What it writes may still be more than the room that there is.
    retry.pause = std::clamp(2 * retry.pause, pause_min, pause_max);
    retry.at = now + retry.pause;
    start_again(stopped.id);
  }
}

void Programs::end_closed() {
  const MutexLock lives(lives_);
  for (const hosting::Reported& here : worker_.report()) {
    const ProgramPtr program = directory_.program(here.id);
    const std::shared_ptr<const tenancy::Tenant> tenant = program ? directory_.tenant(program->tenant) : nullptr;
    if (tenant && tenant->is_open(clock_.date())) continue;
    if (program) {
      static_cast<void>(awaited<bool>([&](const auto& done) { worker_.end(here.id, [done] { done(true); }); }));
      log(log_, *program, "was stopped: its tenant is suspended or its trial period has expired");
      continue;
    }
    // The state of one that has just moved stays.
    const auto has_it = [&here](const auto& move) { return move->program.id == here.id && move->has_state(); };
    if (std::ranges::any_of(directory_.moves({}), has_it) || directory_.program(here.id)) continue;
    // It was started while it was removed, or its tenant was. Or its removal waits for a long step, which this need not.
    worker_.remove(here.id, here.number, [this](const Result<void>& removed) {
      if (!removed) tell(removed.error().message());
    });
  }
}

void Programs::add(tenancy::Program program, const Plan& plan, bool waits_for_start, Answer done,
                   std::string affinity) {
  const std::string id = program.id;
  directory_.apply(
      tenancy::AddProgram{std::move(program)}, [this, id, plan, waits_for_start, affinity = std::move(affinity),
                                                done = std::move(done)](const Result<void>& added) {
        if (!added) return done({.error = added.error()});
        const ProgramPtr kept = directory_.program(id);
        const auto end = [this, kept, streams = plan->stages.size(), done](const auto& result) {
          if (result) return done({.program = kept, .streams = streams});
          forget(*kept, [this, kept, done, error = result.error()](const Result<void>& removed) {
            if (!removed)
              log(log_, *kept, fmt::format("did not start, and could not be removed: {}", removed.error().message()),
                  telemetry::LogLevel::warn);
            done({.error = error});
          });
        };
        hosting::Assignment version = assignment_of(*kept);
        version.plan = plan;
        version.affinity = affinity;
        if (waits_for_start) start(std::move(version), Start::as_stored, end);
        else
          worker_.start(std::move(version), Start::as_stored, end, [](const Result<hosting::Recovery>& /*started*/) {});
      });
}

Result<std::string> Programs::next_source(const tenancy::Program& program, const std::string& source) const {
  return with_stored_files(source, program.source, files_, program.tenant);
}

void Programs::deploy(const std::string& tenant, const std::string& name, const std::string& given, Answer done,
                      std::string affinity, const tenancy::Partitioning& partitioning, bool awaits_backfill,
                      const std::string& id) {
  const Result<std::string> stored = with_stored_files(given, {}, files_, tenant);
  if (!stored) return done({.error = stored.error()});
  const std::string& source = *stored;
  Compiler::Compiled compiled = compiler_.compile(tenant, name, source);
  if (!compiled.plan) return done({.mistakes = std::move(compiled.mistakes)});
  done = with_warnings(std::move(done), std::move(compiled.file_warnings));
  if (Result<void> allowed = check_quota(tenant, *compiled.plan); !allowed) return done({.error = allowed.error()});
  const Result<tenancy::Partitioning> chosen = initial_partitioning(*compiled.plan, partitioning);
  if (!chosen) return done({.error = chosen.error()});
  if (chosen->is_independent && awaits_backfill)
    return done({.error = Error(ErrorCode::invalid_argument,
                                "a pipeline with independent tasks cannot be backfilled. Hint: deploy it without "
                                "--backfill, or in shuffle mode")});
  if (chosen->has_stateful_tasks && awaits_backfill)
    return done({.error = Error(ErrorCode::invalid_argument,
                                "a pipeline whose tasks read their own input partitions cannot be backfilled. Hint: "
                                "remove `partitioned_by` to shuffle the events")});
  tenancy::Made made =
      tenancy::make_program({.tenant = tenant, .name = name, .source = source}, clock_.date(), chance_);
  tenancy::Program& program = std::get<tenancy::AddProgram>(made.command).program;
  if (!id.empty()) program.id = made.id = id;
  program.partitioning = *chosen;
  program.awaits_backfill = awaits_backfill;
  add(
      std::move(program), compiled.plan, true,
      [this, turn = turns_.try_take(made.id), done = std::move(done)](Deployed deployed) {
        if (deployed.program) log(log_, *deployed.program, "was deployed");
        done(std::move(deployed));
      },
      std::move(affinity));
}

Programs::Deployed Programs::deploy_copy(tenancy::Program program, Copying copying) {
  Compiler::Compiled compiled = compiler_.compile(program.tenant, program.name, program.source);
  if (!compiled.plan) return {.mistakes = std::move(compiled.mistakes)};
  program.created_at = program.changed_at = clock_.date();
  auto deployed = awaited<Deployed>(
      [&](Answer done) { add(std::move(program), compiled.plan, copying == Copying::trial, std::move(done)); });
  if (deployed.program) log(log_, *deployed.program, "was deployed as a global pipeline");
  return deployed;
}

Programs::Deployed Programs::reload_copy(const tenancy::Program& program, const std::string& source, Copying copying) {
  const auto answer = std::make_shared<std::promise<Deployed>>();
  const auto is_decided = std::make_shared<std::atomic<bool>>(false);
  std::future<Deployed> deployed = answer->get_future();
  reload(program, source, Resets::allowed, is_decided,
         [answer](Deployed result) { answer->set_value(std::move(result)); });
  if (deployed.wait_for(copy_patience) == std::future_status::ready) return deployed.get();
  if (copying == Copying::for_good)
    return {.error = Error(ErrorCode::unavailable,
                           "the pipeline is busy and will switch to the new version after its current batch. Hint: "
                           "wait; the update needs no retry")};
  if (is_decided->exchange(true)) return deployed.get();
  return {.error =
              Error(ErrorCode::unavailable,
                    fmt::format("pipeline {} is busy with a long-running batch. Hint: retry later", program.name))};
}

void Programs::reload(const tenancy::Program& program, const std::string& source, Resets resets, Answer done) {
  const Result<std::string> stored = next_source(program, source);
  if (stored) reload(program, *stored, resets, nullptr, std::move(done));
  else done({.error = stored.error()});
}

void Programs::reload(const tenancy::Program& program, const std::string& source, Resets resets,
                      std::shared_ptr<std::atomic<bool>> is_decided, Answer done) {
  Compiler::Compiled compiled = compiler_.compile(program.tenant, program.name, source);
  if (!compiled.plan) return done({.mistakes = std::move(compiled.mistakes)});
  done = with_warnings(std::move(done), std::move(compiled.file_warnings));
  const Result<void> allowed = check_quota(program.tenant, *compiled.plan);
  if (!allowed) return done({.error = allowed.error()});
  if (const Result<void> same = check_same_source_keys(program, *compiled.plan); !same)
    return done({.error = same.error()});
  hosting::Assignment version = assignment_of(program);
  version.source = source;
  version.plan = compiled.plan;
  turns_.take(program.id, [this, version = std::move(version), resets, is_decided = std::move(is_decided),
                           done = std::move(done)](const Turn& turn) mutable {
    const ProgramPtr before = directory_.program(version.id);
    if (!before) return done({.error = gone(version.id)});
    if (const Result<void> fits = check_fits(*version.plan, before->partitioning); !fits)
      return done({.error = fits.error()});
    if (const Result<void> keys = check_same_task_keys(*before, *version.plan); !keys)
      return done({.error = keys.error()});
    version.partitions = before->partitioning.count;
    version.awaits_backfill = before->awaits_backfill;
    const Answer end = [turn, done](Deployed deployed) { done(std::move(deployed)); };
    find_changes(before, version.plan, [this, before, version, resets, is_decided, end](StateChanges changes) {
      if (resets == Resets::allowed || !changes.may_lose_state())
        return replace(before, version, std::move(changes), is_decided, end);
      const Error refusal = refused_reset(changes);
      end({.error = refusal, .changes = std::move(changes)});
    });
  });
}

void Programs::replace(const ProgramPtr& before, const hosting::Assignment& version, StateChanges changes,
                       const std::shared_ptr<std::atomic<bool>>& is_decided, Answer done) {
  const auto end = [this, before, streams = version.plan->stages.size(), changes = std::move(changes),
                    done = std::move(done)](const Result<void>& result) {
    const ProgramPtr now = directory_.program(before->id);
    if (!now) return done({.error = result ? gone(before->id) : result.error()});
    if (result) log(log_, *now, now->is_stopped ? "was reloaded, and stays paused" : "was reloaded");
    // A pipeline can fail after it has committed the version.
    if (result || now->source != before->source) {
      for (const std::string& line : changes.log_lines(now->is_stopped))
        log(log_, *now, line, telemetry::LogLevel::warn);
    }
    if (result) done({.program = now, .streams = streams, .changes = changes});
    else done({.error = result.error()});
  };
  if (before->is_stopped) return replace_paused(version, end);
  const std::optional<hosting::Status> status = worker_.status(version.id);
  if (status && status->is_active()) return replace_running(version, is_decided, end);
  if (!is_decided || !is_decided->exchange(true)) replace_stopped(*before, version, end);
}

void Programs::replace_running(const hosting::Assignment& version, std::shared_ptr<std::atomic<bool>> is_decided,
                               Done done) {
  const auto keep = [this, id = version.id, source = version.source](Done kept) {
    directory_.apply(tenancy::ChangeProgram{.id = id, .changed_at = clock_.date(), .source = source}, std::move(kept));
  };
  if (!is_decided) return worker_.reload(version, keep, std::move(done));
  // The numbers come once the pipeline has time.
  worker_.call(hosting::NumbersCall{version.id}, [this, version, keep, is_decided = std::move(is_decided),
                                                  done = std::move(done)](const Result<hosting::Numbers>& /*numbers*/) {
    if (!is_decided->exchange(true)) worker_.reload(version, keep, done);
  });
}

/// Only a start shows whether the version can run, and it may take events at once. So it is written first, and taken
/// back if it cannot, together with the reason why the version before does not run.
void Programs::replace_stopped(const tenancy::Program& before, const hosting::Assignment& version, Done done) {
  const tenancy::ChangeProgram back{.id = before.id,
                                    .changed_at = before.changed_at,
                                    .source = before.source,
                                    .reason = stored_reason(failure_of(before, worker_.status(before.id)).message)};
  const auto started = [this, back, done](const Result<hosting::Recovery>& result) {
    if (result) return done({});
    directory_.apply(back, [this, done, error = result.error()](const Result<void>& undone) {
      if (!undone)
        tell(fmt::format(
            "cannot roll back a version that failed to start, so that version remains stored: {}",
            with_default_hint(undone.error().message(), "deploy a working version with `varpulis deploy`")));
      done(error);
    });
  };
  directory_.apply(
      tenancy::ChangeProgram{
          .id = before.id, .changed_at = clock_.date(), .source = version.source, .reason = std::string()},
      [this, version, started, done = std::move(done)](const Result<void>& written) {
        if (written) start(version, Start::new_attempt, started);
        else done(written);
      });
}

void Programs::forget(const tenancy::Program& program, Done done) {
  // It takes no turn: a change that never ends must not keep a pipeline. A crash in between leaves an unused folder.
  const auto remove_state = [this, id = program.id, number = program.number,
                             tasks = directory_.source_tasks(program.id),
                             done = std::move(done)](const Result<void>& written) {
    if (!written) return done(written);
    const auto removed = gather_errors(tasks.size() + 1, done);
    for (std::size_t i = 0; i < tasks.size(); ++i) worker_.remove(tasks[i]->id, tasks[i]->number, removed[i]);
    worker_.remove(id, number, removed.back());
  };
  directory_.apply(tenancy::RemoveProgram{.id = program.id}, remove_state);
}

void Programs::remove(const ProgramPtr& program, Done done) {
  forget(*program, [this, program, done = std::move(done)](const Result<void>& removed) {
    if (removed) log(log_, *program, "was removed");
    done(removed);
  });
}

Result<void> Programs::remove(const ProgramPtr& program) {
  return awaited<Result<void>>([&](Done done) { remove(program, std::move(done)); });
}

Result<void> Programs::remove_tenant(const std::string& id) {
  std::vector<std::string> family{id};
  for (const std::shared_ptr<const tenancy::Tenant>& tenant : directory_.tenants()) {
    if (tenant->id != id && tenancy::family_of(tenant->id) == id) family.push_back(tenant->id);
  }
  std::vector<ProgramPtr> programs;
  for (const std::string& each : family) {
    for (ProgramPtr& program : directory_.programs(each)) {
      std::ranges::move(directory_.source_tasks(program->id), std::back_inserter(programs));
      programs.push_back(std::move(program));
    }
    for (const std::shared_ptr<const tenancy::Move>& move : directory_.moves(each)) {
      if (move->has_state()) programs.emplace_back(move, &move->program);
    }
  }
  VARPULIS_CHECK(directory_.apply_and_wait(tenancy::RemoveTenant{.id = id}));
  Result<void> result;
  for (const ProgramPtr& program : programs) {
    auto removed =
        awaited<Result<void>>([&](Done done) { worker_.remove(program->id, program->number, std::move(done)); });
    if (!removed) result = std::move(removed);
    log(log_, *program, "was removed with its tenant");
  }
  end_closed();
  for (const std::string& each : family) {
    if (Result<void> removed = files_.remove(each); !removed) result = std::move(removed);
  }
  return result;
}

}  // namespace varpulis::server
