// Divides the events of a request into journal entries.
#include "formats/json/scanned_lines.h"
#include "live/fetch/fetcher.h"
#include "live/history_part.h"
#include "live/peer_marks.h"
#include "live/request_batch.h"
#include "live/taken_keys.h"

namespace varpulis::live {
namespace {

constexpr std::size_t request_entry_bytes_max = 256U << 10U;

/// How many elements of a request go into its next journal entry. Marks do not count, because they differ in a retry.
std::size_t request_piece_size(std::span<const std::string_view> elements) {
  std::size_t count = 0;
  for (std::size_t bytes = 0, events = 0; count < elements.size(); ++count) {
    if (is_request_mark(elements[count])) continue;
    bytes += elements[count].size();
    if (events++ > 0 && bytes > request_entry_bytes_max) break;
  }
  return count;
}

}  // namespace

std::uint64_t Fetcher::add_request(std::span<const std::string_view> events, const RequestKeys& keys) {
  KeyWriter writer(keys, events);
  const std::optional<HistoryPart> history = HistoryPart::of(keys.request);
  // In pieces, since all programs share the journal: a large one would hold up what others wait for.
  // Stored idempotency keys number the pieces, so their boundaries must not change between releases.
  std::uint64_t last = 0;
  codec::ScanCursor cursor{.scanned = keys.scanned};
  do {
    const std::size_t count = request_piece_size(events);
    const std::span<const std::string_view> piece = events.first(count);
    events = events.subspan(count);
    catalog::SourcePlace place;
    if (std::optional<HistoryPart> part = history) {
      part->end -= events.size();
      place.part = part->key();
    } else {
      place.text = writer.next(piece.size());
    }
    MessageBatch batch = request_batch(place, piece);
    if (keys.scanned) batch.scanned = std::make_shared<codec::ScanCursor>(cursor);
    cursor.line += count;
    batch.following = events.size();
    const MutexLock lock(mutex_);
    last = queue(inputs_.back(), std::move(batch), count);
  } while (!events.empty());
  changed_.notify_one();
  return last;
}

}  // namespace varpulis::live
