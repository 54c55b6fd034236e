#include "sim/stream_server.h"

#include "cluster/storage/journal_form.h"

namespace varpulis::sim {

class StreamServer::Connection final : public cluster::Stream {
 public:
  Connection(StreamServer& server, Process& process) : server_(server), process_(process) {}

  void publish(const Publication& publication, cluster::Done<std::uint64_t> done) override {
    ask<std::uint64_t>(std::move(done), [this, publication](const auto& reply) {
      const Result<std::uint64_t> stored = server_.publish(publication);
      server_.world_.trace(machine, "{} from {}: {}", publication.id, process_.machine(),
                           stored ? std::to_string(*stored) : stored.error().message());
      const bool is_unknown = stored ? server_.world_.one_in(100) : stored.error().code() == ErrorCode::unavailable;
      if (!is_unknown) return reply(stored);
      server_.world_.count("stream: unknown outcomes");
      server_.process_.after(100 * ns_per_ms, [reply] { reply(Error(ErrorCode::unavailable, "503")); });
    });
  }
  void last(const std::string& subject, cluster::Done<std::optional<Message>> done) override {
    ask<std::optional<Message>>(std::move(done), [this, subject](const auto& reply) {
      std::optional<Message> found = server_.last(subject, server_.horizon());
      if (found && subject.ends_with(".own") && server_.world_.lacks(Rule::owner_over_lower_only))
        found->bytes = cluster::wire_bytes(cluster::OwnerRecord());
      reply(std::move(found));
    });
  }
  void read(const std::string& prefix, std::uint64_t from, cluster::Done<std::vector<Message>> done) override {
    ask<std::vector<Message>>(std::move(done),
                              [this, prefix, from](const auto& reply) { reply(server_.read(prefix, from)); });
  }
  void purge(const std::string& subject, std::uint64_t below, cluster::Done<void> done) override {
    ask<void>(std::move(done), [this, subject, below](const auto& reply) {
      std::erase_if(server_.messages_,
                    [&](const auto& each) { return each.first < below && each.second.subject == subject; });
      reply(Result<void>());
    });
  }

  [[nodiscard]] bool is_reachable() const override { return !server_.network_.is_cut(machine, process_.machine()); }
  [[nodiscard]] std::size_t payload_bytes_max() const override { return server_.payload_bytes_max_; }

 private:
  template <typename T>
  void ask(cluster::Done<T> done, std::function<void(cluster::Done<T>)> serve) {
    server_.network_.ask<T>({.from = process_,
                             .to = &server_.process_,
                             .edge = Edge::stream,
                             .patience = 2 * ns_per_s,
                             .silence = ErrorCode::unavailable},
                            std::move(serve), std::move(done));
  }

  StreamServer& server_;
  Process& process_;
};

StreamServer::StreamServer(World& world, Network& network)
    : world_(world),
      network_(network),
      process_(world, machine),
      // Often so little that entries are divided.
      payload_bytes_max_(static_cast<std::size_t>(world.about(64, 4096))) {}

std::unique_ptr<cluster::Stream> StreamServer::connect(Process& process) {
  return std::make_unique<Connection>(*this, process);
}

std::size_t StreamServer::messages_of(const std::string& subject) const {
  return static_cast<std::size_t>(
      std::ranges::count_if(messages_, [&](const auto& each) { return each.second.subject == subject; }));
}

Result<std::uint64_t> StreamServer::publish(const cluster::Stream::Publication& publication) {
  const std::int64_t now = world_.timeline().now();
  const auto known = ids_.find(publication.id);
  if (known != ids_.end() && now - known->second.at < cluster::Stream::duplicate_window) {
    world_.count("stream: repetitions known by their ids");
    return known->second.sequence;
  }
  const std::optional<Message> before = last(publication.expected_subject, sequence_);
  if ((before ? before->sequence : 0) != publication.expected && !world_.lacks(Rule::journal_fences_input)) {
    world_.count(publication.subject == publication.expected_subject ? "stream: owners' records refused"
                                                                     : "stream: appends fenced");
    return Error(ErrorCode::already_exists, "wrong last sequence");
  }
  if (!has_room_) return Error(ErrorCode::unavailable, "maximum bytes exceeded");
  if (known != ids_.end()) world_.count("stream: repetitions stored twice");
  ++sequence_;
  messages_[sequence_] = {.sequence = sequence_, .subject = publication.subject, .bytes = publication.bytes};
  ids_[publication.id] = {.sequence = sequence_, .at = now};
  return sequence_;
}

std::uint64_t StreamServer::horizon() {
  if (!world_.one_in(5)) return sequence_;
  world_.count("stream: answers from behind");
  return sequence_ - std::min(sequence_, static_cast<std::uint64_t>(world_.about(1, 32)));
}

std::optional<StreamServer::Message> StreamServer::last(const std::string& subject, std::uint64_t up_to) const {
  for (auto each = std::make_reverse_iterator(messages_.upper_bound(up_to)); each != messages_.rend(); ++each) {
    if (each->second.subject == subject) return each->second;
  }
  return std::nullopt;
}

std::vector<StreamServer::Message> StreamServer::read(const std::string& prefix, std::uint64_t from) {
  const std::uint64_t up_to = horizon();
  const auto most = static_cast<std::size_t>(world_.about(2, 64));
  std::vector<Message> found;
  for (auto each = messages_.lower_bound(from); each != messages_.end() && each->first <= up_to; ++each) {
    if (each->second.subject.starts_with(prefix) && found.size() < most) found.push_back(each->second);
  }
  return found;
}

}  // namespace varpulis::sim
