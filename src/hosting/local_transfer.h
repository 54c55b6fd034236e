#pragma once
// States on their way out of the host of this process, and into it.
#include <atomic>
#include <functional>
#include <future>
#include <memory>

#include "hosting/host.h"
#include "hosting/transfer.h"

namespace varpulis::hosting {

/// All of it outlives the transfer.
struct TransferPlace {
  Host& host;
  Clock& clock;
  const std::atomic<bool>& ends_soon;  // the process: every wait ends

  /// Waits a moment. False: the process ends.
  [[nodiscard]] bool pause() const { return clock.wait_until(clock.now() + ns_per_ms / 2) && !ends_soon; }
  [[nodiscard]] static Error ending() {
    return {ErrorCode::unavailable, "the server is shutting down. Hint: retry after it has restarted"};
  }

  /// Gives what `work` does between two steps of the program. It may still be called after an error.
  template <typename T>
  [[nodiscard]] Result<T> ask(Program& program, std::function<Result<T>(Program&)> work) const {
    const auto answer = std::make_shared<std::promise<Result<T>>>();
    std::future<Result<T>> result = answer->get_future();
    program.between_steps([&program, answer, work = std::move(work)] { answer->set_value(work(program)); });
    while (result.wait_for(std::chrono::milliseconds(100)) != std::future_status::ready) {
      if (ends_soon) return ending();
    }
    return result.get();
  }
};

[[nodiscard]] Result<std::unique_ptr<StateExport>> open_export(const TransferPlace& place, const Assignment& program,
                                                               StateExport::Purpose purpose);

enum class Renewal : std::uint8_t { no_checkpoint, not_needed, saved };
/// Saves the newest checkpoint once more, after live::forget_row_numbers().
[[nodiscard]] Result<Renewal> renew_row_numbers(live::CheckpointFolder& checkpoints, bool keeps_routes = false);

/// Removes what the host has of that id. `program` has its plan, for a move; `adopt` gets the standby that has taken over.
[[nodiscard]] Result<std::unique_ptr<StateImport>> open_import(const TransferPlace& place, Assignment program,
                                                               StateImport::Purpose purpose,
                                                               std::function<void(std::shared_ptr<Program>)> adopt);

}  // namespace varpulis::hosting
