#include "verify/recorded_events.h"

#include <algorithm>

#include "chaos/disturbed_reader.h"

namespace varpulis::verify {

class RecordedEvents::Reader final : public codec::EventReader, public compare::Course, data::TimeGuard {
 public:
  Reader(const RecordedEvents& events, Order order, std::int64_t idle_ns)
      : events_(events), order_(order), idle_ns_(idle_ns) {}

  [[nodiscard]] Result<bool> read(data::EpochBuilder& builder, std::size_t positions_max) override {
    builder.set_time_parser(events_.time_parser_);
    const std::size_t count = order_ == Order::time ? events_.by_time_.size() : events_.items_.size();
    if (order_ == Order::shifted && given_.empty() && count > 0) {
      builder.end_event(builder.type(unread_type), events_.items_.front().clock);
      given_.push_back(0);
    }
    for (; next_ < count && builder.positions() < positions_max && !builder.full(); ++next_) {
      const std::uint32_t index = order_ == Order::time ? events_.by_time_[next_] : next_;
      const std::uint32_t before = builder.positions();
      if (const auto limits = events_.limits_.find(index); order_ != Order::time && limits != events_.limits_.end())
        builder.limit_watermarks(limits->second);
      give(events_.items_[index], builder);
      if (builder.positions() > before) given_.push_back(index);
    }
    if (next_ < count) return true;
    builder.limit_watermarks({});
    if (count > 0) builder.tick({std::min(builder.clock().ns, EventTime::max().ns - idle_ns_ - 1) + idle_ns_});
    return false;
  }
  [[nodiscard]] std::uint64_t position_in_input(std::uint64_t n) const override {
    return n < given_.size() ? given_[n] : events_.items_.size();
  }
  [[nodiscard]] Restart take_restart() override { return Restart::none; }

  [[nodiscard]] codec::ReadCounts counts() const override { return {}; }
  [[nodiscard]] std::vector<codec::Finding> findings() const override { return {}; }
  [[nodiscard]] std::vector<codec::InputPlace> places() const override { return {}; }
  [[nodiscard]] Result<bool> resume(const std::vector<codec::InputPlace>&, codec::Resumption&) override {
    return Error(ErrorCode::unsupported,
                 "internal error: recorded events cannot be resumed. Hint: report this as a bug");
  }

 private:
  static constexpr std::string_view unread_type = "(unread)";

  void give(const Item& item, data::EpochBuilder& builder) {
    if (item.is_tick) return item.clock > builder.clock() ? builder.tick(item.clock) : builder.add_empty_position();
    if (item.rows == nullptr) return builder.end_event(builder.type(unread_type), item.clock);
    if (order_ == Order::time) return chaos::copy_event(*item.rows, item.row, item.time, builder);
    clock_ = item.clock;
    builder.set_guard(item.is_outlier ? this : nullptr);
    chaos::copy_event(*item.rows, item.row, item.time, builder);
    builder.set_guard(nullptr);
    // The event passed a merge that was waiting.
    if (!item.is_outlier && item.time > item.clock) builder.hold_clock(builder.positions() - 1, item.clock);
  }
  [[nodiscard]] Times check(std::string_view /*type*/, EventTime timestamp) override { return {timestamp, clock_}; }

  const RecordedEvents& events_;
  Order order_;
  std::int64_t idle_ns_;
  std::uint32_t next_ = 0;
  EventTime clock_;                   // after the event being copied
  std::vector<std::uint32_t> given_;  // by position of the run: the index of its item
};

Result<RecordedEvents> RecordedEvents::read(codec::EventReader& reader, const data::Projection& projection,
                                            std::size_t positions_max) {
  constexpr std::size_t epoch_size = 4096;
  RecordedEvents events;
  data::EpochBuilder builder(projection);
  for (bool goes_on = true; goes_on;) {
    VARPULIS_TRY(goes_on, reader.read(builder, epoch_size));
    if (builder.positions() == 0) continue;
    events.is_cut_ = events.items_.size() >= positions_max;
    if (events.is_cut_) break;
    events.add(builder.finish());
  }
  std::ranges::stable_sort(events.by_time_, {}, [&](std::uint32_t index) { return events.items_[index].time; });
  return events;
}

void RecordedEvents::add(const data::Epoch& epoch) {
  time_parser_ = epoch.time_parser;
  const std::size_t first = items_.size();
  if (!limits_.empty()) limits_[first] = {};
  for (const data::LimitChange& change : epoch.watermark_limits) limits_[first + change.position] = change.limits;
  for (std::uint32_t position = 0; position < epoch.positions; ++position) {
    const EventTime clock{epoch.clock[position]};
    items_.push_back(
        {.is_tick = epoch.type_of_position[position] == data::Epoch::no_type, .time = clock, .clock = clock});
  }
  for (const data::Rows& of_type : epoch.types) {
    if (of_type.empty()) continue;
    const data::Rows& rows = rows_.emplace_back(of_type);
    for (std::uint32_t i = 0; i < rows.size(); ++i) {
      Item& item = items_[first + rows.position(i)];
      item = {.rows = &rows,
              .row = i,
              .is_outlier = epoch.is_outlier(rows.position(i), rows.time(i)),
              .time = rows.time(i),
              .clock = item.clock};
    }
  }
  for (std::size_t index = first; index < items_.size(); ++index) {
    if (items_[index].rows != nullptr) by_time_.push_back(static_cast<std::uint32_t>(index));
  }
}

compare::Run::Parts RecordedEvents::parts(std::shared_ptr<const plan::Plan> plan, Order order,
                                          std::int64_t idle_ns) const {
  auto reader = std::make_unique<Reader>(*this, order, idle_ns);
  compare::Course* const course = reader.get();
  return {.plan = std::move(plan), .reader = std::move(reader), .course = course};
}

}  // namespace varpulis::verify
