#pragma once
// `deploy --backfill`: reads the history on the client and sends it to the pipeline.
#include <chrono>

#include "api_client/pipelines.h"
#include "apps/varpulis/input/history_files.h"
#include "codec/dead_letter.h"

namespace varpulis::app {

/// How long a backfill waits for a server that restarts or fails over.
inline constexpr std::chrono::minutes server_outage_max{2};
/// Whether a failed request may succeed when it is repeated.
[[nodiscard]] bool is_transient(const Error& failure, const api_client::Rejection& rejection);

class HistoryUpload {
 public:
  /// Both outlive the upload.
  HistoryUpload(const Invocation& invocation, Session& session) : invocation_(invocation), session_(session) {}

  /// Before the deployment, so that unreadable files change nothing on the server.
  [[nodiscard]] Result<void> open(const plan::Plan& plan);
  /// The number of events that the pipeline has. Errors: it does not accept this history.
  [[nodiscard]] Result<std::uint64_t> query(api_client::Client& server, const api_client::Pipeline& pipeline);
  /// Sends the events that the pipeline lacks and completes the backfill. Returns a summary.
  [[nodiscard]] Result<std::string> send(api_client::Client& server, const api_client::Pipeline& pipeline);

 private:
  /// Replaces `events_`, which is empty at the end.
  [[nodiscard]] Result<void> read();
  [[nodiscard]] Result<void> send_events(api_client::Client& server, const api_client::Pipeline& pipeline);
  [[nodiscard]] Result<std::uint64_t> post(api_client::Client& server, const api_client::Pipeline& pipeline,
                                           std::string_view events, bool completes = false);

  const Invocation& invocation_;
  Session& session_;
  std::optional<codec::DeadLetterFile> dead_letters_;
  std::unique_ptr<codec::EventReader> reader_;
  data::Projection everything_ = data::Projection::all();
  data::EpochBuilder builder_{everything_};
  std::vector<std::string> events_;  // as JSON
  std::uint64_t first_ = 0;          // their offset in the history
  std::uint64_t offset_ = 0;         // of the first event that the pipeline lacks
  std::uint64_t rejected_ = 0, non_finite_ = 0;
  std::string name_;  // a fingerprint of the first events
};

}  // namespace varpulis::app
