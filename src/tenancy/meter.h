#pragma once
// How many events tenants take in: not more at a time than their quota allows, and not more in a month.
#include <memory>
#include <string_view>

#include "tenancy/directory.h"

namespace varpulis::tenancy {

/// When something happens, by both clocks of a live program.
struct Moment {
  std::int64_t now = 0;   // ns since some moment; never goes back
  std::int64_t date = 0;  // ns since 1970, UTC
};

/// Whether a tenant may take events in.
struct Admission {
  enum class Answer : std::uint8_t { taken, too_fast, month_is_used_up, no_tenant };

  Answer answer = Answer::taken;
  std::int64_t wait_ns = 0;    // too_fast: until the same events would be taken; month_is_used_up: until the next month
  bool is_near_limit = false;  // 80 % of the events of this month are used
};

/// Any thread may call everything.
class Meter {
 public:
  /// `directory` outlives it.
  explicit Meter(Directory& directory);
  ~Meter();
  Meter(const Meter&) = delete;
  Meter& operator=(const Meter&) = delete;

  /// Counts a batch of events, all of it or nothing. A tenant may take in a second's worth at once; a larger batch has to wait until nothing was taken
  /// for a second, and the next one waits the longer. Costs some briefly held locks.
  [[nodiscard]] Admission take(std::string_view tenant, std::uint64_t events, Moment at);

  /// Counts events that are in already, because their source can wait and can't be refused. The answer says how long to
  /// take no more of them; after `too_fast` that leaves a tenth of a second's worth to others.
  [[nodiscard]] Admission count(std::string_view tenant, std::uint64_t events, Moment at);

  /// Counts events of an earlier period toward the month, but not toward the rate.
  void add_usage(std::string_view tenant, std::uint64_t events, std::int64_t date);

  /// Events that a tenant has taken in this month, by UTC.
  [[nodiscard]] std::uint64_t usage(std::string_view tenant, std::int64_t date) const;

  /// Puts into the directory what was counted since the last time. Call it now and then, and at the end: what a crash loses is in the tenant's favour.
  /// After an error the next call tries again.
  [[nodiscard]] Result<void> flush();

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace varpulis::tenancy
