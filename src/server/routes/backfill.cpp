// The upload of history to a pipeline that was deployed with `backfill`.
#include "live/history_part.h"
#include "server/routes/handlers.h"
#include "server/services.h"

namespace varpulis::server {
namespace {

using live::HistoryPart;

Result<HistoryPart> history_part_of(const Call& call, const EventList& list) {
  constexpr std::size_t upload_bytes_max = 128;
  VARPULIS_TRY(const std::size_t offset, call.query_number("offset", 0));
  HistoryPart part{.end = offset + list.events.size(),
                   .sends_alerts = call.query_value("alerts") == "true",
                   .upload = call.query_value("upload")};
  const bool is_end = call.query_value("complete") == "true";
  if (list.events.empty()) part.kind = is_end ? HistoryPart::Kind::end : HistoryPart::Kind::query;
  if (part.upload.empty() || part.upload.size() > upload_bytes_max)
    return Error(ErrorCode::invalid_argument,
                 fmt::format("`upload` must have 1 to {} bytes, got {}. Hint: pass the same name with each request",
                             upload_bytes_max, part.upload.size()));
  if (!list.errors.empty())
    return Error(ErrorCode::invalid_argument,
                 fmt::format("{}. Hint: correct the event and repeat the request", list.errors.front()));
  if (is_end && !list.events.empty())
    return Error(ErrorCode::invalid_argument,
                 "a request with `complete` cannot have events. Hint: send them in a request before it");
  return part;
}

void refuse_history(const Call& call, const tenancy::Program& program) {
  const std::string_view why =
      program.awaits_backfill
          ? "has received a different history, or a different number of its events. Hint: resume "
            "with the same files, or undeploy the pipeline and start again"
          : "is already processing live events. Hint: undeploy it first, or deploy under another name";
  call.refuse(409, "backfill_conflict", fmt::format("pipeline {} {}", program.name, why));
}

}  // namespace

void take_history(Services& services, const CallPtr& call, const ProgramPtr& program) {
  std::string body = std::move(call->body);
  Result<EventList> list = events_of_body(body);
  if (!list) return call->refuse(list.error());
  const Result<HistoryPart> part = history_part_of(*call, *list);
  if (!part) return call->refuse(part.error());
  if (!program->awaits_backfill && !list->events.empty()) return refuse_history(*call, *program);
  const std::optional<std::string> headers = services.quotas.take(*call, list->events.size());
  if (!headers) return;
  auto finish = [&services, call, program, headers, kind = part->kind,
                 end = part->end](const Result<hosting::Taken>& taken) {
    if (!taken) return refuse_for(*call, *program, taken.error());
    if (taken->is_conflict) return refuse_history(*call, *program);
    const std::uint64_t offset = kind == HistoryPart::Kind::query ? taken->repeated : end;
    const auto answer = [call, headers, offset, rejected = taken->bad_records](const Result<void>& stored) {
      if (!stored) return call->refuse(stored.error());
      call->answer(200, JsonObject().set("offset", offset).set("rejected", rejected).text(), *headers);
    };
    if (kind != HistoryPart::Kind::end || !program->awaits_backfill) return answer({});
    services.directory.apply(
        tenancy::ChangeProgram{.id = program->id, .changed_at = program->changed_at, .awaits_backfill = false}, answer);
  };
  if (list->events.empty()) list->events.push_back(HistoryPart::placeholder);
  const std::string key = part->key();
  services.detours.take(program->id, list->events, {.request = key}, std::move(finish), nullptr);
}

}  // namespace varpulis::server
