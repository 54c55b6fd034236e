#include "server/alert_values/key_events.h"

#include <algorithm>
#include <numeric>

#include "codec/json_value.h"
#include "letters/letters.h"

namespace varpulis::server::alert_values {
namespace {

constexpr std::size_t recording_page_bytes = std::size_t{8} << 20U;

std::vector<FlatEvent> selected_events(std::string_view lines, std::span<const Selection> selections) {
  std::vector<FlatEvent> selected;
  for (const std::string_view line : letters::lines_of(lines)) {
    const data::Value json = codec::json_object_outline(line);
    if (json.kind() != data::Kind::map) continue;
    FlatEvent event = FlatEvent::of(json.as_map(), "data");
    if (std::ranges::any_of(selections, [&](const Selection& each) { return each.includes(event); }))
      selected.push_back(std::move(event));
  }
  return selected;
}

/// Reads away from the alert, in one direction.
struct RecordingWalk {
  static constexpr std::size_t requests_max = 32;

  const KeyEvents::Reader& read;
  std::span<const Selection> selections;
  bool is_backward = false;
  std::int64_t edge = 0;    // of the alert's period
  std::uint64_t reach = 0;  // ns beyond it
  std::size_t events_max = 0;

  std::vector<FlatEvent> events = {};  // the nearest first
  std::size_t outside = 0;             // of them, beyond the edge
  bool is_done = false, is_truncated = false;

  Result<void> run(std::int64_t from, std::int64_t until) {
    std::vector<live::Stretch> pending{{from, until, UINT64_MAX, recording_page_bytes}};
    for (std::size_t requests = 0; !pending.empty() && !is_done && requests < requests_max; ++requests) {
      const live::Stretch part = pending.back();
      pending.pop_back();
      VARPULIS_TRY(const live::RecentEvents page, read(part));
      if (page.is_cut && page.count > 0 && part.from < part.until) {
        split(part, page, pending);
      } else {
        is_truncated = is_truncated || page.is_cut;
        add_page(page.lines);
      }
    }
    is_truncated = is_truncated || (!is_done && !pending.empty());
    return {};
  }

 private:
  /// The page has the latest events of the part.
  void split(const live::Stretch& part, const live::RecentEvents& page, std::vector<live::Stretch>& pending) const {
    const std::int64_t middle = std::midpoint(is_backward ? page.first : part.from, page.last);
    const bool is_instant = middle == page.last && middle > part.from;
    live::Stretch earlier = part, later = part;
    earlier.until = std::clamp(is_instant ? middle - 1 : middle, part.from, part.until - 1);
    later.from = earlier.until + 1;
    pending.push_back(is_backward ? earlier : later);
    pending.push_back(is_backward ? later : earlier);
  }

  void add_page(std::string_view lines) {
    std::vector<FlatEvent> selected = selected_events(lines, selections);
    std::ranges::stable_sort(selected, {}, &FlatEvent::time);
    if (is_backward) std::ranges::reverse(selected);
    for (FlatEvent& event : selected) {
      if (!is_done) add(std::move(event));
    }
  }

  void add(FlatEvent event) {
    const auto [low, high] = is_backward ? std::pair(event.time, edge) : std::pair(edge, event.time);
    const bool is_outside = low < high;
    const bool is_far = is_outside && static_cast<std::uint64_t>(high) - static_cast<std::uint64_t>(low) > reach;
    is_done = events.size() == events_max || (is_far && outside >= KeyEvents::context);
    is_truncated = is_truncated || (is_done && !is_far);
    if (is_done) return;
    outside += is_outside ? 1 : 0;
    events.push_back(std::move(event));
  }
};

}  // namespace

Result<KeyEvents> KeyEvents::read(const Reader& read, std::span<const Selection> selections, std::int64_t begin,
                                  std::int64_t end) {
  const std::uint64_t length = static_cast<std::uint64_t>(end) - static_cast<std::uint64_t>(begin);
  RecordingWalk before{read, selections, true, begin, length, events_max};
  RecordingWalk after{read, selections, false, end, length, events_max / 5};
  VARPULIS_CHECK(before.run(INT64_MIN, end));
  if (end < INT64_MAX) VARPULIS_CHECK(after.run(end + 1, INT64_MAX));
  KeyEvents all{.events = std::move(before.events), .is_truncated = before.is_truncated || after.is_truncated};
  std::ranges::reverse(all.events);
  std::ranges::move(after.events, std::back_inserter(all.events));
  return all;
}

void complete_event(const KeyEvents::Reader& read, FlatEvent& event) {
  const Result<live::RecentEvents> page = read({event.time, event.time, UINT64_MAX, recording_page_bytes});
  if (!page || page->is_cut) return;
  const Selection same{.type = event.type, .values = event.fields};
  std::vector<FlatEvent> found = selected_events(page->lines, std::span(&same, 1));
  if (found.size() == 1) event.fields = std::move(found.front().fields);
}

}  // namespace varpulis::server::alert_values
