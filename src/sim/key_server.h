#pragma once
// etcd, as far as cluster::KeyValues promises anything of it. What it has stored is never lost.
#include "cluster/etcd/key_values.h"
#include "sim/network.h"

namespace varpulis::sim {

class KeyServer {
 public:
  static constexpr const char* machine = "etcd";

  struct Options {
    std::size_t operations_max = 128;  // of a transaction
    // What a request takes beside its way.
    std::int64_t write_time = 0, ns_per_byte = 0;
  };
  KeyServer(World& world, Network& network, const Options& options)
      : world_(world), network_(network), options_(options), process_(world, machine, true) {}

  /// The keys as that process reaches them. Both outlive the result.
  [[nodiscard]] std::unique_ptr<cluster::KeyValues> connect(Process& process);
  /// Without one it answers nothing; of the transactions that come meanwhile, some are written when it is back.
  void set_majority(bool has_majority);
  /// One transaction in so many gets no answer, and is written, is not, or is written later. 0: none.
  void set_doubt(std::uint64_t one_in) { doubt_ = one_in; }
  /// As if it had been written before the run.
  void put(const std::string& key, std::string value) { rows_[key] = {std::move(value), ++revision_}; }

  [[nodiscard]] std::size_t rows() const { return rows_.size(); }
  /// Of keys and values.
  [[nodiscard]] std::size_t bytes() const;

 private:
  class Connection;
  using Transaction = cluster::KeyValues::Transaction;
  using Revision = std::optional<std::int64_t>;
  struct Stored {
    std::string value;
    std::int64_t revision = 0;
  };

  void serve(const cluster::KeyValues::Range& range, const cluster::Done<cluster::KeyValues::Page>& reply);
  void serve(const Transaction& transaction, const cluster::Done<Revision>& reply);
  void leave_in_doubt(const Transaction& transaction);
  void write_later(const Transaction& transaction, std::int64_t time_max);
  [[nodiscard]] Revision write(const Transaction& transaction);

  World& world_;
  Network& network_;
  const Options options_;
  Process process_;
  std::map<std::string, Stored> rows_;
  std::int64_t revision_ = 0;
  bool has_majority_ = true;
  std::uint64_t doubt_ = 0;
  std::vector<Transaction> proposed_;  // without a majority
};

}  // namespace varpulis::sim
