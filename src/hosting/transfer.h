#pragma once
// All that a program has kept, on its way out of a worker or into one: for a move, a backup, a restore.
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.h"
#include "data/fingerprint.h"

namespace varpulis::hosting {

/// Of the new state of a program (live/identity.h). Ids of programs are drawn by chance, and so is this then.
[[nodiscard]] inline std::string identity_for(const std::string& id) { return data::fingerprint(id).substr(0, 16); }

/// They come in this order; those from `entry` to `position` again and again. Backups store the numbers.
enum class PieceKind : std::uint8_t {
  identity = 1,      // live/identity.h
  memory = 2,        // that the state needs, as a hint; may be missing
  checkpoint = 3,    // the next bytes of a full checkpoint; there may be none
  journal = 4,       // the number of the first entry, in decimal digits
  entry = 5,         // its kind (1 byte) and its bytes
  letters_anew = 6,  // the file of dead letters is empty
  letters = 7,       // its next bytes
  position = 8,      // of the engine, to which a standby may follow; decimal
  handover = 9,      // live/handover.h; only of a program that ran
  end = 10,
};

struct Piece {
  PieceKind kind = PieceKind::end;
  std::string bytes = {};
};

/// Reads the state of a program while that goes on. For one thread, which may wait. As long as it lives the journal keeps
/// what it needs.
class StateExport {
 public:
  enum class Purpose : std::uint8_t {
    backup,  // a checkpoint is saved for it; one catch_up() sets the end of the journal, and then next() gives all
    move,    // next() gives the newest checkpoint; then what catch_up() and hand_over() add
  };

  /// A program that was handed over, and neither ended nor called back, stands still.
  virtual ~StateExport() = default;

  /// None: that is all for now.
  [[nodiscard]] virtual Result<std::optional<Piece>> next() = 0;
  /// Adds what the program has taken meanwhile.
  [[nodiscard]] virtual Result<void> catch_up() = 0;
  /// The program answers what it was asked, stops at the end of an epoch and closes its connectors. Adds the rest.
  [[nodiscard]] virtual Result<void> hand_over() = 0;
  /// It goes on here, whatever was done before. Errors: it cannot, and has stopped.
  [[nodiscard]] virtual Result<void> call_back() = 0;
};

/// Stores the state of a program that does not run here. For one thread at a time, which may wait.
class StateImport {
 public:
  enum class Purpose : std::uint8_t {
    restore,                 // the program has gone on since, and its sinks know of that
    move,                    // a standby loads the checkpoint and follows the journal, so that it can take over at once
    takeover,                // from a replica; what this machine has noted of crashes with the program stays
    restore_with_receivers,  // as `restore`, but its routes continue, because their receivers are restored too
  };
  enum class Progress : std::uint8_t {
    behind,
    caught_up,
    complete,  // all has come and is on the disk: Worker::start() would go on from it
  };

  [[nodiscard]] static bool is_restore(Purpose purpose) {
    return purpose == Purpose::restore || purpose == Purpose::restore_with_receivers;
  }

  /// Ends the standby. The files stay, for Worker::start() or Worker::remove().
  virtual ~StateImport() = default;

  /// Errors: also that a piece is none, or out of order.
  [[nodiscard]] virtual Result<void> add(PieceKind kind, std::string_view bytes) = 0;
  /// Waits so many ns at most until the standby has taken all that was added. Errors: it has stopped.
  [[nodiscard]] virtual Result<Progress> wait(std::int64_t time) = 0;
  /// Once it is complete. The standby, if there is one and all is well, becomes the program; Worker::start() follows.
  virtual void take_over() {}
};

/// Validates the order and the form of the pieces of one state, which may come from a tenant.
class PieceCheck {
 public:
  [[nodiscard]] Result<void> accept(PieceKind kind, std::string_view bytes);
  /// In the last piece of kind `journal` or `position`.
  [[nodiscard]] std::uint64_t number() const { return number_; }

 private:
  std::optional<PieceKind> last_;
  std::uint64_t number_ = 0, letters_bytes_ = 0;
};

}  // namespace varpulis::hosting
