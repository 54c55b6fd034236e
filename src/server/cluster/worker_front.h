#pragma once
// The port of a worker. It serves probes, calls from other nodes and the data path, and proxies the rest to the leader.

#include "cluster/worker/call_service.h"
#include "server/cluster/front.h"

namespace varpulis::server {

class DataPath;

class WorkerFront final : public Front {
 public:
  struct Identity {
    std::string id;
    Secret token;  // as in cluster::Endpoint
  };
  /// Takes the address. `loop`, `clock` and `worker` outlive it.
  [[nodiscard]] static Result<std::unique_ptr<WorkerFront>> open(net::Loop& loop, Clock& clock,
                                                                 const hosting::Worker& worker, Options options,
                                                                 Identity own);
  /// Not on the network thread. Calls that are answered later get no answer.
  ~WorkerFront() override;

  /// Where the requests of clients go from now on.
  void lead_to(net::Address coordinator);
  /// The worker has registered. Both outlive it.
  void serve(const cluster::CallService& calls, DataPath& data_path) {
    data_path_ = &data_path;
    calls_ = &calls;
  }
  [[nodiscard]] net::HttpServer& http() { return *http_; }
  /// From now on it is not ready, and streams end.
  void prepare_close();
  /// Rejects all further requests. Not on the network thread.
  void stop();

 private:
  WorkerFront(net::Loop& loop, Clock& clock, const hosting::Worker& worker, Options options, Identity own)
      : Front(loop, clock, std::move(options)), worker_(worker), own_(std::move(own)), started_at_(clock.now()) {}

  std::optional<net::HttpAnswer> check(const net::HttpRequest& request) override;
  [[nodiscard]] std::size_t body_bytes_max(const net::HttpRequest& request) override;
  void handle(std::uint64_t number, net::HttpRequest&& request) override;
  void refusing(const net::HttpRequest* request, std::string_view peer, net::HttpAnswer& answer) override;
  void drained(std::uint64_t number) override;
  void gone(std::uint64_t number) override;
  void message(std::uint64_t number, std::string_view text) override;
  /// The handler of the data path. Null before serve(), and on the metrics port.
  [[nodiscard]] net::HttpHandler* direct() const;

  [[nodiscard]] net::HttpAnswer probe(const net::HttpRequest& request) const;
  [[nodiscard]] net::HttpAnswer metrics() const;

  const hosting::Worker& worker_;
  const Identity own_;
  const std::int64_t started_at_;
  std::atomic<const cluster::CallService*> calls_ = nullptr;
  std::atomic<DataPath*> data_path_ = nullptr;
  // Of the network thread.
  const std::shared_ptr<net::HttpServer*> answering_ = std::make_shared<net::HttpServer*>();  // null: it has ended
};

}  // namespace varpulis::server
