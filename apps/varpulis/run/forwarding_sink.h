#pragma once
#include "engine/engine.h"

namespace varpulis::app {

/// Passes everything on: for observers of some of it.
class ForwardingSink : public engine::OutputSink {
 public:
  /// `next` outlives it.
  explicit ForwardingSink(engine::OutputSink& next) : next_(next) {}

  void output(const data::Rows& rows, std::size_t begin, std::size_t count) override {
    next_.output(rows, begin, count);
  }
  void print(std::string_view line) override { next_.print(line); }
  void log(catalog::LogLevel level, std::string_view stream, std::string_view line) override {
    next_.log(level, stream, line);
  }
  void alert(std::string_view stream, std::string_view message, std::string_view webhook) override {
    next_.alert(stream, message, webhook);
  }
  void alert_origin(const catalog::AlertOrigin& origin) override { next_.alert_origin(origin); }
  void warning(std::string_view stream, std::string_view message) override { next_.warning(stream, message); }
  void write(std::size_t sink, const data::Rows& rows, std::size_t begin, std::size_t count) override {
    next_.write(sink, rows, begin, count);
  }
  void match(const catalog::MatchRecord& record) override { next_.match(record); }
  void end_epoch(const engine::HandedOut& so_far) override { next_.end_epoch(so_far); }

 private:
  engine::OutputSink& next_;
};

}  // namespace varpulis::app
