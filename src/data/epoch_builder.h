#pragma once
// What decoders write into: one builder per event type, rows interleaved in position order.
#include <algorithm>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "data/batch.h"
#include "data/column_builder.h"

namespace varpulis::data {

/// Which fields decoders have to materialise. Unread fields are skipped over; unread types are only counted.
class Projection {
 public:
  struct Type {
    bool everything = false;           // some consumer passes whole events on
    std::vector<std::string> fields;   // sorted, without repetition
    ColumnExtras extras_of_all;        // what the columns of all fields are to have
    std::map<std::string, ColumnExtras, std::less<>> extras;  // of single fields
    [[nodiscard]] bool wants(std::string_view field) const;
    [[nodiscard]] ColumnExtras extras_of(std::string_view field) const;
    friend bool operator==(const Type&, const Type&) = default;
  };
  /// Everything of every type.
  static Projection all();
  /// The same for an observer of a program. A name that it treats as a duration in one type is one in all types.
  static Projection all_for(const Projection& program);

  /// The type is read, if only its existence.
  void add_type(std::string_view type);
  void add_field(std::string_view type, std::string_view field);
  void add_everything(std::string_view type);
  /// What a reader of the field can make use of, or with an empty name all fields that are read.
  void add_extras(std::string_view type, std::string_view field, ColumnExtras extras);
  /// Events whose type differs from this one only in ASCII case belong to it, unless their own type is read.
  void add_any_case_type(std::string_view type);
  /// The type to which events with this type name belong.
  [[nodiscard]] std::string_view resolve_type(std::string_view name) const;
  /// All that another one reads, too.
  void add(const Projection& other);
  /// The types that the program reads, by name; none when that is everything.
  [[nodiscard]] std::vector<std::string> types() const;
  /// The fields of a type; null when no stream consumes it.
  [[nodiscard]] const Type* find(std::string_view type) const;
  friend bool operator==(const Projection&, const Projection&) = default;

 private:
  bool all_ = false;
  Type everything_{.everything = true, .fields = {}, .extras_of_all = {.number_texts = true, .codes = false}, .extras = {}};
  std::map<std::string, Type, std::less<>> types_;
  std::vector<std::string> any_case_types_;
};

/// The rows of one event type in the epoch being built.
///
/// Rows of one type mostly name the same fields in the same order. A *layout* is such an order; a row whose fields are a subsequence of
/// the current layout has that layout, so optional fields cost nothing. A row that names its fields in another order gets a layout of its
/// own, which becomes the current one.
class TypeBuilder {
 public:
  /// Beyond this many fields in one epoch the epoch ends early, and the names are forgotten: hostile input names new fields all the time.
  static constexpr std::size_t fields_kept_max = 4096;

  TypeBuilder(std::string name, std::uint32_t index, const Projection::Type* wanted);

  /// False: no stream reads this type; its events count as positions but get no row.
  [[nodiscard]] bool wanted() const { return wanted_ != nullptr; }
  [[nodiscard]] const std::string& name() const { return *name_; }
  [[nodiscard]] std::size_t rows() const { return positions_.size(); }
  /// The number of the row being built.
  [[nodiscard]] std::size_t row() const { return positions_.size(); }

  /// The column of a field of the row being built, ready for one value at row(); null when no stream reads the field. A
  /// second value for one field replaces the first and keeps its place. Fast when rows name their fields in the same
  /// order.
  [[nodiscard]] ColumnBuilder* field(std::string_view name);
  /// The name of the field that comes next if this row is like the ones before; empty when there is none, and for names with characters
  /// that an input format might escape or delimit names with. So a decoder may compare it with its raw input.
  [[nodiscard]] std::string_view predicted() const {
    return cursor_ < slots_.size() && !deviated_ ? slots_[cursor_].plain_name : std::string_view();
  }
  /// field(predicted()); requires that it is not empty.
  [[nodiscard]] ColumnBuilder* predicted_field() { return slots_[cursor_++].column; }
  /// Drops what was written of the row being built (a bad record).
  void abandon_row();

