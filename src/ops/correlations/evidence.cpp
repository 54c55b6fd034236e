#include "ops/correlations/evidence.h"

#include "data/state_size.h"

namespace varpulis::ops::correlations {
namespace {

constexpr std::size_t evidence_rules_max = 64;

std::uint64_t evidence_bytes(const Excerpt::Event& event) { return 128 + data::state_size(event.fields); }

}  // namespace

data::Value Excerpt::packed() const {
  data::Array all{data::Value::integer(static_cast<std::int64_t>(left_out))};
  for (const Event& event : events) {
    all.push_back(data::Value::integer(static_cast<std::int64_t>(event.position)));
    all.push_back(data::Value::integer(event.time));
    all.push_back(event.fields);
  }
  return data::Value::array(std::move(all));
}

Excerpt Excerpt::of(const Observation& row) {
  if (row.original.kind() == data::Kind::map) {
    const std::uint64_t position = (row.root & data::Keys::made_root) == 0 ? row.root : row.position;
    return {.events = {{.position = position, .time = row.time, .input = row.input, .fields = row.original}}};
  }
  if (row.original.kind() != data::Kind::array || row.original.as_array().empty()) return {};
  const data::Array& all = row.original.as_array();
  Excerpt excerpt{.left_out = all[0].bits()};
  for (std::size_t i = 1; i + 2 < all.size() && all[i + 2].kind() == data::Kind::map; i += 3) {
    excerpt.events.push_back(
        {.position = all[i].bits(), .time = all[i + 1].as_integer(), .input = row.input, .fields = all[i + 2]});
  }
  return excerpt;
}

void Evidence::add(const Observation& row, Stamp stamp, const Settings& settings) {
  Excerpt excerpt = Excerpt::of(row);
  const std::uint64_t rule = settings.is_temporal() ? row.value.bits() % evidence_rules_max : 0;
  for (Excerpt::Event& event : excerpt.events)
    insert({.event = std::move(event), .stamp = stamp, .left_out = excerpt.left_out, .rule = rule});
  while (items_.size() > events_max) evict(earlier_by(row.time, settings.span));
}

void Evidence::absorb(const Evidence& other) {
  for (const Item& item : other.items_) insert(item);
  evicted_until_ = std::max(evicted_until_, other.evicted_until_);
}

void Evidence::insert(Item item) {
  const auto order = [](const Item& each) { return std::pair(each.event.position, each.rule); };
  const auto at = std::ranges::lower_bound(items_, order(item), {}, order);
  if (at != items_.end() && order(*at) == order(item)) {
    at->stamp = std::max(at->stamp, item.stamp);
    at->left_out = item.left_out;
    return;
  }
  bytes_ += evidence_bytes(item.event);
  items_.insert(at, std::move(item));
}

void Evidence::evict(std::int64_t needed_from) {
  auto victim = std::ranges::find_if(items_, [&](const Item& item) { return item.stamp.time < needed_from; });
  if (victim == items_.end()) {
    std::array<std::uint32_t, evidence_rules_max> counts{};
    for (const Item& item : items_) ++counts[item.rule];
    victim = std::ranges::max_element(items_, {}, [&](const Item& item) { return counts[item.rule]; });
  }
  evicted_until_ = std::max(evicted_until_, victim->stamp.time);
  bytes_ -= evidence_bytes(victim->event);
  items_.erase(victim);
}

void Evidence::erase_before(std::int64_t time) {
  std::erase_if(items_, [&](const Item& item) {
    if (item.stamp.time < time) bytes_ -= evidence_bytes(item.event);
    return item.stamp.time < time;
  });
}

void Evidence::clear() {
  for (const Item& item : std::exchange(items_, {})) evicted_until_ = std::max(evicted_until_, item.stamp.time);
  bytes_ = 0;
}

Excerpt Evidence::excerpt(Stamp after, Stamp last, std::uint64_t rows) const {
  Excerpt excerpt{.left_out = evicted_until_ > after.time ? 1U : 0U};
  for (const Item& item : items_) {
    if (item.stamp <= after || item.stamp > last) continue;
    if (rows > 0) --rows;
    excerpt.left_out = std::max(excerpt.left_out, item.left_out);
    if (excerpt.events.empty() || excerpt.events.back().position != item.event.position)
      excerpt.events.push_back(item.event);
  }
  excerpt.left_out = std::max(excerpt.left_out, rows);
  return excerpt;
}

void Evidence::save(state::SnapshotWriter& to) const {
  put_items(to, evicted_until_, std::uint64_t{items_.size()});
  for (const Item& item : items_) {
    put_items(to, item.event.position, item.event.time, item.event.input, item.event.fields);
    put_items(to, item.stamp.time, item.stamp.serial, item.left_out, item.rule);
  }
}

Result<void> Evidence::load(state::SnapshotReader& from) {
  VARPULIS_CHECK(from.get(evicted_until_));
  return get_each(from, [&]() -> Result<void> {
    Item item;
    VARPULIS_CHECK(get_items(from, item.event.position, item.event.time, item.event.input, item.event.fields));
    VARPULIS_CHECK(get_items(from, item.stamp.time, item.stamp.serial, item.left_out, item.rule));
    if (item.event.fields.kind() != data::Kind::map || item.rule >= evidence_rules_max) return corrupt_state();
    insert(std::move(item));
    return {};
  });
}

}  // namespace varpulis::ops::correlations
