#pragma once
// Where programs run, as the server sees it: in this process or on another machine.
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "hosting/calls.h"
#include "hosting/gateway.h"

namespace varpulis::hosting {

/// What needs a program that runs has the errors `unavailable` where it does not, and `cancelled` where it is paused.
class Worker : public Runner, public Gateway {
 public:
  // What the worker has reported. Cheap enough for each request.

  [[nodiscard]] virtual std::vector<Reported> report() const = 0;
  [[nodiscard]] std::optional<Status> status(std::string_view id) const override = 0;
  [[nodiscard]] virtual WorkerNumbers own_numbers() const = 0;
  /// Whether programs have checkpoints and dead letters.
  [[nodiscard]] virtual bool keeps_state() const = 0;

  /// Whether the connectors of a program can be opened, as far as that is known without starting them.
  virtual void check(Assignment program, Done<void> done) = 0;

  /// One of the requests in calls.h.
  template <typename Call>
  void call(Call request, Done<typename Call::Answer> done) {
    dispatch(std::pair(std::move(request), std::move(done)));
  }

  // Any program, here or not yet.

  /// How many dead letters each has, in their order; 0 where that is not known.
  virtual void count_letters(std::vector<std::string> ids, std::function<void(std::vector<std::uint64_t>)> done) = 0;

  /// For a program that does not run, and has gone on elsewhere from the state that is kept here: as
  /// live::forget_row_numbers().
  [[nodiscard]] virtual Result<void> renew_row_numbers(const std::string& id) = 0;

  /// Waits for the work that the worker does beside its programs. Gives a count that grows with all such work.
  virtual std::uint64_t drain() = 0;

 private:
  virtual void dispatch(Calls::Pending pending) = 0;
};

}  // namespace varpulis::hosting
