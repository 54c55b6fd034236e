#pragma once
#include <string>
#include <unordered_map>
#include <vector>

#include "compare/alert.h"
#include "plan/event_keys.h"
#include "verify/recorded_events.h"

namespace varpulis::verify {

/// An event that arrived out of time order.
struct Cause {
  std::string sender;  // its key, or else its type
  std::string type;
  EventTime time;
  std::int64_t offset_ns = 0;  // negative: it was late; positive: it was ahead of the other events
};

struct Sender {
  std::string name;
  std::uint64_t late_events = 0, early_events = 0;
  std::int64_t late_ns = 0, early_ns = 0;  // the greatest offsets
  std::uint64_t alerts = 0;                // that differ, and have one of its events among their causes
};

/// The late and early events of a recorded input.
class Disorder {
 public:
  /// `events` outlives it. `first_position`: that of its first item in a run.
  Disorder(const RecordedEvents& events, const plan::Plan& plan, std::uint64_t first_position);

  [[nodiscard]] bool empty() const { return all_.empty(); }
  /// The longest time by which an event was behind the engine clock.
  [[nodiscard]] std::int64_t delay_max() const { return delay_max_; }
  /// The longest pause of the input after which an event was behind idle time; 0: there was none.
  [[nodiscard]] std::int64_t pause_max() const { return pause_max_; }

  /// The few events that best explain why the alert differs. Counts the alert for their senders.
  [[nodiscard]] std::vector<Cause> blame(const compare::Alert& alert);
  /// Those that are responsible for an alert or were off by more than a second, the worst first.
  [[nodiscard]] std::vector<Sender> senders() const;

 private:
  struct Event {
    std::uint32_t item = 0, sender = 0;
    EventTime time;
    std::int64_t offset_ns = 0;
  };
  using Events = std::vector<Event>;

  [[nodiscard]] bool is_early(std::size_t index, EventTime trusted) const;
  void add(std::uint32_t item, std::int64_t offset_ns);
  /// Equal for events of one key, whatever their type; empty: there is no key.
  [[nodiscard]] std::string key_of(const RecordedEvents::Item& item) const;
  [[nodiscard]] std::string key_of(const compare::Alert& alert) const;
  [[nodiscard]] const RecordedEvents::Item* item_at(std::uint64_t position) const;

  const RecordedEvents& events_;
  plan::EventKeys keys_;
  std::uint64_t first_position_;
  std::int64_t delay_max_ = 0, pause_max_ = 0;
  std::vector<Sender> senders_;
  std::vector<Events> of_sender_;                             // by time
  std::unordered_map<std::string, std::uint32_t> sender_of_;  // by key, or by type
  Events all_;                                                // by time
  Events jumps_;                                              // early events that advanced the engine clock, by arrival
};

}  // namespace varpulis::verify
