#pragma once
#include <deque>
#include <map>
#include <memory>
#include <optional>

#include "chaos/lots.h"
#include "codec/forwarding_reader.h"
#include "compare/run.h"

namespace varpulis::chaos {

/// Adds the i-th row to the builder, as an event of that time.
void copy_event(const data::Rows& rows, std::size_t i, EventTime time, data::EpochBuilder& builder);

/// The events of a reader with a fault. Memory: the events that are on their way, and eight bytes for each that has come.
class DisturbedReader final : public codec::ForwardingReader, public compare::Course {
 public:
  /// Sets the positions to which it applies the fault in `tried`, which outlives it or is null.
  DisturbedReader(std::unique_ptr<codec::EventReader> input, Disturbance disturbance,
                  std::vector<bool>* tried = nullptr);

  /// Returns early where the program is to restart.
  [[nodiscard]] Result<bool> read(data::EpochBuilder& builder, std::size_t positions_max) override;
  [[nodiscard]] std::uint64_t position_in_input(std::uint64_t n) const override;
  [[nodiscard]] Restart take_restart() override;
  [[nodiscard]] const codec::EventReader& input() const { return *input_; }

 private:
  struct Item {
    std::shared_ptr<const data::Rows> rows;  // null: the clock has moved on, and nothing came
    std::size_t row = 0;
    std::uint64_t position = 0;
    EventTime time, arrival;
    bool restarts_before = false;
  };
  [[nodiscard]] Result<void> read_ahead();
  void take(Item item);
  void release_before(EventTime clock);
  void swap_with_next(Item item);
  /// Whether the fault applies to the item in this round; if so, it counts as tried.
  [[nodiscard]] bool hit(const Item& item);

  const std::unique_ptr<codec::EventReader> input_;
  const Disturbance disturbance_;
  const Lots lots_{disturbance_};
  std::vector<bool>* const tried_;
  const data::Projection everything_ = data::Projection::all();
  data::EpochBuilder builder_{everything_};
  std::shared_ptr<const data::TimeParser> time_parser_;  // of the input
  bool has_ended_ = false;
  std::deque<Item> ready_;
  std::multimap<EventTime, Item> delayed_;  // by arrival
  std::optional<Item> overtaken_;
  std::vector<std::uint64_t> given_;  // positions in the input
};

}  // namespace varpulis::chaos
