#pragma once
// The stream of journals in NATS JetStream.
#include "cluster/storage/stream.h"
#include "cluster/transport/nats_client.h"

namespace varpulis::cluster {

class JetStream final : public Stream {
 public:
  /// `loop` outlives it. `inbox` as for NatsClient.
  JetStream(net::Loop& loop, std::vector<NatsServer> servers, std::string inbox);
  ~JetStream() override { close(); }
  JetStream(const JetStream&) = delete;
  JetStream& operator=(const JetStream&) = delete;

  /// Requests that are under way have failed when it returns, and later ones do, with `cancelled`. Not on the network thread.
  void close();

  void publish(const Publication& publication, Done<std::uint64_t> done) override;
  void last(const std::string& subject, Done<std::optional<Message>> done) override;
  void read(const std::string& prefix, std::uint64_t from, Done<std::vector<Message>> done) override;
  void purge(const std::string& subject, std::uint64_t below, Done<void> done) override;
  [[nodiscard]] bool is_reachable() const override { return health_->is_connected; }
  [[nodiscard]] std::size_t payload_bytes_max() const override;

  // For the coordinator.
  struct Settings {
    std::uint64_t bytes_max = 0, replicas = 1;
  };
  /// Makes the stream, or changes the one that is there.
  void set_up(const Settings& settings, Done<void> done);
  /// Gives its bytes. Further errors: `not_found`, there is no such stream.
  void measure(Done<std::uint64_t> done);

 private:
  struct Work;
  net::Loop& loop_;
  const std::shared_ptr<Work> work_;
  std::shared_ptr<const NatsClient::Health> health_;
};

}  // namespace varpulis::cluster