 private:
  friend class EpochBuilder;
  static constexpr std::uint32_t unwanted = 0xffffffff;
  struct Field {
    Field(std::string_view field_name, ColumnExtras extras) : name(field_name), column(extras) {}
    const std::string name;
    ColumnBuilder column;
  };
  struct Slot {
    std::string_view name;        // owned by the Field, or by unwanted_names_
    std::string_view plain_name;  // what predicted() says
    ColumnBuilder* column;        // null: unwanted
    std::uint32_t index;          // of the field, or `unwanted`
  };
  [[nodiscard]] ColumnBuilder* search(std::string_view name);
  [[nodiscard]] Slot make_slot(std::string_view name);
  [[nodiscard]] bool is_filled(const ColumnBuilder& column) const { return column.rows() == row() + 1; }
  void add_defaults(std::span<const Map::Entry> defaults);
  void deviate();
  ColumnBuilder* deviating_field(std::string_view name);
  std::uint32_t layout_of_deviating_row();
  void use_layout(std::uint32_t layout);
  void end_row(std::uint32_t position, EventTime time) {
    if (deviated_) use_layout(layout_of_deviating_row());
    if (layout_count_ > 1) layout_of_row_.push_back(current_);
    cursor_ = 0;
    positions_.push_back(position);
    times_.push_back(time.ns);
  }
  [[nodiscard]] Rows finish(std::uint64_t first_position);
  [[nodiscard]] std::shared_ptr<Batch> finish_batch();
  void set_shapes(Batch& batch);
  void forget_fields();

  std::shared_ptr<const std::string> name_;
  std::uint32_t index_;               // in EpochBuilder::types_
  const Projection::Type* wanted_;
  std::deque<Field> fields_;
  std::unordered_map<std::string_view, std::uint32_t> field_index_;
  std::deque<std::string> unwanted_names_;
  std::size_t names_ = 0;             // of fields, unwanted ones included
  std::vector<Slot> slots_;           // the current layout
  std::size_t cursor_ = 0;            // in slots_: what comes next if the row keeps to the layout
  bool deviated_ = false;             // the row being built does not
  bool occurred_ = false;             // in a finished epoch
  std::vector<std::uint32_t> order_;  // of a deviating row: its fields so far
  std::uint32_t current_ = 0;         // number of the current layout in the epoch
  std::uint32_t layout_count_ = 1;
  std::vector<std::vector<Slot>> layouts_;  // by number; the current one is in slots_ instead
  Buffer<std::uint32_t> layout_of_row_;     // empty while there is one layout
  Buffer<std::uint32_t> positions_;
  Buffer<std::int64_t> times_;
  SchemaPtr schema_;                  // of the last epoch, shared while the fields stay the same
  Recycled<Batch> small_batch_;
  Recycled<Keys> small_keys_;
};

/// Decides, event by event, which timestamps of a live input are trusted.
class TimeGuard {
 public:
  struct Times {
    EventTime timestamp;
    EventTime trusted;  // what the event proves about the time; earlier than `timestamp` for an outlier
  };
  virtual ~TimeGuard() = default;
  [[nodiscard]] virtual Times check(std::string_view type, EventTime timestamp) = 0;
};

/// Collects events into an epoch. Decoders call type(), field() and end_event(); their driver calls finish().
class EpochBuilder {
 public:
  /// `projection` outlives the builder.
  explicit EpochBuilder(const Projection& projection) : projection_(projection) {}
  [[nodiscard]] const Projection& projection() const { return projection_; }

