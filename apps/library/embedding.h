#pragma once
// What the classes of the public interface share: the compiled program, and the way of results to the handlers.
#include "catalog/catalog.h"
#include "engine/engine.h"
#include "live/program_files.h"
#include "varpulis/varpulis.h"

namespace varpulis {

struct Program::Compiled {
  catalog::Catalog catalog;  // has the descriptors that the plan points to
  std::shared_ptr<const plan::Plan> plan;
  live::ProgramFiles files;
};

[[nodiscard]] std::vector<StreamChange> to_public(const std::vector<plan::StreamChange>& changes);

/// Calls the handlers. Rows for connectors are not its business.
class HandlerSink : public engine::OutputSink {
 public:
  explicit HandlerSink(Handlers to) : handlers(std::move(to)) {}

  void output(const data::Rows& rows, std::size_t begin, std::size_t count) override;
  void print(std::string_view line) override;
  void log(catalog::LogLevel level, std::string_view stream, std::string_view line) override;
  void alert_origin(const catalog::AlertOrigin& origin) override { next_severity_ = origin.severity; }
  void alert(std::string_view stream, std::string_view message, std::string_view webhook) override;
  void warning(std::string_view stream, std::string_view message) override;
  void write(std::size_t /*sink*/, const data::Rows& /*rows*/, std::size_t /*begin*/, std::size_t /*count*/) override {}

  Handlers handlers;

 private:
  catalog::AlertSeverity next_severity_;
};

}  // namespace varpulis
