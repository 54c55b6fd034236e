// The backfill of a new version from the pipeline's own sources.
#include "data/fingerprint.h"
#include "server/body.h"
#include "server/cluster/cluster.h"
#include "server/routes/handlers.h"
#include "server/services.h"

namespace varpulis::server {
namespace {

using hosting::BackfillStatus;

std::string backfill_text(const BackfillStatus& status) {
  static constexpr std::string_view names[] = {"none", "waiting", "reading", "ready", "complete", "failed"};
  JsonList streams, notes;
  for (const std::string& each : status.streams) streams.add(each);
  for (const std::string& each : status.notes) notes.add(each);
  JsonObject text;
  text.set("state", names[std::min(static_cast<std::size_t>(status.state), std::size(names) - 1)]);
  text.set("id", status.id).set("streams", streams).set("events", status.events);
  text.set("bad_records", status.bad_records).set("notes", notes);
  if (status.reached != EventTime::min()) text.set("reached", format_time(status.reached));
  if (status.missing_until != EventTime::min()) text.set("missing_until", format_time(status.missing_until));
  if (!status.error.empty()) text.set("failure", status.error);
  return text.text();
}

Result<hosting::StartBackfillCall> backfill_call_of(const Services& services, const Call& call,
                                                    const tenancy::Program& program) {
  const EventTime now{services.clock.date()};
  if (program.partitioning.has_stateful_tasks)
    return Error(ErrorCode::invalid_argument,
                 fmt::format("pipeline {} cannot be backfilled, because its tasks keep their own state. Hint: deploy "
                             "without --backfill-from, or in shuffle mode without `partitioned_by`",
                             program.name));
  VARPULIS_TRY(const Body body, Body::parse(call.body));
  VARPULIS_TRY(const std::string given, body.text("source"));
  VARPULIS_TRY(std::string source, services.programs.next_source(program, given));
  VARPULIS_TRY(const std::string from, body.text("from"));
  const std::optional<EventTime> time = parse_time(from);
  if (!time)
    return Error(ErrorCode::invalid_argument,
                 fmt::format("invalid `from` \"{}\". Hint: write a timestamp such as \"2026-03-01T00:00:00Z\"", from));
  if (*time > now)
    return Error(ErrorCode::invalid_argument,
                 fmt::format("`from` \"{}\" is in the future; the server's time is {}. Hint: give a past time", from,
                             format_time(now)));
  VARPULIS_TRY(std::vector<std::string> streams, body.texts_if_given("streams"));
  std::string id = data::fingerprint(fmt::format("{} {} {}", time->ns, fmt::join(streams, ","), source));
  return hosting::StartBackfillCall{
      .program = program.id, .id = std::move(id), .source = std::move(source), .from = *time, .streams = streams};
}

}  // namespace

void start_source_backfill(Services& services, const CallPtr& call, const ProgramPtr& program) {
  Result<hosting::StartBackfillCall> request = backfill_call_of(services, *call, *program);
  if (!request) return call->refuse(request.error());
  if (const auto mistakes = services.programs.mistakes_in(program->tenant, program->name, request->source))
    return refuse_mistakes(*call, *mistakes);
  services.worker.call(*std::move(request), [call, program](const Result<BackfillStatus>& status) {
    if (status) call->answer(202, backfill_text(*status));
    else refuse_for(*call, *program, status.error());
  });
}

void show_source_backfill(Services& services, const CallPtr& call, const ProgramPtr& program) {
  const auto report = [&services, call, program](const Result<BackfillStatus>& status) {
    if (!status) return refuse_for(*call, *program, status.error());
    const auto answer = [call, text = backfill_text(*status)](const Result<void>& stored) {
      if (stored) call->answer(200, text);
      else call->refuse(stored.error());
    };
    if (status->state != BackfillStatus::State::complete || !program->awaits_backfill) return answer({});
    services.directory.apply(
        tenancy::ChangeProgram{.id = program->id, .changed_at = program->changed_at, .awaits_backfill = false}, answer);
  };
  services.worker.call(hosting::BackfillStatusCall{program->id}, report);
}

}  // namespace varpulis::server
