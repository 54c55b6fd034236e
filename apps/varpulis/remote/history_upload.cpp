#include "apps/varpulis/remote/history_upload.h"

#include "apps/options/input_options.h"
#include "apps/varpulis/input/input_findings.h"
#include "apps/varpulis/input/progress_line.h"
#include "base/digits.h"
#include "base/json_writer.h"
#include "codec/annotation.h"
#include "data/duration_text.h"
#include "data/fingerprint.h"
#include "data/members.h"
#include "data/text.h"

namespace varpulis::app {
namespace {

constexpr std::size_t upload_events_max = 10'000, upload_bytes = std::size_t{2} << 20U;

data::Value as_uploaded(const data::Value& value) {
  if (value.kind() == data::Kind::duration) return data::Value::text(data::whole_duration(value.as_duration()));
  if (const std::optional<codec::Annotation> annotation = codec::Annotation::of(value)) return annotation->as_map();
  if (value.kind() == data::Kind::array) {
    data::Array elements;
    for (const data::Value& each : value.as_array()) elements.push_back(as_uploaded(each));
    return data::Value::array(std::move(elements));
  }
  if (value.kind() != data::Kind::map) return value;
  data::Map members;
  members.reserve(value.as_map().size());
  for (const auto& [name, each] : value.as_map().entries()) members.set(name, as_uploaded(each));
  return data::Value::map(std::move(members));
}

void append_api_event(std::string& out, const data::Rows& rows, std::size_t i, data::JsonLosses& losses) {
  data::append_json_text(out.append(R"({"event_type": )"), rows.type_of(i));
  out.append(R"(, "timestamp": ")").append(format_time(rows.time(i))).append(R"(", "fields": )");
  data::append_json(out, as_uploaded(data::Value::map(data::row_as_map(*rows.batch, rows.row(i)))), losses);
  out += '}';
}

}  // namespace

bool is_transient(const Error& failure, const api_client::Rejection& rejection) {
  if (rejection.status == 0) return failure.code() == ErrorCode::unavailable;
  if (rejection.status == 429) return rejection.code != "usage_limit_exceeded";
  return rejection.status == api_client::status_not_leader || rejection.status > 501;
}

Result<void> HistoryUpload::open(const plan::Plan& plan) {
  if (keeps_bad_records(invocation_)) dead_letters_.emplace(invocation_.text("dead-letter"));
  VARPULIS_TRY(reader_, open_history(invocation_, plan, dead_letters_ ? &*dead_letters_ : nullptr, session_));
  VARPULIS_CHECK(read());
  name_ = data::fingerprint(fmt::format("{}", fmt::join(events_, ",")));
  return {};
}

Result<void> HistoryUpload::read() {
  first_ += std::exchange(events_, {}).size();
  data::JsonLosses losses;
  for (bool has_more = true; has_more && events_.size() < upload_events_max;) {
    VARPULIS_TRY(has_more, reader_->read(builder_, upload_events_max - events_.size()));
    const data::Epoch epoch = builder_.finish();
    const std::size_t begin = events_.size();
    events_.resize(begin + epoch.positions);
    for (const data::Rows& rows : epoch.types) {
      for (std::size_t i = 0; i < rows.size(); ++i)
        append_api_event(events_[begin + rows.position(i)], rows, i, losses);
    }
    std::erase(events_, std::string());  // ticks
  }
  non_finite_ += losses.non_finite;
  return {};
}

/// The offset makes each request idempotent, so it is retried through a restart or failover.
Result<std::uint64_t> HistoryUpload::post(api_client::Client& server, const api_client::Pipeline& pipeline,
                                          std::string_view events, bool completes) {
  const std::string path = pipeline.path(fmt::format("/backfill?upload={}&offset={}&alerts={}&complete={}", name_,
                                                     offset_, invocation_.has("backfill-alerts"), completes));
  const std::string body = JsonObject().set_json("events", fmt::format("[{}]", events)).text();
  for (const auto deadline = std::chrono::steady_clock::now() + server_outage_max;;) {
    const api_client::ApiResult<data::Map> answer = server.ask("POST", path, body);
    if (answer) {
      if (answer->find("offset") == nullptr) return server.stranger();
      rejected_ += static_cast<std::uint64_t>(number_member(*answer, "rejected"));
      return static_cast<std::uint64_t>(number_member(*answer, "offset"));
    }
    const bool may_wait = answer.rejection().code == "rate_limited" || std::chrono::steady_clock::now() < deadline;
    if (!is_transient(answer.error(), answer.rejection()) || !may_wait || !server.wait_for_retry())
      return answer.error();
  }
}

Result<std::uint64_t> HistoryUpload::query(api_client::Client& server, const api_client::Pipeline& pipeline) {
  return post(server, pipeline, {});
}

Result<void> HistoryUpload::send_events(api_client::Client& server, const api_client::Pipeline& pipeline) {
  while (offset_ < first_ + events_.size()) {
    std::string list;
    std::uint64_t end = offset_;
    for (; end < first_ + events_.size() && list.size() < upload_bytes; ++end)
      list.append(list.empty() ? "" : ",").append(events_[end - first_]);
    VARPULIS_CHECK(post(server, pipeline, list));
    offset_ = end;
  }
  return {};
}

Result<std::string> HistoryUpload::send(api_client::Client& server, const api_client::Pipeline& pipeline) {
  VARPULIS_TRY(const std::uint64_t resumed, query(server, pipeline));
  offset_ = resumed;
  ProgressLine progress(session_.error);
  Result<void> sent;
  while (sent && !events_.empty()) {
    sent = send_events(server, pipeline);
    progress.update(first_ + events_.size(), reader_->progress());
    if (sent) sent = read();
  }
  progress.clear();
  InputFindings().tell(*reader_, session_);
  if (dead_letters_) VARPULIS_CHECK(dead_letters_->close());
  VARPULIS_CHECK(sent);
  offset_ = first_;
  VARPULIS_CHECK(post(server, pipeline, {}, true));
  std::string summary = grouped(first_) + " events";
  const auto add = [&](std::uint64_t count, std::string_view what) {
    if (count > 0) summary += fmt::format(", {} {}", grouped(count), what);
  };
  add(resumed, "sent earlier");
  add(reader_->counts().bad_records, "bad records in the files");
  add(rejected_, "rejected to the pipeline's dead-letter queue");
  add(non_finite_, "NaN or infinite values sent as null");
  return summary;
}

}  // namespace varpulis::app
