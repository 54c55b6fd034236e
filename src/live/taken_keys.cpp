#include "live/taken_keys.h"

#include <algorithm>

#include "data/xxh3.h"
#include "live/peer_marks.h"
#include "state/snapshot.h"

namespace varpulis::live {
namespace {

/// An entry has a row of these: first that of its request, if there is one.
struct StoredKey {
  static constexpr std::uint64_t of_request = std::uint64_t{1} << 63U;

  TakenKeys::Hash hash;
  std::uint64_t content = 0;  // of a request: the hash of all its events
  std::uint64_t place = 0;    // of the event in the entry; or `of_request` and the place of the entry in the request
};
static_assert(sizeof(StoredKey) == 32);

/// Follows the keys of an entry whose request has an internal key. Earlier releases ignore the incomplete StoredKey.
constexpr char internal_key_mark = 'i';

TakenKeys::Hash key_hash(std::string_view text, std::uint64_t seed) {
  const XXH128_hash_t hash = XXH3_128bits_withSeed(text.data(), text.size(), seed);
  return {.low = hash.low64, .high = hash.high64};
}

std::uint64_t content_hash(std::string_view event, std::uint64_t seed) {
  const std::size_t end = event.find(RequestKeys::content_end);
  if (end == std::string_view::npos) return XXH3_64bits_withSeed(event.data(), event.size(), seed);
  const std::string content = std::string(event.substr(0, end)) + '}';  // as stored keys have it
  return XXH3_64bits_withSeed(content.data(), content.size(), seed);
}

template <typename Plain>
void append_plain(std::string& to, const Plain& value) {
  to.append(reinterpret_cast<const char*>(&value), sizeof value);
}

/// False: there is none left.
template <typename Plain>
bool take_plain(std::string_view& from, Plain& value) {
  if (from.size() < sizeof value) return false;
  from.remove_prefix(from.copy(reinterpret_cast<char*>(&value), sizeof value));
  return true;
}

}  // namespace

KeyWriter::KeyWriter(const RequestKeys& keys, std::span<const std::string_view> events) : keys_(keys), events_(events) {
  if (keys.request.empty()) return;
  for (const std::string_view event : events) {
    if (!is_request_mark(event)) content_ = content_hash(event, content_);
  }
}

std::string KeyWriter::next(std::size_t count) {
  std::string bytes;
  if (!keys_.request.empty()) {
    append_plain(
        bytes,
        StoredKey{.hash = key_hash(keys_.request, 0), .content = content_, .place = StoredKey::of_request | entries_});
  }
  for (; id_ < keys_.events.size() && keys_.events[id_].event < event_ + count; ++id_) {
    const auto& [event, id] = keys_.events[id_];
    // With its content: an id that a client gives to different events must not cost one of them.
    const std::uint64_t content = content_hash(events_[event], 0);
    append_plain(bytes, StoredKey{.hash = key_hash(id, content), .content = 0, .place = event - event_});
  }
  if (keys_.request.starts_with(RequestKeys::internal_prefix)) bytes += internal_key_mark;
  ++entries_;
  event_ += count;
  return bytes;
}

TakenKeys::Verdict TakenKeys::take(std::string_view keys, std::uint64_t entry) {
  Verdict verdict;
  const bool is_internal = keys.size() % sizeof(StoredKey) == 1 && keys.back() == internal_key_mark;
  for (StoredKey key; take_plain(keys, key);) {
    if ((key.place & StoredKey::of_request) == 0) {
      if (events_.find(key.hash) != nullptr) verdict.repeated.push_back(key.place);
      else events_.add({.hash = key.hash}, entry);
      continue;
    }
    const Window::Key* const first = find_request(key.hash, is_internal);
    if (first != nullptr && first->content != key.content) return {.is_conflict = true};
    // Each entry by itself: a crash may have left only the first ones of a large request.
    const Hash own{.low = key.hash.low + (key.place & ~StoredKey::of_request), .high = key.hash.high};
    if (find_request(own, is_internal) != nullptr) return {.is_repeated = true};
    (is_internal ? internal_requests_ : requests_).add({.hash = own, .content = key.content}, entry);
  }
  return verdict;
}

const TakenKeys::Window::Key* TakenKeys::find_request(const Hash& hash, bool is_internal) const {
  const Window::Key* const found = is_internal ? internal_requests_.find(hash) : nullptr;
  // Earlier releases store internal keys among those of the clients.
  return found != nullptr ? found : requests_.find(hash);
}

void TakenKeys::forget_old() {
  requests_.forget_old();
  internal_requests_.forget_old();
  events_.forget_old();
}

std::string TakenKeys::save(std::uint64_t entry) const {
  // An earlier release loads both kinds into one window. Internal keys come first, so that it evicts them first.
  std::string requests = internal_requests_.save(entry);
  const std::uint64_t internal_bytes = requests.size();
  requests += requests_.save(entry);
  const std::string events = events_.save(entry);
  if (requests.empty() && events.empty()) return {};
  state::SnapshotWriter to;
  to.put(requests);
  to.put(events);
  if (internal_bytes > 0) to.put(internal_bytes);
  return to.take();
}

Result<void> TakenKeys::load(std::string_view bytes) {
  state::SnapshotReader from(bytes);
  std::string requests, events;
  std::uint64_t internal_bytes = 0;
  VARPULIS_CHECK(from.get(requests));
  VARPULIS_CHECK(from.get(events));
  if (!from.at_end()) VARPULIS_CHECK(from.get(internal_bytes));
  const std::string_view internal = std::string_view(requests).substr(0, internal_bytes);
  internal_requests_.load(internal);
  requests_.load(std::string_view(requests).substr(internal.size()));
  events_.load(events);
  return {};
}

std::uint64_t TakenKeys::bytes() const {
  constexpr std::uint64_t bytes_of_key = 96;  // in the queue and in the table
  return bytes_of_key * (requests_.size() + internal_requests_.size() + events_.size());
}

const TakenKeys::Window::Key* TakenKeys::Window::find(const Hash& hash) const {
  const auto found = numbers_.find(hash);
  if (found == numbers_.end()) return nullptr;
  const std::size_t at = found->second - first_;
  return keys_.size() - at <= remembered_ ? &keys_[at].key : nullptr;
}

void TakenKeys::Window::add(const Key& key, std::uint64_t entry) {
  numbers_[key.hash] = first_ + keys_.size();
  keys_.push_back({.key = key, .entry = entry});
}

void TakenKeys::Window::forget_old() {
  for (; keys_.size() > remembered_; keys_.pop_front(), ++first_) {
    const auto found = numbers_.find(keys_.front().key.hash);
    if (found->second == first_) numbers_.erase(found);
  }
}

std::string TakenKeys::Window::save(std::uint64_t entry) const {
  std::size_t end = keys_.size();
  while (end > 0 && keys_[end - 1].entry != 0 && keys_[end - 1].entry >= entry) --end;
  std::string bytes;
  for (std::size_t at = end - std::min(end, remembered_); at < end; ++at) append_plain(bytes, keys_[at].key);
  return bytes;
}

void TakenKeys::Window::load(std::string_view bytes) {
  for (Key key; take_plain(bytes, key);) add(key, 0);
}

}  // namespace varpulis::live
