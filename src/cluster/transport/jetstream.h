#pragma once
// A stream of NATS JetStream, by a connection of its own.
#include "cluster/storage/stream.h"
#include "cluster/transport/nats_client.h"

namespace varpulis::cluster {

class JetStream final : public Stream {
 public:
  struct Kind {
    std::string_view name, subjects;
    /// Of a task stream, or 0. Streams cannot share subjects, so the number becomes their second token in NATS. Callers
    /// pass and receive subjects without it.
    std::uint32_t number;

    [[nodiscard]] std::string stream_name() const;
    [[nodiscard]] std::string stored_subject(std::string_view subject) const;
    [[nodiscard]] std::string plain_subject(std::string_view stored) const;
  };
  static constexpr Kind journals{.name = "VARPULIS_JOURNAL", .subjects = "journal.*.*", .number = 0};
  static constexpr Kind checkpoints{.name = "VARPULIS_CHECKPOINTS", .subjects = "checkpoint.*.*.*", .number = 0};
  /// For a tenancy::Placement::journal_stream.
  [[nodiscard]] static Kind journal_stream(std::uint32_t number) {
    return {.name = journals.name, .subjects = journals.subjects, .number = number};
  }

  /// `loop` outlives it. `inbox` as for NatsClient.
  JetStream(net::Loop& loop, std::vector<NatsServer> servers, std::string inbox, Kind kind = journals);
  ~JetStream() override { close(); }
  JetStream(const JetStream&) = delete;
  JetStream& operator=(const JetStream&) = delete;

  /// Requests that are under way have failed when it returns, and later ones do, with `cancelled`. Not on the network thread.
  void close();
  void set_servers(std::vector<NatsServer> servers);

  /// Further errors: `limit_exceeded`, the stream is full.
  void publish(const Publication& publication, Done<std::uint64_t> done) override;
  void last(const std::string& subject, Done<std::optional<Message>> done) override;
  void read(const std::string& prefix, std::uint64_t from, Done<std::vector<Message>> done) override;
  /// The same for subjects with a `*` anywhere.
  void read_matching(const std::string& subjects, std::uint64_t from, Done<std::vector<Message>> done);
  /// `subject` may have a `*`. Below 0: all.
  void purge(const std::string& subject, std::uint64_t below, Done<void> done) override;
  [[nodiscard]] bool is_reachable() const override { return health_->is_connected; }
  [[nodiscard]] std::size_t payload_bytes_max() const override;

  // For the coordinator.
  struct Settings {
    std::uint64_t bytes_max = 0;  // 0: no limit, and no reservation
    std::uint64_t replicas = 1;

    bool operator==(const Settings&) const = default;
  };
  /// Makes the stream, or changes the one that is there. Further errors: `limit_exceeded`, the servers lack the space.
  void set_up(const Settings& settings, Done<void> done);
  struct Replica {
    std::string name, id;
    bool is_current = false;
    bool is_pending = false;   // it is being added to the group, or removed
    std::uint64_t lag = 0;     // entries that a majority has and it lacks
    std::int64_t silence = 0;  // ns; 0 also where its leader has never heard it
  };
  struct Measures {
    std::uint64_t bytes = 0;
    std::vector<Replica> followers = {};
    std::string leader = {};  // the name of a server
    Settings settings = {};
  };
  /// Further errors: `not_found`, there is no such stream.
  void measure(Done<Measures> done);
  /// Asks the leader to step down in favor of the follower with this name.
  void move_leader(const std::string& server, Done<void> done);

  // For a user of the system's account.
  /// The servers of the cluster, but for their leader.
  void list_followers(Done<std::vector<Replica>> done);
  /// Runs the health check of the server `name`: for its replica of `stream`, or for everything if that is empty.
  void check_server(const std::string& name, std::string_view stream, Done<void> done);
  /// Its replicas go to another server.
  void remove_server(const std::string& id, Done<void> done);

 private:
  struct Work;
  [[nodiscard]] std::string api(std::string_view what) const;

  net::Loop& loop_;
  const Kind kind_;
  const std::shared_ptr<Work> work_;
  std::shared_ptr<const NatsClient::Health> health_;
};

}  // namespace varpulis::cluster
