#include "sim/key_server.h"

#include "cluster/etcd/directory_rows.h"

namespace varpulis::sim {

using cluster::KeyValues;

class KeyServer::Connection final : public KeyValues {
 public:
  Connection(KeyServer& server, Process& process) : server_(server), process_(process) {}

  void read(const Range& range, cluster::Done<Page> done) override { ask<Page>(Edge::network, range, std::move(done)); }
  void write(const Transaction& transaction, cluster::Done<Revision> done) override {
    // Traps for the disk of a coordinator are meant for its directory.
    const bool is_of_directory = transaction.operations.back().key.starts_with(cluster::directory_prefix);
    ask<Revision>(is_of_directory ? Edge::disk : Edge::network, transaction, std::move(done));
  }

 private:
  template <typename T, typename Question>
  void ask(Edge edge, const Question& question, cluster::Done<T> done) {
    server_.network_.ask<T>(
        {.from = process_,
         .to = &server_.process_,
         .edge = edge,
         .patience = 2 * ns_per_s,
         .silence = ErrorCode::unavailable},
        [&server = server_, asked = std::make_shared<const Question>(question)](const auto& reply) {
          server.serve(*asked, reply);
        },
        std::move(done));
  }

  KeyServer& server_;
  Process& process_;
};

std::unique_ptr<KeyValues> KeyServer::connect(Process& process) { return std::make_unique<Connection>(*this, process); }

void KeyServer::set_majority(bool has_majority) {
  has_majority_ = has_majority;
  if (!has_majority) return;
  for (const Transaction& each : std::exchange(proposed_, {})) write_later(each, 100 * ns_per_ms);
}

std::size_t KeyServer::bytes() const {
  std::size_t sum = 0;
  for (const auto& [key, stored] : rows_) sum += key.size() + stored.value.size();
  return sum;
}

void KeyServer::serve(const KeyValues::Range& range, const cluster::Done<KeyValues::Page>& reply) {
  if (!has_majority_) return;
  KeyValues::Page page{.revision = revision_};
  std::size_t size = 0;
  const auto end = range.end.empty() ? rows_.upper_bound(range.begin) : rows_.lower_bound(range.end);
  for (auto row = rows_.lower_bound(range.begin); row != end; ++row) {
    page.has_more = range.rows_max != 0 && page.rows.size() == range.rows_max;
    if (page.has_more) break;
    std::string value = range.lacks_values ? std::string() : row->second.value;
    if (row->first == cluster::head_key && world_.lacks(Rule::staged_changes_are_finished)) {
      cluster::Head head = cluster::wire_value<cluster::Head>(value).value();
      head.staged = 0;
      value = cluster::wire_bytes(head);
    }
    size += row->first.size() + value.size();
    page.rows.push_back({.key = row->first, .value = std::move(value), .revision = row->second.revision});
  }
  if (options_.ns_per_byte == 0) return reply(std::move(page));
  process_.after(static_cast<std::int64_t>(size) * options_.ns_per_byte,
                 [reply, page = std::move(page)]() mutable { reply(std::move(page)); });
}

void KeyServer::serve(const Transaction& transaction, const cluster::Done<Revision>& reply) {
  if (transaction.operations.size() > options_.operations_max)
    world_.violate("a transaction has more operations than etcd takes");
  if (!has_majority_) {
    if (world_.one_in(2)) proposed_.push_back(transaction);
    return;
  }
  if (doubt_ != 0 && world_.one_in(doubt_)) return leave_in_doubt(transaction);
  std::size_t size = 0;
  for (const KeyValues::Operation& each : transaction.operations)
    size += each.key.size() + (each.value ? each.value->size() : 0);
  process_.after(options_.write_time + static_cast<std::int64_t>(size) * options_.ns_per_byte,
                 [reply, revision = write(transaction)] { reply(revision); });
}

void KeyServer::leave_in_doubt(const Transaction& transaction) {
  const std::uint64_t fate = world_.below(3);
  world_.count(fate == 0   ? "etcd: no answer, written"
               : fate == 1 ? "etcd: no answer, not written"
                           : "etcd: no answer, carried out later");
  if (fate == 0) static_cast<void>(write(transaction));
  if (fate == 2) write_later(transaction, 20 * ns_per_s);
}

void KeyServer::write_later(const Transaction& transaction, std::int64_t time_max) {
  process_.after(world_.about(time_max / 64, time_max), [this, transaction] {
    if (!has_majority_) proposed_.push_back(transaction);
    else if (write(transaction)) world_.count("etcd: transactions written late");
  });
}

KeyServer::Revision KeyServer::write(const Transaction& transaction) {
  for (const KeyValues::Condition& each : transaction.conditions) {
    if (each.key == cluster::head_key && world_.lacks(Rule::terms_fence_directory)) continue;
    const auto found = rows_.find(each.key);
    if ((found == rows_.end() ? 0 : found->second.revision) != each.revision) return std::nullopt;
  }
  ++revision_;
  for (const KeyValues::Operation& each : transaction.operations) {
    if (each.value) rows_[each.key] = {*each.value, revision_};
    else if (each.end.empty()) rows_.erase(each.key);
    else rows_.erase(rows_.lower_bound(each.key), rows_.lower_bound(each.end));
  }
  return revision_;
}

}  // namespace varpulis::sim
