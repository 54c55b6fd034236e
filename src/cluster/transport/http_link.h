#pragma once
// The two directions between machines, over HTTP: calls to a worker, and the requests of a worker to its coordinator.
#include "base/mutex.h"
#include "cluster/calls.h"
#include "cluster/link.h"
#include "cluster/transport/http_pool.h"

namespace varpulis::cluster {

inline constexpr std::string_view calls_path = "/api/v1/worker/", token_header = "x-worker-token";

class HttpLink final : public Link {
 public:
  /// `pool` outlives it.
  explicit HttpLink(HttpPool& pool) : pool_(pool) {}
  void send(const Endpoint& worker, std::string_view name, std::string bytes, Done<std::string> done) override;

 private:
  HttpPool& pool_;
};

/// Further errors: `permission_denied`, the key is wrong; `already_exists`, as in Coordinator::enrol().
class HttpUplink final : public Uplink {
 public:
  /// `pool` outlives it. `urls` are those of one coordinator at least. `key` may be empty.
  HttpUplink(HttpPool& pool, std::vector<std::string> urls, const Secret& key);

  /// Of the coordinator that it asks now: the leader, or the next one after one that has failed.
  [[nodiscard]] std::string url() const;
  /// The coordinators as they have named themselves, the leader first; empty: there is only one.
  [[nodiscard]] std::vector<std::string> named() const;
  void set_named(std::vector<std::string> urls);

  void enrol(const Registration& registration, Done<Welcome> done) override;
  void report(const std::string& machine, const Report& report, Done<std::vector<Share>> done) override;
  void await_workload(const std::string& machine, const std::string& known,
                      Done<std::optional<Workload>> done) override;

  /// `what` is `results` or `alerts`, and `bytes` a list of RelayedResults or hosting::Alerts in wire form.
  void relay(const std::string& machine, std::string_view what, std::string bytes, Done<void> done);
  /// Posts to another route of this worker, which may hold the request for a heartbeat interval.
  void request(const std::string& machine, std::string_view what, std::string bytes, Done<std::string> done);
  void fetch_model(const std::string& machine, const std::string& tenant, const std::string& file,
                   Done<std::string> done);

 private:
  /// Gives the body of an answer that is no refusal.
  void ask(std::string path, std::string body, std::chrono::milliseconds timeout, Done<std::string> done);

  void go_past(const std::string& url);
  /// Of an answer in JSON, whose member `name` has it.
  template <typename Value>
  [[nodiscard]] Result<Value> value_in(const Result<std::string>& answer, const char* name);

  HttpPool& pool_;
  const std::vector<std::string> given_;
  const Secret credential_;
  mutable Mutex mutex_;
  std::vector<std::string> named_ VARPULIS_GUARDED_BY(mutex_);
  std::vector<std::string> urls_ VARPULIS_GUARDED_BY(mutex_);  // of both kinds; the first one is asked
  std::atomic<std::int64_t> interval_ms_ = 5'000;              // of reports
};

}  // namespace varpulis::cluster
