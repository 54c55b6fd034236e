// `/api/v1/pipelines/{id}/dlq`: dead letters of a program.
#include "base/hinted_message.h"
#include "codec/bad_record.h"
#include "server/body.h"
#include "server/list_answer.h"
#include "server/partitions/task_letters.h"
#include "server/routes/handlers.h"
#include "server/services.h"

namespace varpulis::server {
namespace {

constexpr std::size_t letters_on_page = 100;
constexpr std::size_t record_bytes_shown = 4096, record_bytes_whole = std::size_t{4} << 20U;

/// Nothing: it names something that is none, and the call was refused.
std::optional<letters::Filter> filter_in(const Call& call) {
  for (const std::string_view name : {"from", "until"}) {
    if (!call.query.contains(name) || !call.query_value(name).empty()) continue;
    call.refuse(
        400, "invalid_request",
        fmt::format("query parameter `{}` is empty. Hint: omit it, or pass a timestamp such as 2026-03-02T09:00:00Z",
                    name));
    return std::nullopt;
  }
  Result<letters::Filter> filter = letters::filter_of({.ids = call.query_value("id"),
                                                       .connector = call.query_value("connector"),
                                                       .cause = call.query_value("cause"),
                                                       .from = call.query_value("from"),
                                                       .until = call.query_value("until")});
  if (filter) return std::move(*filter);
  call.refuse(filter.error());
  return std::nullopt;
}

void refuse_letter_access(const Call& call, std::string_view code, const Error& error) {
  if (error.code() == ErrorCode::unavailable) call.refuse(503, "unavailable", error.message(), "Retry-After: 5\r\n");
  else call.refuse(500, code, error.message());
}

void refuse_replay(const Call& call, const tenancy::Program& program, const Error& error) {
  if (error.code() == ErrorCode::io) return call.refuse(500, "dlq_read_error", error.message());
  if (error.code() != ErrorCode::limit_exceeded) return refuse_for(call, program, error);
  call.refuse(503, "unavailable", error.message(), "Retry-After: 5\r\n");
}

void refuse_unkept_letters(const Call& call) {
  call.refuse(409, "not_kept", "the dead-letter queue is not enabled. Hint: start the server with --state-dir");
}

void answer_mended(const Call& call, const std::string& letter, const letters::Replayed& done) {
  if (!done.failures.empty())
    return call.refuse(
        422, "not_accepted",
        fmt::format("the record was not accepted, and the dead letter remains in the queue: {}",
                    with_default_hint(done.failures.front().cause, "correct the record and resubmit it")));
  if (done.accepted == 0 && done.left > 0)
    return call.refuse(503, "unavailable", "timed out before the dead letter could be resubmitted. Hint: retry",
                       "Retry-After: 5\r\n");
  if (done.accepted == 0)
    return call.refuse(404, "letter_not_found",
                       fmt::format("dead letter not found: {}. Hint: list the queue again; the entry may have been "
                                   "replayed or deleted",
                                   codec::excerpt(letter)));
  call.entry->detail = fmt::format("the dead letter {}", letter);
  call.answer(200, JsonObject().set("replayed", done.accepted).text());
}

void answer_replay(const CallPtr& call, const tenancy::Program& program, const Result<letters::Replayed>& done) {
  if (!done) return refuse_replay(*call, program, done.error());
  JsonList failures;
  for (const letters::Replayed::Failure& each : done->failures) failures.add(JsonObject().set("id", each.id).set("error", each.cause));
  call->entry->detail = fmt::format("{} accepted, {} failed", done->accepted, done->failed);
  call->answer(200, JsonObject()
                        .set("replayed", done->accepted)
                        .set("failed", done->failed)
                        .set("left", done->left)
                        .set("errors", failures)
                        .text());
}

}  // namespace

void list_letters(Services& services, const CallPtr& call, const ProgramPtr& program) {
  Result<Page> page = Page::of(*call);
  if (!page) return call->refuse(400, "invalid_limit", page.error().message());
  if (!call->query.contains("limit")) page->limit = letters_on_page;
  const std::optional<letters::Filter> filter = filter_in(*call);
  if (!filter) return;
  const bool is_kept = services.worker.keeps_state();
  const hosting::ReadLettersCall read{program->id, *filter, page->offset, page->limit};
  services.worker.call(
      read, [call, is_kept, filter = *filter, page = *page](const Result<letters::Letters::Page>& found) {
        if (!found) return refuse_letter_access(*call, "dlq_read_error", found.error());
        JsonList entries;
        for (const letters::Letter& letter : found->letters)
          entries.add_json(letters::to_json(letter, filter.ids.size() == 1 ? record_bytes_whole : record_bytes_shown));
        call->answer(200, JsonObject()
                              .set("entries", entries)
                              .set("total", found->total)
                              .set("kept", is_kept)
                              .set_json("pagination", page.text(found->total)));
      });
}

void replay_letters(Services& services, const CallPtr& call, const ProgramPtr& running) {
  const std::string to = call->query_value("to");
  if (!to.empty() && to != "input")
    return call->refuse(400, "invalid_request",
                        fmt::format("`to` must be `input`, got `{}`. Hint: omit `to` to "
                                    "send rows to the sink that rejected them",
                                    codec::excerpt(to)));
  const std::optional<letters::Filter> filter = filter_in(*call);
  if (!filter) return;
  if (!services.worker.keeps_state()) return refuse_unkept_letters(*call);
  replay_by_key(services, running, {.filter = *filter, .all_to_input = !to.empty()},
                [call, running](const Result<letters::Replayed>& done) { answer_replay(call, *running, done); });
}

void mend_letter(Services& services, const CallPtr& call) {
  // The connectors of a pipeline of the administration take no rows that a tenant has written.
  if (!own_program_of(services, *call)) return;
  const auto running = running_program(services, *call);
  if (!running) return;
  const Result<Body> body = Body::parse(call->body);
  if (!body) return call->refuse(body.error());
  const Result<std::string> letter = body->text("id"), record = body->text("record");
  if (!letter) return call->refuse(letter.error());
  if (!record) return call->refuse(record.error());
  if (record->empty())
    return call->refuse(400, "invalid_request",
                        "`record` is empty. Hint: pass the edited record, or use DELETE to discard the "
                        "dead letter");
  if (!services.worker.keeps_state()) return refuse_unkept_letters(*call);
  hosting::Replay replay{.filter = {}, .all_to_input = body->json("to") == R"("input")", .mended = *record};
  replay.filter.ids = {*letter};
  replay_by_key(services, running, replay, [call, running, letter = *letter](const Result<letters::Replayed>& done) {
    if (done) answer_mended(*call, letter, *done);
    else refuse_replay(*call, *running, done.error());
  });
}

void clear_letters(Services& services, const CallPtr& call, const ProgramPtr& program) {
  const std::optional<letters::Filter> filter = filter_in(*call);
  if (!filter) return;
  const hosting::RemoveLettersCall request{program->id, *filter};
  services.worker.call(request, [call](const Result<std::uint64_t>& removed) {
    if (!removed) return refuse_letter_access(*call, "dlq_clear_error", removed.error());
    call->entry->detail = fmt::format("{} removed", *removed);
    call->answer(200, JsonObject().set("cleared", true).set("removed", *removed).text());
  });
}

}  // namespace varpulis::server
