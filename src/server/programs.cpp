#include "server/programs.h"

#include <future>

#include "codec/utf8.h"
#include "engine/compile.h"
#include "server/confinement.h"
#include "tenancy/limits.h"
#include "vpl/render_json.h"
#include "vpl/render_text.h"

namespace varpulis::server {
namespace {

constexpr std::chrono::seconds copy_patience{5};  // with the copy of a program of the administration

void write_line(telemetry::Log* log, const tenancy::Program& program, std::string_view what, telemetry::LogLevel level = telemetry::LogLevel::info) {
  if (log != nullptr) log->write(level, "programs", fmt::format("{} {}", program.name, what), {{"pipeline_id", program.id}, {"tenant_id", program.tenant}});
}

}  // namespace

Programs::Programs(tenancy::Directory& directory, hosting::Host& host, Clock& clock, WorkQueue& work, tenancy::Chance chance)
    : directory_(directory), host_(host), clock_(clock), work_(work), chance_(std::move(chance)) {}

Programs::Compiled Programs::compile(const std::string& tenant, const std::string& name, const std::string& source) const {
  engine::CompileOptions options;
  options.outside = confinement_of(tenant, host_);
  const engine::Compilation compilation = engine::compile(name + ".vpl", source, host_.catalog(), options);
  if (compilation.plan) return {.plan = compilation.plan, .mistakes = {}};
  return {.plan = nullptr,
          .mistakes = {.message = vpl::render_text(compilation.diagnostics, compilation.sources, {.layout = vpl::TextLayout::check_short}),
                       .diagnostics = vpl::render_json(compilation.diagnostics, compilation.sources)}};
}

Result<void> Programs::check_quota(const std::string& tenant, const plan::Plan& plan) const {
  const std::shared_ptr<const tenancy::Tenant> who = directory_.tenant(tenant);
  if (!who) return Error(ErrorCode::not_found, "the tenant is not there any more");
  const std::uint64_t most = who->quota.streams_max;
  if (most == 0 || plan.stages.size() <= most) return {};
  return Error(ErrorCode::limit_exceeded, fmt::format("quota exceeded: pipeline has {} streams, max is {}", plan.stages.size(), most));
}

Result<void> Programs::start_again(const tenancy::Program& program) {
  Compiled compiled;
  VARPULIS_CHECK(host_.prepare(program.id, [&] { compiled = compile(program.tenant, program.name, program.source); }));
  if (!compiled.plan) return Error(ErrorCode::invalid_data, compiled.mistakes.message);
  VARPULIS_TRY(const std::shared_ptr<hosting::Program> running, host_.start(program.tenant, program.id, program.name, program.number, compiled.plan));
  if (running->state() == hosting::Program::State::stopped) return Error(ErrorCode::unavailable, running->failure());
  // Without a share in the program, which would otherwise end on its own thread.
  running->when_started([log = log_, program, own = running.get()](const Result<void>& started) {
    if (!started) return;
    const hosting::Program::Recovered& recovered = own->recovered();
    for (const std::string& path : recovered.damaged) write_line(log, program, fmt::format("has passed over the damaged checkpoint {}", path), telemetry::LogLevel::warn);
    write_line(log, program, fmt::format("has recovered: {} events from its checkpoint, {} from the journal", recovered.saved_events, recovered.journalled_events));
  });
  return {};
}

void Programs::take_up(const std::string& tenant) {
  const std::lock_guard lives(lives_);
  for (const std::shared_ptr<const tenancy::Program>& program : directory_.programs(tenant)) {
    const std::shared_ptr<const tenancy::Tenant> owner = directory_.tenant(program->tenant);
    if (program->is_stopped || !owner || !owner->is_open(clock_.date()) || host_.find(program->id)) continue;
    const Result<void> started = start_again(*program);
    note_reason(program->id, started ? std::string() : started.error().message());
    if (started) continue;
    tell(fmt::format("the program {} ({}) does not run: {}", program->name, program->id, started.error().message()));
  }
}

void Programs::note_reason(const std::string& id, std::string_view reason) {
  const std::shared_ptr<const tenancy::Program> program = directory_.program(id);
  reason = codec::utf8_prefix(reason, tenancy::text_bytes_max);
  if (!program || program->reason == reason) return;
  const Result<void> noted = directory_.apply_and_wait(tenancy::ChangeProgram{.id = id, .changed_at = program->changed_at, .reason = std::string(reason)});
  if (!noted) tell(noted.error().message());
}

void Programs::retry_after_full_disk() {
  constexpr std::int64_t pause_min = ns_per_s, pause_max = ns_per_minute;
  const std::int64_t now = clock_.now();
  std::erase_if(retries_, [now](const auto& each) { return now - each.second.at > 10 * pause_max; });
  const std::lock_guard lives(lives_);
  for (const std::shared_ptr<hosting::Program>& stopped : host_.programs()) {
    if (stopped->state() != hosting::Program::State::stopped || !hosting::DiskRoom::is_cause_of(stopped->failure())) continue;
    const std::shared_ptr<const tenancy::Program> program = directory_.program(stopped->who().id);
    Retry& retry = retries_[stopped->who().id];
    if (!program || now < retry.at) continue;
    // What it writes may still be more than the room that there is.
    retry.pause = std::clamp(2 * retry.pause, pause_min, pause_max);
    retry.at = now + retry.pause;
    host_.end(program->id);
    const Result<void> started = start_again(*program);
    note_reason(program->id, started ? std::string() : started.error().message());
    if (!started) tell(fmt::format("the program {} ({}) does not run: {}", program->name, program->id, started.error().message()));
  }
}

void Programs::end_closed() {
  const std::lock_guard lives(lives_);
  for (const std::shared_ptr<hosting::Program>& running : host_.programs()) {
    const std::string& id = running->who().id;
    const std::shared_ptr<const tenancy::Program> program = directory_.program(id);
    const std::shared_ptr<const tenancy::Tenant> tenant = program ? directory_.tenant(program->tenant) : nullptr;
    if (tenant && tenant->is_open(clock_.date())) continue;
    host_.end(id);
    if (program) {
      write_line(log_, *program, "was stopped: its tenant is suspended, or its trial is over");
      continue;
    }
    // It was deployed while its tenant was removed.
    if (const Result<void> removed = host_.remove(id, running->who().number); !removed) tell(removed.error().message());
  }
}

std::vector<std::string> Programs::take_troubles() {
  const std::lock_guard lock(mutex_);
  return std::exchange(troubles_, {});
}

void Programs::tell(std::string trouble) {
  const std::lock_guard lock(mutex_);
  troubles_.push_back(std::move(trouble));
}

std::optional<Mistakes> Programs::mistakes_in(const std::string& tenant, const std::string& name, const std::string& source) const {
  Compiled compiled = compile(tenant, name, source);
  return compiled.plan ? std::optional<Mistakes>() : std::optional(std::move(compiled.mistakes));
}

Programs::Deployed Programs::deploy_copy(tenancy::Program program, Copying copying) {
  Compiled compiled = compile(program.tenant, program.name, program.source);
  if (!compiled.plan) return {.program = nullptr, .mistakes = std::move(compiled.mistakes), .error = {}};
  const std::string id = program.id;
  program.created_at = program.changed_at = clock_.date();
  if (const Result<void> added = directory_.apply_and_wait(tenancy::AddProgram{std::move(program)}); !added) return {.program = nullptr, .mistakes = {}, .error = added.error()};
  const std::shared_ptr<const tenancy::Program> kept = directory_.program(id);
  const Result<std::shared_ptr<hosting::Program>> started = host_.start(kept->tenant, id, kept->name, kept->number, compiled.plan);
  Result<void> runs = started ? Result<void>() : started.error();
  if (runs && copying == Copying::trial) {
    const auto answer = std::make_shared<std::promise<Result<void>>>();
    (*started)->when_started([answer](const Result<void>& result) { answer->set_value(result); });
    runs = answer->get_future().get();
  }
  if (runs) write_line(log_, *kept, "was deployed by the administration");
  if (runs) return {.program = kept, .mistakes = {}, .error = {}};
  static_cast<void>(forget(*kept));
  return {.program = nullptr, .mistakes = {}, .error = runs.error()};
}

Programs::Deployed Programs::reload_copy(const tenancy::Program& program, const std::string& source, Copying copying) {
  const auto answer = std::make_shared<std::promise<Deployed>>();
  const auto is_decided = std::make_shared<std::atomic<bool>>(false);
  std::future<Deployed> deployed = answer->get_future();
  reload(program, source, is_decided, [answer](Deployed result) { answer->set_value(std::move(result)); });
  if (deployed.wait_for(copy_patience) == std::future_status::ready) return deployed.get();
  if (copying == Copying::for_good) return {.program = nullptr, .mistakes = {}, .error = Error(ErrorCode::unavailable, "it is busy, and takes over when it has time")};
  if (is_decided->exchange(true)) return deployed.get();
  return {.program = nullptr, .mistakes = {}, .error = Error(ErrorCode::unavailable, fmt::format("{} is busy with one step: try again", program.name))};
}

Result<void> Programs::check_connectors(const std::string& tenant, const std::string& name, const std::string& source) const {
  const Compiled compiled = compile(tenant, name, source);
  if (!compiled.plan) return Error(ErrorCode::invalid_data, compiled.mistakes.message);
  const catalog::PermissionsPtr& permissions = host_.options().permissions;
  VARPULIS_CHECK(live::Intake::open(*compiled.plan, host_.catalog(), clock_, {.input = {}, .host = {.identity = {}, .permissions = permissions}}));
  VARPULIS_CHECK(live::SinkPorts::open(*compiled.plan, host_.catalog(), {.show = [](std::string_view) {}, .permissions = permissions}, clock_));
  return {};
}

void Programs::deploy(const std::string& tenant, const std::string& name, const std::string& source, std::function<void(Deployed)> done) {
  Compiled compiled = compile(tenant, name, source);
  if (!compiled.plan) return done({.program = nullptr, .mistakes = std::move(compiled.mistakes), .error = {}});
  if (Result<void> allowed = check_quota(tenant, *compiled.plan); !allowed) return done({.program = nullptr, .mistakes = {}, .error = allowed.error()});
  const tenancy::Made made = tenancy::make_program({.tenant = tenant, .name = name, .source = source}, clock_.date(), chance_);
  if (const Result<void> added = directory_.apply_and_wait(made.command); !added) return done({.program = nullptr, .mistakes = {}, .error = added.error()});
  const std::shared_ptr<const tenancy::Program> program = directory_.program(made.id);
  const Result<std::shared_ptr<hosting::Program>> started = host_.start(tenant, made.id, name, program->number, compiled.plan);
  const auto end = [this, program, done = std::move(done)](const Result<void>& result) {
    if (result) write_line(log_, *program, "was deployed");
    if (result) return done({.program = program, .mistakes = {}, .error = {}});
    // Not here: this is its own thread, and it ends with it.
    work_.add([this, program, done, error = result.error()] {
      static_cast<void>(forget(*program));
      done({.program = nullptr, .mistakes = {}, .error = error});
    });
  };
  if (!started) return end(started.error());
  (*started)->when_started(end);
}

void Programs::reload(const tenancy::Program& program, const std::string& source, std::shared_ptr<std::atomic<bool>> is_decided, std::function<void(Deployed)> done) {
  const auto fail = [&done](const Error& error) { done({.program = nullptr, .mistakes = {}, .error = error}); };
  Compiled compiled = compile(program.tenant, program.name, source);
  if (!compiled.plan) return done({.program = nullptr, .mistakes = std::move(compiled.mistakes), .error = {}});
  if (const Result<void> allowed = check_quota(program.tenant, *compiled.plan); !allowed) return fail(allowed.error());
  const std::shared_ptr<hosting::Program> running = host_.find(program.id);
  if (!running || running->state() == hosting::Program::State::stopped) {
    if (is_decided) *is_decided = true;
    return start_anew(program, source, compiled.plan, std::move(done));
  }
  running->between_steps([this, running, plan = compiled.plan, id = program.id, source, is_decided, done = std::move(done)] {
    if (is_decided && is_decided->exchange(true)) return;
    const auto keep = [&] { return directory_.apply_and_wait(tenancy::ChangeProgram{.id = id, .changed_at = clock_.date(), .source = source}); };
    const Result<std::vector<plan::StreamChange>> changes = running->reload(plan, keep);
    if (!changes) return done({.program = nullptr, .mistakes = {}, .error = changes.error()});
    done(reloaded(id));
  });
}

void Programs::start_anew(const tenancy::Program& program, const std::string& source, std::shared_ptr<const plan::Plan> plan, std::function<void(Deployed)> done) {
  const std::lock_guard lives(lives_);
  // Unless this version starts, the one that is stored stays, and so does the reason why that does not run.
  if (const std::shared_ptr<hosting::Program> stopped = host_.find(program.id)) note_reason(program.id, stopped->failure());
  const std::optional<live::StopNote> crash = host_.forgive(program.id);
  const auto refuse = [this, id = program.id, crash, done](const Error& error) {
    if (const Result<void> noted = crash ? host_.blame(id, *crash) : Result<void>(); !noted) tell(noted.error().message());
    done({.program = nullptr, .mistakes = {}, .error = error});
  };
  const Result<std::shared_ptr<hosting::Program>> started = host_.start(program.tenant, program.id, program.name, program.number, std::move(plan), true);
  if (!started) return refuse(started.error());
  (*started)->when_started([this, id = program.id, source, refuse, done = std::move(done)](const Result<void>& result) {
    Result<void> kept = result;
    if (kept) kept = directory_.apply_and_wait(tenancy::ChangeProgram{.id = id, .changed_at = clock_.date(), .source = source, .is_stopped = false, .reason = std::string()});
    if (!kept) return refuse(kept.error());
    done(reloaded(id));
  });
}

std::string Programs::failure_of(const tenancy::Program& program, const hosting::Program* running) {
  return running != nullptr && (program.reason.empty() || running->state() != hosting::Program::State::stopped) ? running->failure() : program.reason;
}

Programs::Deployed Programs::reloaded(const std::string& id) const {
  const std::shared_ptr<const tenancy::Program> program = directory_.program(id);
  if (program) write_line(log_, *program, "was reloaded");
  return {.program = program, .mistakes = {}, .error = {}};
}

Result<void> Programs::remove(const tenancy::Program& program) {
  VARPULIS_CHECK(forget(program));
  write_line(log_, program, "was removed");
  return {};
}

Result<void> Programs::forget(const tenancy::Program& program) {
  // First it is forgotten: what a restart finds then is a folder that nobody needs.
  VARPULIS_CHECK(directory_.apply_and_wait(tenancy::RemoveProgram{.id = program.id}));
  return host_.remove(program.id, program.number);
}

Result<void> Programs::remove_tenant(const std::string& id) {
  std::vector<std::string> family{id};
  for (const std::shared_ptr<const tenancy::Tenant>& tenant : directory_.tenants()) {
    if (tenant->id != id && tenancy::family_of(tenant->id) == id) family.push_back(tenant->id);
  }
  std::vector<std::shared_ptr<const tenancy::Program>> programs;
  for (const std::string& each : family) {
    for (std::shared_ptr<const tenancy::Program>& program : directory_.programs(each)) programs.push_back(std::move(program));
  }
  VARPULIS_CHECK(directory_.apply_and_wait(tenancy::RemoveTenant{.id = id}));
  Result<void> done;
  for (const std::shared_ptr<const tenancy::Program>& program : programs) {
    if (Result<void> removed = host_.remove(program->id, program->number); !removed) done = std::move(removed);
    write_line(log_, *program, "was removed with its tenant");
  }
  end_closed();
  for (const std::string& each : family) {
    if (Result<void> removed = remove_files_of(each, host_); !removed) done = std::move(removed);
  }
  return done;
}

}  // namespace varpulis::server
