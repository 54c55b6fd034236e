#include "live/late_events.h"

#include <algorithm>

#include "codec/bad_record.h"
#include "data/text.h"

namespace varpulis::live {
namespace {

std::string late_event_text(const data::Rows& rows, std::size_t i, EventTime watermark) {
  const EventTime time = rows.time(i);
  const auto behind = static_cast<std::uint64_t>(watermark.ns) - static_cast<std::uint64_t>(time.ns);
  const data::Value fields = data::Value::map(data::row_as_map(*rows.batch, rows.row(i)));
  return fmt::format("{} {} at {} is late, {} behind the watermark", rows.type_of(i),
                     codec::excerpt(data::display(fields)), format_time(time),
                     data::display(data::Value::duration(time < watermark ? behind : 0)));
}

}  // namespace

void LateEvents::late(std::string_view stream, const data::Rows& rows, std::size_t i, EventTime watermark) {
  const std::uint64_t position = rows.keys->first_position + rows.position(i);
  const MutexLock lock(mutex_);
  auto known = streams_.find(stream);
  if (known == streams_.end()) known = streams_.emplace(stream, Stream()).first;
  Stream& own = known->second;
  if (watermark == EventTime::min()) {
    ++own.missed_deadlines;
    return;
  }
  // Operators find late rows one after the other, so that an earlier row may be found later.
  const auto place = std::ranges::upper_bound(own.waiting, position, {}, &Event::position);
  const bool is_full = own.told + own.waiting.size() >= told_max;
  own.untold += is_full ? 1 : 0;
  if (is_full && place == own.waiting.end()) return;
  own.waiting.insert(place, {.position = position, .text = late_event_text(rows, i, watermark)});
  if (is_full) own.waiting.pop_back();
}

std::vector<std::string> LateEvents::take_notes(const Origin& origin) {
  std::vector<Event> all;
  const MutexLock lock(mutex_);
  for (auto& [name, stream] : streams_) {
    for (const Event& event : std::exchange(stream.waiting, {})) {
      std::string text = fmt::format("{}: {}", name, event.text);
      if (const std::string from = origin(event.position); !from.empty()) text += "; " + from;
      if (const std::uint64_t more = std::exchange(stream.untold_before, 0); more > 0)
        text += fmt::format("; {} more were late since the previous report", more);
      if (++stream.told == told_max) text += "; further late events are only counted for now";
      all.push_back({.position = event.position, .text = std::move(text)});
    }
  }
  std::ranges::stable_sort(all, {}, &Event::position);
  std::vector<std::string> notes;
  notes.reserve(all.size());
  for (Event& event : all) notes.push_back(std::move(event.text));
  return notes;
}

std::uint64_t LateEvents::take_missed_deadlines(std::string_view stream) {
  const MutexLock lock(mutex_);
  const auto known = streams_.find(stream);
  return known == streams_.end() ? 0 : std::exchange(known->second.missed_deadlines, 0);
}

void LateEvents::renew() {
  const MutexLock lock(mutex_);
  for (auto& [name, stream] : streams_) {
    stream.told = 0;
    stream.untold_before += std::exchange(stream.untold, 0);
  }
}

}  // namespace varpulis::live
