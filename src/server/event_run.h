#pragma once
// A run: consecutive events of a batch that have one type and differ only in their scalar values, at any depth.
#include <array>
#include <cstdint>
#include <vector>

#include "formats/json/scanned_lines.h"
#include "server/event_layout.h"

namespace varpulis::server {

/// Validates events against a sample. Replacing the scalars of valid JSON by valid scalars gives valid JSON, so all
/// other bytes are only compared. The body must be valid UTF-8, in a text as JsonCursor needs it.
/// The sizes of the scalars are kept, so that this is the only scan of these events.
class EventRun {
 public:
  /// Calls add(parts) for each event that continues the run of `parts`, a valid event, and returns the end of the last
  /// one. `previous_end` is the end of the list element before `parts`, and `accepted` counts the events up to `parts`.
  template <typename Add>
  [[nodiscard]] const char* read(const char* previous_end, EventParts& parts, std::size_t accepted, Add add) {
    if (pause_ > 0) {
      --pause_;
    } else {
      std::size_t length = 0;
      if (expect(previous_end, parts)) {
        for (; next(parts); ++length) add(parts);
      }
      note_end(accepted, length);
    }
    return parts.whole.data() + parts.whole.size();
  }
  /// Null: there was no run.
  [[nodiscard]] std::shared_ptr<const codec::ScannedLines> take_scanned();

 private:
  enum class Kind : std::uint8_t { none, text, number, word };
  /// Constant bytes, and the value after them. Quotes count as constant.
  struct Step {
    std::array<char, 32> bytes{}, ignored{};  // `ignored` is 0xff beyond `size`
    const char* found = nullptr;              // in the latest event
    std::uint32_t size = 0;
    Kind kind = Kind::none;
    std::uint32_t slot = 0;  // of the value in the event as the pipeline gets it; width_: it is not there
  };
  struct Place {
    const Step* step = nullptr;  // in steps_
    std::ptrdiff_t offset = 0;
  };
  struct Part {
    std::string_view EventParts::* member = nullptr;
    Place begin, end;
  };

  [[nodiscard]] bool expect(const char* previous_end, const EventParts& sample);
  void add_steps(std::string_view bytes, Kind kind);
  void assign_slots(const EventParts& sample);
  [[nodiscard]] Place place_of(const char* at) const;
  /// Advances `parts` to the following event, or returns false and leaves them unchanged.
  [[nodiscard]] bool next(EventParts& parts);
  void note_end(std::size_t first, std::size_t length);

  std::vector<Step> steps_;
  std::vector<Part> parts_;
  std::uint32_t width_ = 0;  // as in codec::ScannedRun; 0: the values of this run are not kept
  codec::ScannedLines scanned_;
  std::ptrdiff_t gap_ = 0;                  // bytes between two events
  std::size_t pause_ = 8, last_pause_ = 0;  // events after which no run is tried; the first one has no predecessor
};

}  // namespace varpulis::server
