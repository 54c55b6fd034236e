#include "apps/varpulis/remote/source_backfill.h"

#include <chrono>
#include <set>
#include <thread>

#include "apps/options/command.h"
#include "apps/varpulis/input/progress_line.h"
#include "apps/varpulis/remote/history_upload.h"
#include "base/digits.h"
#include "base/hinted_message.h"
#include "data/members.h"

namespace varpulis::app {
namespace {

constexpr std::string_view backfill_route = "/source-backfill";
constexpr std::chrono::milliseconds backfill_poll_interval{200};
constexpr int backfilled_reloads_max = 3, backfill_restarts_max = 5;
constexpr int polls_before_waiting_note = 25;

std::string backfill_progress(const data::Map& status) {
  if (text_member(status, "state") == "waiting") return "Backfill: waiting for the pipeline to catch up";
  const std::string reached = text_member(status, "reached");
  return fmt::format("Backfill: {} events{}{}", grouped(static_cast<std::uint64_t>(number_member(status, "events"))),
                     reached.empty() ? "" : ", up to ", reached);
}

}  // namespace

Result<EventTime> backfill_start(const Invocation& invocation) {
  const std::string text = invocation.text("backfill-from");
  const std::int64_t now = std::chrono::nanoseconds(std::chrono::system_clock::now().time_since_epoch()).count();
  std::optional<EventTime> start = parse_time(text);
  // A number alone would be read as seconds, or be a year.
  const bool has_unit = text.find_first_not_of("0123456789.") != std::string::npos;
  if (const auto duration = start || !has_unit ? std::nullopt : parse_duration_ns(text))
    start = EventTime{now - std::min(*duration, now)};
  if (start && start->ns < now) return *start;
  return Error(ErrorCode::invalid_argument,
               fmt::format("invalid --backfill-from \"{}\". Hint: give a duration such as 7d, or a past time such as "
                           "2026-03-01T00:00:00Z",
                           one_line(text)));
}

api_client::ApiResult<data::Map> SourceBackfillClient::start_or_poll(api_client::Client& server,
                                                                     const api_client::Pipeline& pipeline) {
  if (has_started()) {
    api_client::ApiResult<data::Map> status = server.ask("GET", pipeline.path(backfill_route));
    if (!status || text_member(*status, "state") != "none") return status;
    if (++restarts_ > backfill_restarts_max)
      return Error(ErrorCode::io, fmt::format("the server has lost the backfill {} times. Hint: check its log for "
                                              "crashes and failovers",
                                              restarts_));
    session_.error.write("note: the server has lost the backfill, so it starts again\n");
  }
  JsonList streams;
  for (const std::string& each : streams_) streams.add(each);
  const std::string body =
      JsonObject().set("source", text_.text()).set("from", format_time(from_)).set("streams", streams).text();
  api_client::ApiResult<data::Map> status = server.ask("POST", pipeline.path(backfill_route), body);
  if (status) {
    id_ = text_member(*status, "id");
    streams_ = texts_member(*status, "streams");
    if (id_.empty()) return server.stranger();
  } else if (status.rejection().status == 404 && status.rejection().code != "pipeline_not_found") {
    return Error(ErrorCode::unsupported, "the server does not support --backfill-from. Hint: upgrade the server");
  }
  return status;
}

Result<Deployed> SourceBackfillClient::run(api_client::Client& server, const api_client::Pipeline& pipeline,
                                           const JsonObject& reload_settings) {
  using Time = std::chrono::steady_clock;
  Deployed deployed{.program = pipeline, .state = StateReport()};
  ProgressLine progress(session_.error);
  std::set<std::string> notes;
  int reloads = 0, waits = 0;
  for (Time::time_point deadline = Time::now() + server_outage_max;;) {
    const api_client::ApiResult<data::Map> status = start_or_poll(server, pipeline);
    const std::string state = status ? text_member(*status, "state") : "";
    if (state != "waiting" && state != "reading") progress.clear();
    if (!status) {
      if (!is_transient(status.error(), status.rejection()) || Time::now() >= deadline || !server.wait_for_retry())
        return status.error();
      continue;
    }
    deadline = Time::now() + server_outage_max;
    if (text_member(*status, "id") != id_)
      return Error(ErrorCode::already_exists,
                   "another backfill of this pipeline has replaced this one. Hint: wait for it, then deploy again");
    for (const std::string& note : texts_member(*status, "notes")) {
      if (!notes.insert(note).second) continue;
      progress.clear();
      session_.error.write(fmt::format("note: {}\n", one_line(note)));
    }
    if (state == "waiting" && ++waits == polls_before_waiting_note) {
      progress.clear();
      session_.error.write("note: the backfill starts when the pipeline has caught up with all its sources\n");
    }
    if (state == "failed")
      return Error(ErrorCode::unavailable, "the backfill failed: " + one_line(text_member(*status, "failure")));
    if (state == "complete") {
      summary_ = summary_of(*status);
      return deployed;
    }
    if (state != "ready") {
      progress.update([&] { return backfill_progress(*status); });
      std::this_thread::sleep_for(backfill_poll_interval);
      continue;
    }
    // The next status shows whether a reload without an answer has taken effect.
    api_client::ApiResult<Deployed> reloaded =
        deploy_text(server, pipeline.name, text_, &pipeline, session_, reload_settings);
    if (reloaded) {
      if (deployed.state->streams.empty()) deployed = *std::move(reloaded);
      continue;
    }
    if (!is_transient(reloaded.error(), reloaded.rejection()) || ++reloads == backfilled_reloads_max)
      return reloaded.error();
    session_.error.write(fmt::format("note: the reload failed and will be repeated: {}\n",
                                     one_line(without_hint(reloaded.error().message()))));
  }
}

std::string SourceBackfillClient::summary_of(const data::Map& status) const {
  const std::vector<std::string> streams = texts_member(status, "streams");
  if (streams.empty()) return streams_.empty() ? "not needed; no stream with state is new or reset" : "no stream";
  std::string summary = fmt::format("{} from {} events", one_line(fmt::format("{}", fmt::join(streams, ", "))),
                                    grouped(static_cast<std::uint64_t>(number_member(status, "events"))));
  if (const std::int64_t bad = number_member(status, "bad_records"); bad > 0)
    summary += fmt::format(", {} bad records", grouped(static_cast<std::uint64_t>(bad)));
  if (const auto missing = parse_time(text_member(status, "missing_until")); missing && *missing > from_)
    summary += fmt::format("; the history is complete only after {}", format_time(*missing));
  return summary;
}

}  // namespace varpulis::app
