#include "live/engine_snapshot.h"

#include "base/assert.h"

namespace varpulis::live {

Result<std::shared_ptr<EngineSnapshot>> EngineSnapshot::take(const engine::Engine& engine, Options options) {
  VARPULIS_ASSERT(engine.threads() == 1);
  const auto serialize = [&engine](const os::SnapshotProcess::Write& write) -> Result<std::string> {
    state::SavedStateWriter to(write);
    engine.save(to);
    VARPULIS_CHECK(engine.check());
    return to.directory();
  };
  VARPULIS_TRY(os::SnapshotProcess process, os::SnapshotProcess::begin(serialize));
  return std::make_shared<EngineSnapshot>(std::move(process), std::move(options));
}

Result<void> EngineSnapshot::save(state::SavedStateWriter& to) {
  const auto check = [this](std::uint64_t copied_bytes) -> Result<void> {
    if (!is_cancelled_) return options_.check_memory(copied_bytes);
    return Error(ErrorCode::cancelled,
                 "the pipeline stopped while its state was being saved. Hint: retry when it runs again");
  };
  Result<void> saved = to.add_copy(
      [&](const state::SavedStateWriter::Write& write) { return process_.receive({.write = write, .check = check}); });
  has_failed_ = !saved;
  options_.on_end(saved);
  return saved;
}

}  // namespace varpulis::live
