// Choosing, validating and changing the partitioning of a pipeline.
#include "data/text.h"
#include "live/source_partitions.h"
#include "live/task_keys.h"
#include "plan/task_split.h"
#include "server/programs.h"
#include "tenancy/tasks.h"

namespace varpulis::server {
namespace {

bool may_have_tasks(const tenancy::Partitioning& partitioning) {
  return partitioning.count > 1 || partitioning.is_automatic();
}

Error as_client_error(const Error& error) { return {ErrorCode::invalid_argument, error.message()}; }

Error fixed_task_count() {
  return {ErrorCode::invalid_argument,
          "a pipeline whose sources declare `partitioned_by` cannot be rescaled, because each task stores the offsets "
          "and state of its own input partitions. Hint: deploy a new pipeline with a fixed number of partitions, or "
          "without `partitioned_by`; with --partition-mode independent, --workers scales it"};
}

/// The settings that decide which task gets a key, by event type and name.
std::map<std::pair<std::string, std::string>, std::string> source_layout(const plan::Plan& plan) {
  std::map<std::pair<std::string, std::string>, std::string> layout;
  for (const sema::BoundSource& source : plan.sources) {
    layout[{source.event, "the connector type"}] = source.type;
    for (const auto& [name, value] : source.parameters) {
      if (name == "partitioned_by") layout[{source.event, "`partitioned_by`"}] = data::display(value);
    }
  }
  return layout;
}

Error modified_concurrently(const tenancy::Program& program) {
  return {ErrorCode::already_exists, fmt::format("{} was modified concurrently. Hint: retry", program.name)};
}

Result<void> check_fits_independent(const plan::Plan& plan, const tenancy::Partitioning& partitioning) {
  const Result<live::IndependentInput> input = live::independent_input(plan, partitioning.count);
  if (!input) return as_client_error(input.error());
  if (input->is_hashed != partitioning.is_hashed)
    return Error(ErrorCode::invalid_argument,
                 fmt::format("this version {} `partitioned_by`, which would separate keys from their state. Hint: "
                             "deploy the program as a new pipeline",
                             input->is_hashed ? "removes" : "adds"));
  if (partitioning.is_hashed) VARPULIS_CHECK(live::check_readers(plan, partitioning.readers));
  return partitioning.key.empty() ? Result<void>() : plan::check_task_split(plan, partitioning.key);
}

}  // namespace

Result<void> Programs::check_same_source_keys(const tenancy::Program& program, const plan::Plan& next) const {
  if (!program.partitioning.has_stateful_tasks || program.partitioning.is_hashed) return {};
  const Plan current = compiler_.compile(program.tenant, program.name, program.source).plan;
  if (!current) return {};  // a version that no longer compiles must be replaceable
  const auto before = source_layout(*current);
  for (const auto& [setting, value] : source_layout(next)) {
    const auto found = before.find(setting);
    if (found == before.end() || found->second == value) continue;
    return Error(ErrorCode::invalid_argument,
                 fmt::format("{} of {} changes from {} to {}, which would separate keys from their state. Hint: deploy "
                             "the program as a new pipeline",
                             setting.second, setting.first, found->second, value));
  }
  return {};
}

Result<void> Programs::check_same_task_keys(const tenancy::Program& program, const plan::Plan& next) const {
  if (!program.partitioning.is_hashed) return {};
  const Plan current = compiler_.compile(program.tenant, program.name, program.source).plan;
  if (!current) return {};
  const std::uint32_t tasks = program.partitioning.count;
  // Even if one task has failed, the others take events until the pipeline is paused.
  return live::TaskKeys(*current, tasks).check_successor(live::TaskKeys(next, tasks), !program.is_stopped);
}

Result<void> Programs::check_fits(const plan::Plan& plan, const tenancy::Partitioning& partitioning) {
  VARPULIS_CHECK(tenancy::check_partition_counts(partitioning));
  if (partitioning.is_independent) return check_fits_independent(plan, partitioning);
  if (!may_have_tasks(partitioning)) return {};
  if (const Result<void> split = plan::check_task_split(plan, partitioning.key); !split)
    return as_client_error(split.error());
  if (!partitioning.has_stateful_tasks) return {};
  if (partitioning.is_automatic()) return fixed_task_count();
  const Result<bool> is_by_source = live::is_source_partitioned(plan);
  if (!is_by_source) return as_client_error(is_by_source.error());
  if (*is_by_source) return {};
  return Error(ErrorCode::invalid_argument,
               "the pipeline's tasks read their own input partitions, but the sources of this version do not declare "
               "`partitioned_by`. Hint: keep `partitioned_by`, or deploy the program as a new pipeline");
}

Result<tenancy::Partitioning> Programs::initial_partitioning(const plan::Plan& plan, tenancy::Partitioning requested) {
  VARPULIS_CHECK(tenancy::check_partition_counts(requested));
  if (requested.is_independent) {
    const Result<live::IndependentInput> input = live::independent_input(plan, requested.count);
    if (!input) return as_client_error(input.error());
    requested.has_stateful_tasks = true;
    requested.is_hashed = input->is_hashed;
    requested.readers = input->readers;
    VARPULIS_CHECK(check_fits(plan, requested));
    return requested;
  }
  if (!may_have_tasks(requested)) return tenancy::Partitioning();
  const Result<bool> is_by_source = live::is_source_partitioned(plan);
  if (!is_by_source) return as_client_error(is_by_source.error());
  requested.has_stateful_tasks = *is_by_source;
  VARPULIS_CHECK(check_fits(plan, requested));
  return requested;
}

Result<tenancy::Partitioning> Programs::check_partitioning(const std::string& tenant, const std::string& name,
                                                           const std::string& source,
                                                           const tenancy::Partitioning& requested) const {
  const Compiler::Compiled compiled = compiler_.compile(tenant, name, source);
  if (!compiled.plan) return Error(ErrorCode::invalid_argument, compiled.mistakes.message);
  return initial_partitioning(*compiled.plan, requested);
}

void Programs::set_workers(const ProgramPtr& program, const tenancy::Partitioning& partitioning, std::string reason,
                           Done done) {
  turns_.take(
      program->id, [this, program, partitioning, reason = std::move(reason), done = std::move(done)](const Turn& turn) {
        const ProgramPtr now = directory_.program(program->id);
        if (!now) return done(gone(program->id));
        if (now->partitioning != program->partitioning) return done(modified_concurrently(*now));
        if (now->partitioning == partitioning) return done({});
        const auto finish = [this, now, to = partitioning.workers, reason, turn, done](const Result<void>& result) {
          if (result && to != now->partitioning.workers)
            log(log_, *now,
                fmt::format("was scaled from {} to {} workers: {}", tenancy::workers_text(now->partitioning.workers),
                            tenancy::workers_text(to), reason));
          done(result);
        };
        directory_.apply(
            tenancy::ChangeProgram{.id = now->id, .changed_at = now->changed_at, .partitioning = partitioning}, finish);
      });
}

void Programs::scale(const ProgramPtr& program, tenancy::Partitioning partitioning, std::string reason, Done done) {
  if (program->partitioning.is_independent)
    return set_workers(program, partitioning, std::move(reason), std::move(done));
  partitioning.has_stateful_tasks = program->partitioning.has_stateful_tasks;
  if (partitioning.has_stateful_tasks)
    return done(partitioning == program->partitioning ? Result<void>() : fixed_task_count());
  const Compiler::Compiled compiled = compiler_.compile(program->tenant, program->name, program->source);
  if (!compiled.plan) return done(Error(ErrorCode::invalid_argument, compiled.mistakes.message));
  if (const Result<void> fits = check_fits(*compiled.plan, partitioning); !fits) return done(fits);
  if (!may_have_tasks(partitioning)) partitioning = {};
  turns_.take(program->id, [this, program, partitioning, plan = compiled.plan, reason = std::move(reason),
                            done = std::move(done)](const Turn& turn) {
    const ProgramPtr now = directory_.program(program->id);
    if (!now) return done(gone(program->id));
    if (now->source != program->source || now->partitioning != program->partitioning)
      return done(modified_concurrently(*now));
    const auto store = [this, now, partitioning](Done stored) {
      directory_.apply(
          tenancy::ChangeProgram{.id = now->id, .changed_at = now->changed_at, .partitioning = partitioning},
          std::move(stored));
    };
    const std::uint32_t from = now->partitioning.count, to = partitioning.count;
    const auto finish = [this, now, from, to, reason, turn, done](const Result<void>& result) {
      if (result && from != to)
        log(log_, *now, fmt::format("was scaled from {} to {} partitions: {}", from, to, reason));
      done(result);
    };
    // A pipeline that is not running redistributes its state when it starts.
    const std::optional<hosting::Status> status = worker_.status(now->id);
    if (from == to || now->is_stopped || !status || !status->is_active()) return store(finish);
    hosting::Assignment version = assignment_of(*now);
    version.plan = plan;
    version.partitions = to;
    worker_.reload(std::move(version), store, finish);
  });
}

}  // namespace varpulis::server
