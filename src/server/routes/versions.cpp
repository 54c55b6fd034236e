// `/api/v1/pipelines/{id}/versions` and `/rollback`: the last texts of a pipeline, and the way back to one of them.
#include "base/time.h"
#include "server/body.h"
#include "server/routes/handlers.h"
#include "server/services.h"
#include "server/shown_source.h"

namespace varpulis::server {
namespace {

struct Rollback {
  tenancy::Version to;
  std::uint64_t from = 0;
  bool only_plans = false;
  Programs::Resets resets = Programs::Resets::allowed;
};

Result<Rollback> rollback_of(const Call& call, const tenancy::Program& program,
                             std::vector<tenancy::Version> versions) {
  VARPULIS_TRY(const Body body, Body::parse(call.body));
  VARPULIS_TRY(const std::optional<std::int64_t> wanted, body.number_if_given("version"));
  VARPULIS_TRY(const std::optional<std::int64_t> expected, body.number_if_given("from_version"));
  VARPULIS_TRY(const std::optional<bool> only_plans, body.truth_if_given("dry_run"));
  VARPULIS_TRY(const Programs::Resets resets, requested_resets(body));
  if (versions.size() < 2)
    return Error(ErrorCode::invalid_argument,
                 fmt::format("{} has no earlier version to roll back to. Hint: deploy the program that you want with "
                             "`varpulis deploy`",
                             program.name));
  const std::uint64_t now = versions.back().number;
  if (expected && static_cast<std::uint64_t>(*expected) != now) {
    return Error(
        ErrorCode::already_exists,
        fmt::format("{} was modified concurrently and is now at version {}. Hint: review its versions, then retry",
                    program.name, now));
  }
  versions.pop_back();
  const auto found =
      std::ranges::find(versions, wanted ? static_cast<std::uint64_t>(*wanted) : now - 1, &tenancy::Version::number);
  if (found == versions.end()) {
    return Error(
        ErrorCode::invalid_argument,
        fmt::format(
            "cannot roll back to the requested version: {} is at version {}. Hint: choose a version from {} to {}",
            program.name, now, versions.front().number, versions.back().number));
  }
  return Rollback{.to = std::move(*found), .from = now, .only_plans = only_plans.value_or(false), .resets = resets};
}

}  // namespace

void list_versions(Services& services, const CallPtr& call, const ProgramPtr& program) {
  const std::vector<tenancy::Version> versions = services.directory.versions(program->id);
  JsonList list;
  for (const tenancy::Version& each : versions) {
    list.add(JsonObject()
                 .set("version", each.number)
                 .set("created_at", format_time(EventTime{each.created_at}))
                 .set("current", &each == &versions.back())
                 .set("source", shown_source(services, each.source, sees_secrets(*call, program->id))));
  }
  call->answer(200, JsonObject().set("pipeline_id", program->id).set("versions", list));
}

void roll_program_back(Services& services, const CallPtr& call, const ProgramPtr& program) {
  const Result<Rollback> rollback = rollback_of(*call, *program, services.directory.versions(program->id));
  if (!rollback) return call->refuse(rollback.error());
  JsonObject text;
  text.set("rolled_back", !rollback->only_plans)
      .set("version", rollback->to.number)
      .set("from_version", rollback->from);
  if (call->entry)
    call->entry->detail =
        fmt::format("{} version {}", rollback->only_plans ? "planned for" : "to", rollback->to.number);
  const Programs::Answer answer = answer_with_changes(call, std::move(text));
  if (rollback->only_plans) services.programs.preview(program, rollback->to.source, answer);
  else services.programs.roll_back(*program, rollback->to.source, rollback->resets, answer);
}

}  // namespace varpulis::server
