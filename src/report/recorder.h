#pragma once
#include "engine/engine.h"
#include "report/collector.h"
#include "report/output_tables.h"

namespace varpulis::report {

/// Tells the collector what leaves the engine and passes it on.
class Recorder final : public engine::OutputSink {
 public:
  /// All outlive the recorder. `tables` get the outputs too, unless null.
  Recorder(Collector& collector, engine::OutputSink& next, OutputTables* tables = nullptr) : collector_(collector), next_(next), tables_(tables) {}

  void output(const data::Rows& rows, std::size_t begin, std::size_t count) override;
  void print(std::string_view line) override;
  void log(catalog::LogLevel level, std::string_view stream, std::string_view line) override;
  void alert(std::string_view stream, std::string_view message, std::string_view webhook) override;
  void alert_origin(const catalog::AlertOrigin& origin) override { next_.alert_origin(origin); }
  void warning(std::string_view stream, std::string_view message) override;
  void write(std::size_t sink, const data::Rows& rows, std::size_t begin, std::size_t count) override;
  void match(const catalog::MatchRecord& record) override { next_.match(record); }
  void end_epoch(const engine::HandedOut& so_far) override { next_.end_epoch(so_far); }

 private:
  Collector& collector_;
  engine::OutputSink& next_;
  OutputTables* tables_;
};

}  // namespace varpulis::report
