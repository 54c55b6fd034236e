#pragma once
#include "apps/varpulis/run/result_sink.h"
#include "apps/varpulis/run/table_output.h"
#include "base/assert.h"
#include "live/outlets.h"

namespace varpulis::app {

/// Standard output, as one of the ways out of a program.
class ConsoleOutlets final : public live::Outlets {
 public:
  /// Both outlive the outlets.
  ConsoleOutlets(ResultSink& sink, Session& session) : sink_(sink), session_(session) {}

  [[nodiscard]] Result<bool> pass_on(bool at_once) override {
    if (sink_.table() != nullptr) VARPULIS_CHECK(sink_.table()->check());
    if (at_once) {
      session_.out.flush();
      session_.error.flush();
    }
    return session_.out.is_open();
  }
  [[nodiscard]] Result<bool> secure(std::uint64_t position) override {
    VARPULIS_ASSERT(sink_.handed_out().position == position);
    sink_.flush();
    VARPULIS_CHECK(sink_.write_summary());
    return session_.out.sync();
  }

 private:
  ResultSink& sink_;
  Session& session_;
};

}  // namespace varpulis::app
