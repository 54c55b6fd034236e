#pragma once
// `deploy --backfill-from`: has the server warm up a version from the pipeline's sources, and then deploys it.
#include <functional>

#include "apps/options/invocation.h"
#include "apps/varpulis/remote/remote_text.h"

namespace varpulis::app {

/// The start of the history. Errors: the option is neither a duration nor a past time.
[[nodiscard]] Result<EventTime> backfill_start(const Invocation& invocation);

class SourceBackfillClient {
 public:
  SourceBackfillClient(EventTime from, const RemoteText& text, Session& session)
      : from_(from), text_(text), session_(session) {}

  /// Waits until the backfill is complete, and starts it again after a restart or failover of the server.
  /// `reload_settings` are further members of the reload request.
  [[nodiscard]] Result<Deployed> run(api_client::Client& server, const api_client::Pipeline& pipeline,
                                     const JsonObject& reload_settings);
  /// Whether the server has ever accepted it.
  [[nodiscard]] bool has_started() const { return !id_.empty(); }
  /// After run().
  [[nodiscard]] const std::string& summary() const { return summary_; }

 private:
  [[nodiscard]] api_client::ApiResult<data::Map> start_or_poll(api_client::Client& server,
                                                               const api_client::Pipeline& pipeline);
  [[nodiscard]] std::string summary_of(const data::Map& status) const;

  const EventTime from_;
  const RemoteText& text_;
  Session& session_;
  std::string id_, summary_;
  int restarts_ = 0;
  std::vector<std::string> streams_;  // named on a restart, because the version may be running by then
};

}  // namespace varpulis::app
