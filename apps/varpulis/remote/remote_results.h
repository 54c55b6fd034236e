#pragma once
// What a program on a server gives out, shown as `run` shows its own: text for people, JSON Lines for others.
#include <memory>
#include <string>
#include <string_view>

#include "apps/varpulis/cli/session.h"
#include "codec/writer.h"
#include "connect/server_sent_events.h"
#include "data/epoch_builder.h"
#include "data/value.h"

namespace varpulis::app {

class RemoteResults {
 public:
  /// `session` outlives it.
  RemoteResults(bool is_for_people, Session& session);

  /// Shows what has come whole; the rest waits for more.
  void take(std::string_view text);
  /// The connection has ended, and with it what was not whole.
  void restart();

 private:
  void show(const connect::ServerSentEvent& event);
  void show_row(const data::Map& event);
  void show_alert(const data::Map& alert);

  bool is_for_people_;
  Session& session_;
  std::unique_ptr<codec::OutputWriter> writer_;
  data::Projection everything_ = data::Projection::all();
  data::EpochBuilder builder_{everything_};
  connect::ServerSentEvents events_;
  std::string rest_;
};

}  // namespace varpulis::app
