#include "server/moves/move_parts.h"

#include "server/awaited.h"

namespace varpulis::server {

Result<Turns::Turn> MoveParts::turn_of(const tenancy::Program& program, std::int64_t patience) const {
  const std::int64_t end = clock.now() + patience;
  do {
    if (Turns::Turn turn = programs.try_turn(program.id)) return turn;
  } while (clock.now() < end && pause(2 * ns_per_ms));
  return Error(ErrorCode::unavailable,
               fmt::format("pipeline {} is being updated or moved. Hint: retry when that has finished", program.name));
}

Result<MoveParts::MovePtr> MoveParts::change(const tenancy::Move& move, tenancy::Move::State to) const {
  return awaited<Result<MovePtr>>([&](const auto& done) {
    directory.apply(tenancy::ChangeMove{.id = move.id, .from = move.state, .to = to},
                    [this, id = move.id, done](const Result<void>& written) {
                      done(written ? Result(directory.move(id)) : written.error());
                    });
  });
}

Result<void> MoveParts::remove_state(const tenancy::Move& move) const {
  return awaited<Result<void>>([&](const auto& done) { worker.remove(move.program.id, move.program.number, done); });
}

std::string MoveParts::random_secret() const {
  std::array<std::uint8_t, 32> bytes{};
  chance(bytes);
  return fmt::format("{:02x}", fmt::join(bytes, ""));
}

}  // namespace varpulis::server
