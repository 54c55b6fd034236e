#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace varpulis::live {

/// The end of what was written to one place, as its sink finds it again.
struct OutputPlace {
  std::string sink, text;
  friend bool operator==(const OutputPlace&, const OutputPlace&) = default;
};

/// OutputPlace::sink of the alerts that the alert store has not acknowledged, and of the history of silences.
inline constexpr std::string_view stored_alerts_place = "stored alerts", silences_place = "silences";

/// Where the outputs of a program go behind the engine: what its owner has opened for them. An error ends the program.
class Outlets {
 public:
  Outlets() = default;
  Outlets(const Outlets&) = delete;
  Outlets& operator=(const Outlets&) = delete;
  virtual ~Outlets() = default;

  /// After each epoch. `at_once`: also what was held back to be written together. False: the outputs are closed, which
  /// ends the program and is no failure.
  [[nodiscard]] virtual Result<bool> pass_on(bool at_once) = 0;
  /// A sink has no room, so no epoch begins: when pass_on() is to try again, as Clock::now(). None: all have room.
  [[nodiscard]] virtual std::optional<std::int64_t> full_until() const { return std::nullopt; }
  /// When pass_on() has something to do although no row comes; none: never.
  [[nodiscard]] virtual std::optional<std::int64_t> looks_at() const { return std::nullopt; }
  /// A checkpoint is about to count what events before `position` set off: all of it has to be out, on the disk where
  /// it goes to files, or among unsent(). Never waits for another side. False as for pass_on().
  [[nodiscard]] virtual Result<bool> secure(std::uint64_t position) = 0;
  /// Rows are held that may leave only once a checkpoint has them; note_checkpoint() says that one has.
  [[nodiscard]] virtual bool awaits_checkpoint() const { return false; }
  virtual void note_checkpoint() {}
  /// Recovery might not reproduce what follows, so it may leave only after note_checkpoint().
  virtual void withhold() {}

  /// Where outputs end that can be taken back; after secure(), or before anything was written.
  [[nodiscard]] virtual Result<std::vector<OutputPlace>> places() { return std::vector<OutputPlace>(); }
  /// Takes back what an earlier run wrote behind these places.
  [[nodiscard]] virtual Result<void> go_back(const std::vector<OutputPlace>& /*places*/) { return {}; }
  /// A checkpoint with these places is stored.
  [[nodiscard]] virtual Result<void> commit(const std::vector<OutputPlace>& /*places*/) { return {}; }
  /// What has not arrived yet and for which a checkpoint does not wait: it is kept there. After secure(). A place among it is that from
  /// which these rows go on, and counts instead of the one that places() gives.
  [[nodiscard]] virtual std::vector<OutputPlace> unsent() { return {}; }
  /// After unsent(), which can find more rejected rows: why no checkpoint may cover their dead letters.
  [[nodiscard]] virtual Result<void> check_dead_letters() const { return {}; }
  /// What recovery needs to repeat earlier decisions. Each checkpoint has it, but it causes none. take_up() gets it.
  [[nodiscard]] virtual std::vector<OutputPlace> context() { return {}; }
  /// What an earlier run kept so is sent now. Places are among it, and left alone.
  virtual void take_up(const std::vector<OutputPlace>& /*unsent*/) {}
  /// What comes now was written before these places by an earlier run: it is not written again where it still is.
  virtual void repeat(const std::vector<OutputPlace>& /*places*/) {}
};

}  // namespace varpulis::live
