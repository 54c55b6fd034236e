#include "chaos/disturbed_reader.h"

#include <cmath>

#include "data/compare.h"
#include "data/text.h"

namespace varpulis::chaos {
namespace {

constexpr std::size_t events_read_ahead = 1024;
enum Purpose : std::uint64_t { for_hit = 1, for_delay, for_sender, for_clock };

EventTime later_by(EventTime time, std::int64_t ns) { return {std::min(time.ns, EventTime::max().ns - ns) + ns}; }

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

}  // namespace

DisturbedReader::DisturbedReader(std::unique_ptr<codec::EventReader> input, Disturbance disturbance)
    : ForwardingReader(*input), input_(std::move(input)), disturbance_(std::move(disturbance)) {}

Result<bool> DisturbedReader::read(data::EpochBuilder& builder, std::size_t positions_max) {
  while (builder.positions() < positions_max && !builder.full()) {
    while (ready_.empty() && !has_ended_) VARPULIS_CHECK(read_ahead());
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
      if (is_hit(item)) {
        const double part = lot(item.position, for_delay) / 2;
        const auto sooner = static_cast<std::int64_t>(static_cast<double>(disturbance_.delay) * part);
        delayed_.emplace(later_by(item.arrival, disturbance_.delay - sooner), item);
        return;
      }
      break;
    case Fault::reordered: swap_with_next(std::move(item)); return;
    case Fault::doubled:
      if (is_hit(item)) ready_.push_back(item);
      break;
    case Fault::lost:
      if (is_hit(item)) return;
      break;
    case Fault::clocks:
      if (item.rows && is_ahead(item)) item.time = later_by(item.time, disturbance_.delay);
      break;
    case Fault::restart: item.restarts_before = item.position > 0 && is_hit(item); break;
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
  if (is_hit(item)) overtaken_ = std::move(item);
  else ready_.push_back(std::move(item));
}

double DisturbedReader::lot(std::uint64_t of, std::uint64_t purpose) const {
  const std::uint64_t bits = data::mix_hash(data::mix_hash(data::mix_hash(disturbance_.seed + 1) + purpose) + of);
  return std::ldexp(static_cast<double>(bits >> 11U), -53);
}

bool DisturbedReader::is_hit(const Item& item) const {
  if (!item.rows) return false;
  // Once all lots were taken, they are drawn again.
  const auto turns = static_cast<std::uint64_t>(std::min(std::ceil(1 / disturbance_.share), 1e9));
  const std::uint64_t turn = disturbance_.round % turns, draw = disturbance_.round / turns;
  const double behind = lot(item.position, for_hit + (draw << 8U)) - static_cast<double>(turn) * disturbance_.share;
  return behind - std::floor(behind) < disturbance_.share;
}

bool DisturbedReader::is_ahead(const Item& item) {
  const std::uint64_t pair = disturbance_.round / 2;
  std::uint64_t number = lot(item.position, for_sender + (pair << 8U)) < 0.5 ? 0 : 1;
  if (disturbance_.clocks != Disturbance::Clocks::two_by_lot) {
    std::string clock(item.rows->type_of(item.row));
    if (disturbance_.clocks == Disturbance::Clocks::by_field) {
      const data::Column* const column = item.rows->batch->find(disturbance_.clock_field);
      const data::Value value = column == nullptr ? data::Value() : column->value(item.rows->row(item.row));
      clock = value.is_missing() ? std::string() : data::display(value);
    }
    number = clocks_.try_emplace(std::move(clock), clocks_.size()).first->second;
    // Every second clock at first, so that two always differ; later by lot.
    if (pair > 0) number = lot(number, for_clock + (pair << 8U)) < 0.5 ? 0 : 1;
  }
  // Of two rounds, the second has the other clocks ahead.
  return (number + disturbance_.round) % 2 == 1;
}

}  // namespace varpulis::chaos
