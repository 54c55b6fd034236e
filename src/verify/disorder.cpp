#include "verify/disorder.h"

#include <algorithm>
#include <set>

#include "data/text.h"
#include "runtime/idle_gaps.h"

namespace varpulis::verify {
namespace {

using runtime::between;

constexpr std::int64_t notable_offset = ns_per_s;

/// The period of event time from which an alert was made.
std::pair<EventTime, EventTime> period_of(const compare::Alert& alert) {
  std::pair period(alert.time, alert.time);
  if (alert.origin.match) {
    for (const catalog::MatchRecord::Event& event : alert.origin.match->events) {
      period = {std::min(period.first, event.time), std::max(period.second, event.time)};
    }
  } else if (alert.origin.made) {
    period = {alert.origin.made->start.value_or(alert.time), alert.origin.made->end.value_or(alert.time)};
  }
  return period;
}

}  // namespace

Disorder::Disorder(const RecordedEvents& events, const plan::Plan& plan, std::uint64_t first_position)
    : events_(events), keys_(plan), first_position_(first_position) {
  const std::vector<RecordedEvents::Item>& items = events.items();
  EventTime trusted = EventTime::min();  // the engine clock, had no early event advanced it
  EventTime before_ticks = trusted;      // likewise, without idle time
  for (std::uint32_t index = 0; index < items.size(); ++index) {
    const RecordedEvents::Item& item = items[index];
    const EventTime clock = index == 0 ? EventTime::min() : items[index - 1].clock;
    if (item.rows == nullptr) {
      if (trusted == clock) trusted = item.clock;
      else if (item.is_tick && trusted != EventTime::min()) trusted.ns += between(clock, item.clock);
      continue;
    }
    if (item.time < clock) delay_max_ = std::max(delay_max_, between(item.time, clock));
    if (item.is_outlier || is_early(index, trusted)) {
      const EventTime others = trusted != EventTime::min() ? trusted
                               : item.is_outlier           ? item.clock
                                                           : items[index + 1].time;
      add(index, std::max<std::int64_t>(between(others, item.time), 1));
      if (item.clock > clock && !item.is_outlier) jumps_.push_back(all_.back());
      continue;
    }
    if (item.time < trusted) {
      add(index, -between(item.time, trusted));
      if (item.time >= before_ticks && before_ticks != EventTime::min())
        pause_max_ = std::max(pause_max_, between(before_ticks, trusted));
    }
    before_ticks = std::max(before_ticks, item.time);
    trusted = std::max(trusted, item.time);
  }
  std::ranges::stable_sort(all_, {}, &Event::time);
  for (Events& own : of_sender_) std::ranges::stable_sort(own, {}, &Event::time);
}

/// Whether nearly all of the next events continue from the time before it.
bool Disorder::is_early(std::size_t index, EventTime trusted) const {
  static constexpr std::size_t sample = 20, exceptions_max = 5, searched_max = 200;
  const std::vector<RecordedEvents::Item>& items = events_.items();
  const EventTime time = items[index].time;
  if (time <= trusted || between(trusted, time) <= notable_offset) return false;
  std::size_t older = 0, exceptions = 0;
  for (std::size_t next = index + 1; next < std::min(items.size(), index + searched_max); ++next) {
    if (items[next].rows == nullptr) continue;
    const bool continues = items[next].time >= trusted || between(items[next].time, trusted) <= notable_offset;
    ++(continues && between(items[next].time, time) > notable_offset ? older : exceptions);
    if (exceptions > exceptions_max) return false;
    if (older + exceptions == sample) return true;
  }
  // Near the end of the input, the sender has to be known for it.
  const auto known = sender_of_.find(key_of(items[index]));
  return known != sender_of_.end() && senders_[known->second].early_events > 0;
}

std::string Disorder::key_of(const RecordedEvents::Item& item) const {
  const data::Value key = keys_.value(*item.rows, item.row);
  return key.is_missing() ? std::string() : "key " + data::display(key);
}

const RecordedEvents::Item* Disorder::item_at(std::uint64_t position) const {
  const std::uint64_t index = position - first_position_;
  return index < events_.items().size() && events_.items()[index].rows != nullptr ? &events_.items()[index] : nullptr;
}

std::string Disorder::key_of(const compare::Alert& alert) const {
  if (alert.origin.made) {
    const data::Map& key = alert.origin.made->key;
    return key.size() == 1 ? "key " + data::display(key.entries().front().second) : std::string();
  }
  const RecordedEvents::Item* const last = alert.positions.empty() ? nullptr : item_at(alert.positions.back());
  return last == nullptr ? std::string() : key_of(*last);
}

void Disorder::add(std::uint32_t index, std::int64_t offset_ns) {
  const RecordedEvents::Item& item = events_.items()[index];
  const std::string& type = *item.rows->type;
  const std::string key = key_of(item);
  const auto [known, is_new] =
      sender_of_.try_emplace(key.empty() ? "type " + type : key, static_cast<std::uint32_t>(senders_.size()));
  if (is_new) {
    senders_.push_back({.name = key.empty() ? type : keys_.text(type, keys_.value(*item.rows, item.row))});
    of_sender_.emplace_back();
  }
  Sender& sender = senders_[known->second];
  ++(offset_ns < 0 ? sender.late_events : sender.early_events);
  sender.late_ns = std::max(sender.late_ns, -offset_ns);
  sender.early_ns = std::max(sender.early_ns, offset_ns);
  all_.push_back({.item = index, .sender = known->second, .time = item.time, .offset_ns = offset_ns});
  of_sender_[known->second].push_back(all_.back());
}

std::vector<Cause> Disorder::blame(const compare::Alert& alert) {
  static constexpr std::ptrdiff_t searched_max = 256;
  constexpr std::size_t listed_max = 3;
  const auto [from, until] = period_of(alert);
  const auto in_period = [from = from, until = until](const Events& events) {
    const auto begin = std::ranges::lower_bound(events, from, {}, &Event::time);
    const auto end = std::ranges::upper_bound(events, until, {}, &Event::time);
    return Events(begin, begin + std::clamp<std::ptrdiff_t>(end - begin, 0, searched_max));
  };
  const auto own = sender_of_.find(key_of(alert));
  Events found = own == sender_of_.end() ? Events() : in_period(of_sender_[own->second]);
  // A clock that has advanced time for all keys outweighs a slight delay of the alert's own events.
  const std::uint64_t last = alert.positions.empty() ? UINT64_MAX : alert.positions.back() - first_position_;
  auto jump = std::ranges::upper_bound(jumps_, last, {}, [](const Event& each) { return std::uint64_t{each.item}; });
  if (jump != jumps_.begin() && std::prev(jump)->time > from) --jump;
  if (jump != jumps_.end() && jump->time > from && between(until, jump->time) < jump->offset_ns) found.push_back(*jump);
  if (found.empty()) found = in_period(all_);
  std::ranges::stable_sort(found, std::greater(), [](const Event& each) { return std::abs(each.offset_ns); });
  std::erase_if(found, [limit = found.empty() ? 0 : std::abs(found.front().offset_ns) / 10](const Event& each) {
    return std::abs(each.offset_ns) < limit;
  });
  found.resize(std::min(found.size(), listed_max));
  std::vector<Cause> causes;
  std::set<std::uint32_t> blamed;
  for (const Event& each : found) {
    if (blamed.insert(each.sender).second) ++senders_[each.sender].alerts;
    causes.push_back({.sender = senders_[each.sender].name,
                      .type = *events_.items()[each.item].rows->type,
                      .time = each.time,
                      .offset_ns = each.offset_ns});
  }
  return causes;
}

std::vector<Sender> Disorder::senders() const {
  const auto offset_of = [](const Sender& each) { return std::max(each.late_ns, each.early_ns); };
  std::vector<Sender> notable;
  std::ranges::copy_if(senders_, std::back_inserter(notable),
                       [&](const Sender& each) { return each.alerts > 0 || offset_of(each) > notable_offset; });
  std::ranges::stable_sort(notable, std::greater(),
                           [&](const Sender& each) { return std::pair(each.alerts, offset_of(each)); });
  return notable;
}

}  // namespace varpulis::verify
