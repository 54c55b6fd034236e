#pragma once
// Calls to workers. A call is a struct with its `name` and the type of its `Answer`: calls.h, worker/move.h.
#include <string>

#include "cluster/protocol.h"

namespace varpulis::cluster {

/// Any thread.
class Link {
 public:
  virtual ~Link() = default;

  /// Errors: `io`, there was no answer, and the call may have been carried out.
  virtual void send(const Endpoint& worker, std::string_view name, std::string bytes, Done<std::string> done) = 0;

  /// Further errors: those of the worker.
  template <typename Call>
  void call(const Endpoint& worker, const Call& asked, Done<typename Call::Answer> done) {
    send(worker, Call::name, wire_bytes(asked), [done = std::move(done)](const Result<std::string>& bytes) {
      auto outcome = bytes ? wire_value<Outcome<typename Call::Answer>>(*bytes) : bytes.error();
      done(outcome ? std::move(*outcome).result() : outcome.error());
    });
  }
};

/// The other end: gives the call in `bytes` to `serve`, with a Done for its answer.
template <typename Call, typename Serve>
void serve_call(std::string_view bytes, std::function<void(std::string)> reply, const Serve& serve) {
  using Answer = typename Call::Answer;
  Done<Answer> done = [reply = std::move(reply)](Result<Answer>&& answer) {
    reply(wire_bytes(Outcome<Answer>::of(std::move(answer))));
  };
  if (Result<Call> asked = wire_value<Call>(bytes)) serve(std::move(*asked), std::move(done));
  else done(asked.error());
}

}  // namespace varpulis::cluster