  /// The builder of an event type; stays valid across epochs. Fast when records repeat their type.
  [[nodiscard]] TypeBuilder& type(std::string_view name) {
    return last_type_ != nullptr && last_type_->name() == name ? *last_type_ : find_type(name);
  }
  /// Ends the event whose fields were written to `type`; it takes the next position.
  void end_event(TypeBuilder& type, EventTime time) {
    if (!defaults_.empty()) [[unlikely]]
      type.add_defaults(defaults_);
    if (guard_ != nullptr) [[unlikely]]
      return end_guarded_event(type, time);
    add_event(type, time, time);
  }
  /// end_event() adds these fields to events that lack them. They stay valid until they are replaced.
  void set_defaults(std::span<const Map::Entry> fields) { defaults_ = fields; }
  /// The following events are checked by `guard`, until it is replaced. Null: all timestamps are trusted.
  void set_guard(TimeGuard* guard) { guard_ = guard; }
  /// Ends one event for each time, in ns. Each of their fields was written once, with ColumnBuilder::append().
  void end_events(TypeBuilder& type, std::span<const std::int64_t> times);
  /// A tick of the engine clock while nothing arrives: a position without event. A clock that stands still needs none.
  void tick(EventTime clock) {
    if (clock <= clock_) return;
    clock_ = clock;
    add_empty_position();
  }
  /// A position without event, at which new watermark limits take effect.
  void add_empty_position() {
    type_of_position_.push_back(Epoch::no_type);
    ++ticks_;
    clocks_.push_back(clock_.ns);
  }
  /// They apply from the next position on, also in later epochs.
  void limit_watermarks(const WatermarkLimits& limits);
  /// Sets the clock back to `clock` for the positions from `first` on, whose events must not advance it. The epoch then
  /// does not count as ordered.
  void hold_clock(std::uint32_t first, EventTime clock);
  /// Events that another builder with the same projection made, from next_position() and clock() on: the next finish() gives them. Requires that
  /// there are none here.
  void take(Epoch epoch);
  /// How the inputs parse times, for this epoch and the following ones.
  void set_time_parser(const std::shared_ptr<const TimeParser>& parser) {
    if (time_parser_ != parser) time_parser_ = parser;
  }
  /// True when the epoch should end now whatever it holds: a type has got too many fields.
  [[nodiscard]] bool full() const { return full_; }

  [[nodiscard]] std::uint32_t positions() const { return static_cast<std::uint32_t>(type_of_position_.size()); }
  /// Those of them that are events.
  [[nodiscard]] std::uint32_t events() const { return positions() - ticks_; }
  /// Running maximum of event time over everything accepted so far; EventTime::min() before the first event.
  [[nodiscard]] EventTime clock() const { return clock_; }
  /// For restarts: positions and clock continue from here.
  void resume(std::uint64_t next_position, EventTime clock);
  [[nodiscard]] std::uint64_t next_position() const { return first_position_ + positions(); }

  /// The types of all events so far, by their first ones.
  [[nodiscard]] std::vector<std::string> types_occurred() const;

  /// The epoch; the builder starts the next one.
  [[nodiscard]] Epoch finish() {
    Epoch epoch;
    finish(epoch);
    return epoch;
  }
  /// The same in the place of an epoch that is done with, whose memory is used again.
  void finish(Epoch& epoch);

 private:
  TypeBuilder& find_type(std::string_view name);
  [[nodiscard]] Epoch finish_taken();
  void end_guarded_event(TypeBuilder& type, EventTime time);
  void add_event(TypeBuilder& type, EventTime time, EventTime trusted) {
    if (type.wanted()) {
      in_order_ = in_order_ && time >= clock_;
      type.end_row(positions(), time);
    }
    clock_ = std::max(clock_, trusted);
    type_of_position_.push_back(type.index_);
    clocks_.push_back(clock_.ns);
    full_ |= type.names_ > TypeBuilder::fields_kept_max;
  }

  const Projection& projection_;
  TypeBuilder* last_type_ = nullptr;
  bool full_ = false;
  std::deque<TypeBuilder> types_;
  std::unordered_map<std::string_view, std::uint32_t> type_index_;  // keys: TypeBuilder::name(), owned by types_
  std::uint64_t first_position_ = 0;
  EventTime clock_ = EventTime::min();
  bool in_order_ = true;  // of this epoch
  Buffer<std::uint32_t> type_of_position_;
  Buffer<std::int64_t> clocks_;
  std::uint32_t ticks_ = 0;
  TimeGuard* guard_ = nullptr;
  std::span<const Map::Entry> defaults_;  // owned by the caller of set_defaults()
  std::vector<std::uint32_t> outliers_;
  std::vector<LimitChange> limit_changes_;
  std::vector<std::uint32_t> epoch_index_;  // of types_: index in the epoch being finished, from 1 on; 0: no event is of it
  std::shared_ptr<const TimeParser> time_parser_;
  std::optional<Epoch> taken_;              // but for what is in the buffers above
};

}  // namespace varpulis::data
