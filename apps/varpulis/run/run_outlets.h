#pragma once
#include "apps/varpulis/run/result_sink.h"
#include "codec/dead_letter.h"
#include "live/sink_ports.h"

namespace varpulis::app {

/// What a run has opened for outputs: standard output, connectors, the file of bad records.
class RunOutlets final : public live::Outlets {
 public:
  /// All outlive the outlets; null: there are none.
  RunOutlets(ResultSink& sink, live::SinkPorts* connectors, codec::DeadLetterFile* dead_letters, Session& session)
      : sink_(sink), connectors_(connectors), dead_letters_(dead_letters), session_(session) {}

  [[nodiscard]] Result<bool> pass_on(bool at_once) override;
  [[nodiscard]] Result<bool> secure(std::uint64_t position) override;
  [[nodiscard]] Result<std::vector<live::OutputPlace>> places() override;
  [[nodiscard]] Result<void> go_back(const std::vector<live::OutputPlace>& places) override;
  void repeat(const std::vector<live::OutputPlace>& places) override;
  [[nodiscard]] std::vector<live::OutputPlace> unsent() override;
  void take_up(const std::vector<live::OutputPlace>& unsent) override;

 private:
  void keep_bad_records(bool to_disk);

  ResultSink& sink_;
  live::SinkPorts* connectors_;
  codec::DeadLetterFile* dead_letters_;
  Session& session_;
};

}  // namespace varpulis::app
