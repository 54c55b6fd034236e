#include "transfer/migration.h"

namespace varpulis::transfer {
namespace {

/// A round this short leaves so little to copy that the pipeline can wait for it.
constexpr std::int64_t short_round = 25 * ns_per_ms;
constexpr std::int64_t target_poll_interval = 100 * ns_per_ms;

struct MigrationRun {
  using Progress = hosting::StateImport::Progress;

  hosting::StateExport& source;
  hosting::StateImport& target;
  const Migration& migration;

  [[nodiscard]] Result<void> until_committed() const {
    VARPULIS_CHECK(copy());
    VARPULIS_CHECK(catch_up());
    VARPULIS_CHECK(hand_over());
    return migration.commit();
  }

  /// Sends the pieces that the source has, and waits until the target has applied them.
  [[nodiscard]] Result<Progress> copy(std::int64_t deadline = INT64_MAX) const {
    for (;;) {
      VARPULIS_CHECK(migration.check());
      VARPULIS_TRY(const std::optional<hosting::Piece> piece, source.next());
      if (!piece) break;
      VARPULIS_CHECK(target.add(piece->kind, piece->bytes));
    }
    do {
      VARPULIS_TRY(const Progress progress, target.wait(target_poll_interval));
      if (progress != Progress::behind) return progress;
      VARPULIS_CHECK(migration.check());
    } while (migration.now() <= deadline);
    return Error(
        ErrorCode::unavailable,
        fmt::format("{} could not catch up with the pipeline in time. Hint: retry when the event rate is lower",
                    migration.target_name));
  }

  /// Each round sends what arrived during the previous one. Once they stop getting shorter, more gain nothing.
  [[nodiscard]] Result<void> catch_up() const {
    for (std::int64_t previous = INT64_MAX;;) {
      const std::int64_t start = migration.now();
      VARPULIS_CHECK(source.catch_up());
      VARPULIS_CHECK(copy());
      const std::int64_t duration = migration.now() - start;
      if (duration <= short_round || duration > previous - previous / 8) return {};
      previous = duration;
    }
  }

  [[nodiscard]] Result<void> hand_over() const {
    VARPULIS_CHECK(migration.hold_input());
    const std::int64_t deadline = migration.now() + handover_timeout;
    VARPULIS_CHECK(source.hand_over());
    VARPULIS_TRY(const Progress progress, copy(deadline));
    if (progress == Progress::complete) return {};
    return Error(ErrorCode::io,
                 fmt::format("{} did not receive the complete state. Hint: retry the move", migration.target_name));
  }
};

}  // namespace

Result<void> migrate(hosting::StateExport& source, hosting::StateImport& target, const Migration& migration) {
  Result<void> committed = MigrationRun{.source = source, .target = target, .migration = migration}.until_committed();
  if (committed || !migration.abort()) return committed;
  if (const Result<void> resumed = source.call_back(); !resumed) migration.resume_failed(resumed.error());
  return committed;
}

}  // namespace varpulis::transfer
