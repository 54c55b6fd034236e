#pragma once
// JetStream, as far as cluster::Stream promises anything of it. What it has stored is never lost.
#include "cluster/storage/stream.h"
#include "sim/network.h"

namespace varpulis::sim {

class StreamServer {
 public:
  static constexpr const char* machine = "stream";

  StreamServer(World& world, Network& network);

  /// The stream as that process reaches it. Both outlive the result.
  [[nodiscard]] std::unique_ptr<cluster::Stream> connect(Process& process);
  /// Without room it stores nothing.
  void set_room(bool has_room) { has_room_ = has_room; }
  [[nodiscard]] std::size_t messages_of(const std::string& subject) const;

 private:
  class Connection;
  using Message = cluster::Stream::Message;
  struct Stored {
    std::uint64_t sequence = 0;
    std::int64_t at = 0;
  };

  [[nodiscard]] Result<std::uint64_t> publish(const cluster::Stream::Publication& publication);
  [[nodiscard]] std::optional<Message> last(const std::string& subject, std::uint64_t up_to) const;
  [[nodiscard]] std::vector<Message> read(const std::string& prefix, std::uint64_t from);
  /// The last sequence that the server has which answers a question.
  [[nodiscard]] std::uint64_t horizon();

  World& world_;
  Network& network_;
  Process process_;
  const std::size_t payload_bytes_max_;
  std::map<std::uint64_t, Message> messages_;
  std::map<std::string, Stored> ids_;
  std::uint64_t sequence_ = 0;
  bool has_room_ = true;
};

}  // namespace varpulis::sim
