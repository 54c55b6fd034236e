#pragma once
// etcd, by the JSON gateway of its members.
#include <atomic>
#include <map>

#include "base/mutex.h"
#include "base/secret.h"
#include "cluster/etcd/key_values.h"
#include "cluster/transport/http_pool.h"

namespace varpulis::cluster {

/// Any thread. Each call is one attempt, at one member; after a failure the next call goes to the other member that responds first.
class EtcdClient final : public KeyValues {
 public:
  static constexpr std::chrono::milliseconds patience{2'000};

  /// `loop` outlives it. `tls` is for the addresses with https. `prefix` stands before each key in etcd.
  EtcdClient(net::Loop& loop, net::Tls tls, std::string prefix = {});
  ~EtcdClient() override { close(); }
  EtcdClient(const EtcdClient&) = delete;
  EtcdClient& operator=(const EtcdClient&) = delete;

  struct Login {
    std::string user;
    Secret password;
  };
  /// The client logs in at that member whenever it demands a token or rejects the current one.
  void set_login(const std::string& url, Login login);

  /// Their URLs for clients, without credentials, the nearest first. While there are none, all calls fail.
  void set_members(std::vector<std::string> urls);
  [[nodiscard]] std::vector<std::string> members() const;
  /// As HttpPool::close().
  void close();

  void read(const Range& range, Done<Page> done) override;
  void write(const Transaction& transaction, Done<std::optional<std::int64_t>> done) override;

  /// Any other call, such as `/v3/cluster/member/list`. Gives the JSON of the answer. Errors: as in KeyValues, with
  /// the words of etcd.
  void call(std::string path, std::string body, Done<std::string> done, std::chrono::milliseconds timeout = patience);
  /// The same at one member.
  void call_at(const std::string& url, std::string path, std::string body, Done<std::string> done,
               std::chrono::milliseconds timeout = patience);

 private:
  struct Account {
    Login login;
    Secret token;
    std::vector<Done<void>> waiting;  // for the login that is in progress
  };

  void send(HttpPool::Request request, Done<std::string> done, bool may_log_in);
  void log_in(const std::string& url, Done<void> done);
  void finish_login(const std::string& url, const Result<Secret>& token);
  /// Probes all members but `failed`. Calls are deferred until one responds or all have failed.
  void leave_member(const std::string& failed);
  void finish_probe(std::uint64_t round, const std::string& url, bool has_responded);

  const std::string prefix_;
  mutable Mutex mutex_;
  std::vector<std::string> urls_ VARPULIS_GUARDED_BY(mutex_);
  std::size_t current_ VARPULIS_GUARDED_BY(mutex_) = 0;
  std::map<std::string, Account> accounts_ VARPULIS_GUARDED_BY(mutex_);  // by URL
  std::uint64_t probe_round_ VARPULIS_GUARDED_BY(mutex_) = 0;
  std::size_t probes_pending_ VARPULIS_GUARDED_BY(mutex_) = 0;
  std::vector<Done<void>> deferred_ VARPULIS_GUARDED_BY(mutex_);
  std::atomic<bool> is_closed_ = false;  // responses cause no further requests
  HttpPool pool_;                        // its answers use the others
};

}  // namespace varpulis::cluster
