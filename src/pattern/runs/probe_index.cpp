#include "pattern/runs/probe_index.h"

#include <algorithm>

#include "data/compare.h"

namespace varpulis::pattern {

data::Value ProbeIndex::bucket_key(std::uint32_t list, std::uint32_t probe, const IndexKey& key) {
  const std::uint64_t place = std::uint64_t{list} << 32U | probe << 2U | static_cast<std::uint32_t>(key.kind);
  const std::uint64_t hash = key.kind == IndexKey::Kind::hashed ? key.hash : 0;
  return data::Value::integer(static_cast<std::int64_t>(data::mix_hash(place) ^ hash));
}

void ProbeIndex::add(std::uint32_t run, std::uint64_t serial, std::uint32_t list) {
  Member& member = members_.edit(run);
  if (member.is_indexed && !member.is_provisional) return;
  unlink(run);
  run_end_ = std::max(run_end_, run + 1);
  member.serial = serial;
  member.list = list;
  if (!std::exchange(member.is_queued, true)) queue_.push_back(run);
}

void ProbeIndex::remove(std::uint32_t run) {
  unlink(run);
  members_.edit(run).list = none;
}

void ProbeIndex::update(std::span<const data::Value> captured, std::size_t slots, Events& events) {
  for (const std::uint32_t run : queue_) {
    Member& member = members_.edit(run);
    member.is_queued = false;
    if (member.list == none) continue;
    if (has_keyless_events_) witnesses_.insert(witness(run, none));
    const std::span<const data::Value> own = captured.subspan(run * slots, slots);
    member.is_indexed = true;
    member.is_provisional =
        std::ranges::any_of(probes_.slots, [&](std::uint32_t slot) { return own[slot].is_missing(); });
    for (std::uint32_t probe = 0; probe < probes_.count; ++probe) {
      const IndexKey key = events.probe_of_run(item_, probe, own);
      has_irregular_ = has_irregular_ || key.kind == IndexKey::Kind::irregular;
      if (key.kind == IndexKey::Kind::missing) {
        entries_.edit(run * probes_.count + probe) = {};
        witnesses_.insert(witness(run, probe));
      } else {
        link(run * probes_.count + probe, bucket_key(member.list, probe, key));
      }
    }
  }
  queue_.clear();
}

void ProbeIndex::link(std::uint32_t entry, const data::Value& key) {
  const std::uint32_t bucket = buckets_.find_or_add(std::span(&key, 1)).id;
  const std::uint32_t first = first_[bucket];
  if (first == none) {
    first_.edit(bucket) = entry;
    entries_.edit(entry) = {.next = entry, .previous = entry, .bucket = bucket};
    return;
  }
  const std::uint32_t last = std::exchange(entries_.edit(first).previous, entry);
  entries_.edit(last).next = entry;
  entries_.edit(entry) = {.next = first, .previous = last, .bucket = bucket};
}

void ProbeIndex::unlink(std::uint32_t run) {
  if (!std::exchange(members_.edit(run).is_indexed, false)) return;
  if (has_keyless_events_) witnesses_.erase(witness(run, none));
  for (std::uint32_t entry = run * probes_.count; entry < (run + 1) * probes_.count; ++entry) {
    const Entry own = entries_[entry];
    if (own.bucket == none) {
      witnesses_.erase(witness(run, entry % probes_.count));
      continue;
    }
    entries_.edit(own.previous).next = own.next;
    entries_.edit(own.next).previous = own.previous;
    if (first_[own.bucket] == entry) first_.edit(own.bucket) = own.next == entry ? none : own.next;
    if (own.next == entry) buckets_.erase(own.bucket);
  }
}

void ProbeIndex::append(const data::Value& key, std::uint32_t list, std::vector<std::uint32_t>& runs) const {
  const std::uint32_t bucket = buckets_.find(std::span(&key, 1));
  if (bucket == data::KeyTable::none) return;
  std::uint32_t entry = first_[bucket];
  do {
    const std::uint32_t run = entry / probes_.count;
    if (members_[run].list == list) runs.push_back(run);  // hashes may collide
    entry = entries_[entry].next;
  } while (entry != first_[bucket]);
}

ProbeIndex::Witness ProbeIndex::witness(std::uint32_t run, std::uint32_t probe) const {
  return {.list = members_[run].list, .probe = probe, .serial = members_[run].serial, .run = run};
}

void ProbeIndex::append_witness(std::uint32_t list, std::uint32_t probe, std::vector<std::uint32_t>& runs) const {
  const auto oldest = witnesses_.lower_bound({.list = list, .probe = probe});
  if (oldest != witnesses_.end() && oldest->list == list && oldest->probe == probe) runs.push_back(oldest->run);
}

bool ProbeIndex::find(std::uint32_t list, std::uint32_t event, Events& events, std::vector<std::uint32_t>& runs) {
  using enum IndexKey::Kind;
  for (std::uint32_t probe = 0; probe < probes_.count; ++probe) {
    const IndexKey key = events.probe_of_event(item_, probe, event);
    if (key.kind == irregular) return false;
    if (key.kind == missing) {
      for (std::uint32_t run = 0; !has_keyless_events_ && run < run_end_; ++run) {
        if (members_[run].is_indexed) witnesses_.insert(witness(run, none));
      }
      has_keyless_events_ = true;
      append_witness(list, none, runs);
      continue;
    }
    append(bucket_key(list, probe, key), list, runs);
    if (has_irregular_) append(bucket_key(list, probe, {.kind = irregular}), list, runs);
    append_witness(list, probe, runs);
  }
  return true;
}

std::uint64_t ProbeIndex::bytes() const {
  constexpr std::uint64_t node_bytes = 64;
  return members_.bytes() + entries_.bytes() + first_.bytes() + buckets_.resident_bytes() + data::array_bytes(queue_) +
         witnesses_.size() * node_bytes;
}

}  // namespace varpulis::pattern
