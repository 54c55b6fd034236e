#include "connect/schemas/source_filter.h"

#include "formats/shared/schema/framing.h"

namespace varpulis::connect {

Result<void> SourceFilter::start(const std::vector<catalog::SourcePlace>& places, catalog::SourcePort& port) {
  port_ = &port;
  for (const catalog::SourcePlace& place : std::exchange(initial_, {})) store(place);
  std::vector<catalog::SourcePlace> own;
  for (const catalog::SourcePlace& place : places) {
    if (!place.part.starts_with(schema::part_prefix)) own.push_back(place);
  }
  return inner_->start(own, *this);
}

void SourceFilter::confirm_places(std::uint64_t calls) {
  {
    const MutexLock lock(calls_mutex_);
    for (; !stores_.empty() && stores_.front() <= calls; stores_.pop_front()) ++confirmed_stores_;
    if (calls <= confirmed_stores_) return;
    calls -= confirmed_stores_;
  }
  inner_->confirm_places(calls);
}

bool SourceFilter::take(std::span<const catalog::SourceMessage> messages, const catalog::SourcePlace& place) {
  const MutexLock lock(calls_mutex_);
  ++calls_;
  return port_->take(messages, place);
}

void SourceFilter::store(const catalog::SourcePlace& place) {
  const MutexLock lock(calls_mutex_);
  stores_.push_back(++calls_);
  static_cast<void>(port_->take({}, place));  // backpressure applies to the next messages
}

}  // namespace varpulis::connect
