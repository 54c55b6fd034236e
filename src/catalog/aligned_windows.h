#pragma once
// What `.window(..., align: true)` says, for the operators that keep such windows: those of events and those of trends.
#include <cstdint>
#include <string>

namespace varpulis {
class TimeZone;
}

namespace varpulis::catalog {

/// Windows begin at the origin plus each multiple of the slide, in local time.
struct WindowGrid {
  const TimeZone* zone = nullptr;    // null: UTC
  std::int64_t size = 1, slide = 1;  // ns, at most 2^62; calendar months if `in_months`
  bool in_months = false;
  std::int64_t origin_months = 0;  // after January 1970; only if `in_months`
  std::int64_t origin_ns = 0;      // after midnight on the first of that month

  /// Plain multiples of the slide since the Unix epoch.
  [[nodiscard]] bool is_from_epoch() const { return zone == nullptr && !in_months && origin_ns == 0; }
};

/// `empty: true`: results for windows without events.
struct EmptyWindows {
  static constexpr std::uint32_t retained_default = 100;
  static constexpr std::uint32_t retained_max = 1'000'000;
  std::uint32_t retained = 0;    // consecutive empty windows after which a key expires; 0: there are no such results
  bool warns_of_expiry = false;  // the program did not choose `retained`
};

struct AlignedWindows {
  WindowGrid grid;
  EmptyWindows empty;
  std::string text;  // the arguments, for plans: "1mo, align: true"
};

}  // namespace varpulis::catalog
