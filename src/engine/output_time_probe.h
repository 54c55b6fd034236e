#pragma once
#include "engine/engine.h"
#include "runtime/output_time.h"

namespace varpulis::engine {

/// An OutputSink that also derives from this can ask how far the output that it has received is complete.
class OutputTimeProbe {
 public:
  virtual ~OutputTimeProbe() = default;

  /// Between epochs. This is the sink of `engine`, which answers once it has handed out all rows.
  [[nodiscard]] runtime::OutputTime output_time(const Engine& engine, std::span<const std::string> streams) {
    asked_ = streams;
    engine.drain();
    asked_.reset();
    return answer_;
  }

 private:
  friend class Engine;

  std::optional<std::span<const std::string>> asked_;
  runtime::OutputTime answer_;
};

}  // namespace varpulis::engine
