#pragma once
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "ops/patterns/match_events.h"
#include "pattern/saved_runs.h"

namespace varpulis::ops {

/// Of what every pattern operator saves. Version 1, that of release 0.1, was another one for each matcher.
/// Version 3 adds relative references (pattern::ReferenceCoder).
inline constexpr std::uint32_t pattern_state_version = 3;

/// What a pattern calls the values that its matchers know by number.
class PatternNames final : public pattern::EventNames {
 public:
  explicit PatternNames(const MatchPlan& plan) : plan_(plan) {}
  [[nodiscard]] std::string of_slot(std::uint32_t slot) const override { return plan_.description->slots[slot].field; }
  [[nodiscard]] std::string of_column(std::uint32_t column) const override;

 private:
  const MatchPlan& plan_;
};

/// Writes the events that a pattern keeps, and before them its steps with the fields that runs have captured. The names of an event's fields are written
/// with the first one that has them.
class EventsWriter {
 public:
  explicit EventsWriter(state::SnapshotWriter& to) : to_(to) {}

  void begin(const MatchPlan& plan, std::uint64_t events);
  /// The same of a pattern whose steps capture nothing.
  void begin(const catalog::PatternDescription& pattern, std::uint64_t events);
  void add(const KeptRows& rows, std::uint32_t row);
  /// `fields` has as many names as there are values.
  void add(std::span<const std::string> fields, std::span<const data::Value> values);

 private:
  std::uint32_t name(std::string_view field);
  void put_shape();
  void put_names();

  state::SnapshotWriter& to_;
  std::vector<std::string> names_;
  std::vector<std::uint32_t> name_of_field_;  // of KeptRows
  std::map<std::vector<std::uint32_t>, std::uint64_t> shapes_;
  std::uint64_t last_ = 0;                    // number of the shape of the event before
  std::vector<std::uint32_t> shape_, last_shape_;
  std::vector<data::Value> values_;           // scratch
};

/// Reads that again, event by event.
class EventsReader {
 public:
  explicit EventsReader(state::SnapshotReader& from) : from_(from) {}

  /// Fails for the events of another pattern.
  [[nodiscard]] Result<void> begin(const catalog::PatternDescription& pattern);
  /// Names of the fields that runs have captured of each step.
  [[nodiscard]] const std::vector<std::vector<std::string>>& captured() const { return captured_; }
  [[nodiscard]] std::uint64_t size() const { return size_; }
  [[nodiscard]] Result<void> next();
  // Of the event at hand.
  [[nodiscard]] std::uint32_t shape() const { return shape_; }
  [[nodiscard]] std::vector<data::Value>& values() { return values_; }
  /// By shape: names of the fields, in their order.
  [[nodiscard]] const std::vector<std::vector<std::string>>& shapes() const { return shapes_; }

 private:
  [[nodiscard]] Result<void> get(std::vector<std::string>& names);

  state::SnapshotReader& from_;
  std::vector<std::vector<std::string>> captured_, shapes_;
  std::uint64_t size_ = 0;
  std::uint32_t shape_ = 0;
  std::vector<data::Value> values_;
};

/// The events of a snapshot as the matchers of a pattern want them.
class StoredEvents final : public pattern::SavedEvents {
 public:
  /// `events` outlives it. `are_shared`: matchers count references to copies; else each copy has one owner.
  StoredEvents(const MatchPlan& plan, MatchEvents& events, bool are_shared) : plan_(plan), names_(plan), events_(events), are_shared_(are_shared) {}

  [[nodiscard]] Result<void> load(state::SnapshotReader& from);
  /// Lets go of copies that no matcher wanted.
  void forget_others();

  [[nodiscard]] std::string of_slot(std::uint32_t slot) const override { return names_.of_slot(slot); }
  [[nodiscard]] std::string of_column(std::uint32_t column) const override { return names_.of_column(column); }
  [[nodiscard]] std::span<const std::string> fields_of(std::uint32_t step) const override { return captured_[step]; }
  [[nodiscard]] std::size_t size() const override { return is_taken_.size(); }
  [[nodiscard]] data::Value value(std::uint32_t event, std::string_view field) const override {
    return events_.rows().value(field, row_of(event));
  }
  [[nodiscard]] std::uint32_t keep(std::uint32_t item, std::uint32_t event, std::span<const std::string> names, std::span<const data::Value> values) override;
  /// The same where a copy has to be there, however little is known of the event.
  [[nodiscard]] std::uint32_t keep_to_compare(std::uint32_t event);

 private:
  void add(std::size_t event, std::uint32_t row, std::uint32_t shape);
  [[nodiscard]] std::uint32_t row_of(std::size_t event) const {
    return event < regular_ ? static_cast<std::uint32_t>(event) : rows_[event - regular_];
  }
  [[nodiscard]] std::uint32_t shape_of(std::size_t event) const {
    return event < regular_ ? 0 : shape_of_[event - regular_];
  }
  [[nodiscard]] bool is_compared(std::string_view field) const;
  [[nodiscard]] std::uint32_t make(const data::Map& fields);
  [[nodiscard]] std::uint32_t take(std::uint32_t event);
  [[nodiscard]] const std::vector<std::uint32_t>& lacking(std::uint32_t item, std::uint32_t event, std::span<const std::string> names);

  const MatchPlan& plan_;
  PatternNames names_;
  MatchEvents& events_;
  bool are_shared_;
  std::vector<std::vector<std::string>> captured_;  // by step: names of fields
  std::vector<std::vector<std::string>> shapes_;    // likewise of what is kept of an event
  std::size_t regular_ = 0;  // leading events that have the first shape, and their number as their row: usually all
  std::vector<std::uint32_t> rows_, shape_of_;                      // of the other events
  std::vector<bool> is_taken_;                                      // by event
  std::vector<std::optional<std::vector<std::uint32_t>>> lacking_;  // by item, then by shape, the last one being that of no copy
};

}  // namespace varpulis::ops
