#pragma once
// etcd, by the JSON gateway of its members.
#include "base/mutex.h"
#include "cluster/etcd/key_values.h"
#include "cluster/transport/http_pool.h"

namespace varpulis::cluster {

/// Any thread. Each call is one attempt, at one member; after a failure the next call goes to the next member.
class EtcdClient final : public KeyValues {
 public:
  static constexpr std::chrono::milliseconds patience{2'000};

  /// `loop` outlives it. `tls` is for the addresses with https. `prefix` stands before each key in etcd.
  EtcdClient(net::Loop& loop, net::Tls tls, std::string prefix = {});

  /// Their URLs for clients, the nearest first. While there are none, all calls fail.
  void set_members(std::vector<std::string> urls);
  [[nodiscard]] std::vector<std::string> members() const;
  /// As HttpPool::close().
  void close() { pool_.close(); }

  void read(const Range& range, Done<Page> done) override;
  void write(const Transaction& transaction, Done<std::optional<std::int64_t>> done) override;

  /// Any other call, such as `/v3/cluster/member/list`. Gives the JSON of the answer. Errors: as in KeyValues, with
  /// the words of etcd.
  void call(std::string path, std::string body, Done<std::string> done, std::chrono::milliseconds timeout = patience);
  /// The same at one member.
  void call_at(const std::string& url, std::string path, std::string body, Done<std::string> done,
               std::chrono::milliseconds timeout = patience);

 private:
  const std::string prefix_;
  mutable Mutex mutex_;
  std::vector<std::string> urls_ VARPULIS_GUARDED_BY(mutex_);
  std::size_t current_ VARPULIS_GUARDED_BY(mutex_) = 0;
  HttpPool pool_;  // its answers use the others
};

}  // namespace varpulis::cluster
