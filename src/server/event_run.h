#pragma once
// A run: consecutive events of a batch that have one type and differ only in their scalar values, at any depth.
#include <array>
#include <cstdint>
#include <vector>

#include "server/event_layout.h"

namespace varpulis::server {

/// Validates events against a sample. Replacing the scalars of valid JSON by valid scalars gives valid JSON, so all
/// other bytes are only compared. The body must be valid UTF-8, in a text as JsonCursor needs it.
class EventRun {
 public:
  /// Calls add(parts) for each event that continues the run of `parts`, a valid event, and returns the end of the last
  /// one. `previous_end` is the end of the list element before `parts`.
  template <typename Add>
  [[nodiscard]] const char* read(const char* previous_end, EventParts& parts, Add add) {
    if (pause_ > 0) {
      --pause_;
    } else {
      std::size_t length = 0;
      if (expect(previous_end, parts)) {
        for (; next(parts); ++length) add(parts);
      }
      note_end(length);
    }
    return parts.whole.data() + parts.whole.size();
  }

 private:
  enum class Kind : std::uint8_t { none, text, number, word };
  /// Constant bytes, and the value after them. Quotes count as constant.
  struct Step {
    std::array<char, 32> bytes{}, ignored{};  // `ignored` is 0xff beyond `size`
    const char* found = nullptr;              // in the latest event
    std::uint32_t size = 0;
    Kind kind = Kind::none;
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
  [[nodiscard]] Place place_of(const char* at) const;
  /// Advances `parts` to the following event, or returns false and leaves them unchanged.
  [[nodiscard]] bool next(EventParts& parts);
  void note_end(std::size_t length);

  std::vector<Step> steps_;
  std::vector<Part> parts_;
  std::ptrdiff_t gap_ = 0;                  // bytes between two events
  std::size_t pause_ = 8, last_pause_ = 0;  // events after which no run is tried; the first one has no predecessor
};

}  // namespace varpulis::server
