#include "chaos/disturbed_reader.h"

#include <algorithm>

namespace varpulis::chaos {
namespace {

constexpr std::size_t events_read_ahead = 1024;

EventTime later_by(EventTime time, std::int64_t ns) { return {std::min(time.ns, EventTime::max().ns - ns) + ns}; }

}  // namespace

void copy_event(const data::Rows& rows, std::size_t i, EventTime time, data::EpochBuilder& builder) {
  data::TypeBuilder& type = builder.type(rows.type_of(i));
  const data::Batch& batch = *rows.batch;
  if (type.wanted()) {
    batch.for_each_field(rows.row(i), [&](std::size_t column) {
      if (data::ColumnBuilder* const field = type.field(batch.schema->name(column)))
        field->value(type.row(), batch.columns[column]->value(rows.row(i)));
    });
  }
  builder.end_event(type, time);
}

DisturbedReader::DisturbedReader(std::unique_ptr<codec::EventReader> input, Disturbance disturbance,
                                 std::vector<bool>* tried)
    : ForwardingReader(*input), input_(std::move(input)), disturbance_(std::move(disturbance)), tried_(tried) {}

Result<bool> DisturbedReader::read(data::EpochBuilder& builder, std::size_t positions_max) {
  while (builder.positions() < positions_max && !builder.full()) {
    while (ready_.empty() && !has_ended_) VARPULIS_CHECK(read_ahead());
    builder.set_time_parser(time_parser_);
    if (ready_.empty()) return builder.positions() > 0;
    const Item& item = ready_.front();
    if (item.restarts_before) break;
    const std::uint32_t before = builder.positions();
    if (item.rows) copy_event(*item.rows, item.row, item.time, builder);
    else builder.tick(item.time);
    if (builder.positions() > before) given_.push_back(item.position);
    ready_.pop_front();
  }
  return true;
}

std::uint64_t DisturbedReader::position_in_input(std::uint64_t n) const {
  // What the end of the input sets off stands behind the last event.
  return n < given_.size() ? given_[n] : builder_.next_position();
}

compare::Course::Restart DisturbedReader::take_restart() {
  if (ready_.empty() || !std::exchange(ready_.front().restarts_before, false)) return Restart::none;
  return disturbance_.keeps_state ? Restart::from_checkpoint : Restart::anew;
}

Result<void> DisturbedReader::read_ahead() {
  VARPULIS_TRY(const bool more, input_->read(builder_, events_read_ahead));
  const data::Epoch epoch = builder_.finish();
  time_parser_ = epoch.time_parser;
  std::vector<std::shared_ptr<const data::Rows>> types;
  types.reserve(epoch.types.size());
  for (const data::Rows& rows : epoch.types) types.push_back(std::make_shared<const data::Rows>(rows));
  std::vector<std::size_t> next_row(types.size());
  for (std::uint32_t i = 0; i < epoch.positions; ++i) {
    Item item{.position = epoch.first_position + i, .time = {epoch.clock[i]}, .arrival = {epoch.clock[i]}};
    if (const std::uint32_t type = epoch.type_of_position[i]; type != data::Epoch::no_type) {
      item.rows = types[type];
      item.row = next_row[type]++;
      item.time = item.rows->time(item.row);
    }
    take(std::move(item));
  }
  has_ended_ = !more;
  if (!has_ended_) return {};
  if (overtaken_) ready_.push_back(*std::exchange(overtaken_, std::nullopt));
  for (auto& [arrival, item] : std::exchange(delayed_, {})) ready_.push_back(std::move(item));
  return {};
}

void DisturbedReader::take(Item item) {
  switch (disturbance_.fault) {
    case Fault::late:
      release_before(item.arrival);
      if (hit(item)) {
        delayed_.emplace(later_by(item.arrival, lots_.delay(item.position)), item);
        return;
      }
      break;
    case Fault::reordered: swap_with_next(std::move(item)); return;
    case Fault::doubled:
      if (hit(item)) ready_.push_back(item);
      break;
    case Fault::lost:
      if (hit(item)) return;
      break;
    case Fault::clocks:
      if (hit(item)) item.time = later_by(item.time, disturbance_.delay);
      break;
    case Fault::restart: item.restarts_before = hit(item); break;
  }
  ready_.push_back(std::move(item));
}

void DisturbedReader::release_before(EventTime clock) {
  while (!delayed_.empty() && delayed_.begin()->first < clock)
    ready_.push_back(std::move(delayed_.extract(delayed_.begin()).mapped()));
}

void DisturbedReader::swap_with_next(Item item) {
  if (overtaken_ && item.rows && item.arrival <= later_by(overtaken_->arrival, disturbance_.delay)) {
    ready_.push_back(std::move(item));
    ready_.push_back(*std::exchange(overtaken_, std::nullopt));
    return;
  }
  if (overtaken_) ready_.push_back(*std::exchange(overtaken_, std::nullopt));
  if (hit(item)) overtaken_ = std::move(item);
  else ready_.push_back(std::move(item));
}

bool DisturbedReader::hit(const Item& item) {
  if (!item.rows && disturbance_.fault != Fault::restart) return false;
  if (!(disturbance_.fault == Fault::clocks ? lots_.is_ahead(item.position) : lots_.is_hit(item.position)))
    return false;
  if (tried_ != nullptr && item.position < tried_->size()) (*tried_)[item.position] = true;
  return true;
}

}  // namespace varpulis::chaos
