#pragma once
// Problems with the events of one source, and their descriptions for logs and health issues.
#include <cstdint>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

namespace varpulis::live {

struct SourceQuality {
  /// Events that missed a deadline, since the last full minute without any.
  struct Disorder {
    std::uint64_t events = 0;
    std::uint64_t delay_ns = 0;             // the longest, behind the engine clock
    std::vector<std::string> streams = {};  // the first few that were affected
    bool follows_idle_time = false;         // they were in order, but idle time had passed them

    static auto wire_members(auto& of) { return std::tie(of.events, of.delay_ns, of.streams, of.follows_idle_time); }
  };
  /// Outliers, since the last ten minutes without any.
  struct FastClock {
    std::uint64_t events = 0;
    // Of the one that was furthest ahead:
    std::uint64_t ahead_ns = 0;
    std::string event_type = {}, key = {};  // `device: "d7"`; empty: the program has no key for it
    std::string origin = {};                // as Intake::origin_at()

    static auto wire_members(auto& of) { return std::tie(of.events, of.ahead_ns, of.event_type, of.key, of.origin); }
  };

  std::string connector;           // empty: the API
  std::uint64_t out_of_order = 0;  // events that missed a deadline, since the pipeline started
  Disorder recent = {};
  bool is_read = false;                        // this version of the program has read one of its events
  std::uint64_t unread = 0;                    // its events, while none is read; 0 during a grace period
  std::vector<std::string> unread_types = {};  // the first few
  std::uint64_t outliers = 0;                  // since the pipeline started
  FastClock fast_clock = {};

  static auto wire_members(auto& of) {
    return std::tie(of.connector, of.out_of_order, of.recent, of.is_read, of.unread, of.unread_types, of.outliers,
                    of.fast_clock);
  }
};

/// Adds a name to one of the lists above, unless it is there or the list is full.
void add_listed_name(std::vector<std::string>& names, std::string_view name);
void add_task_quality(SourceQuality& total, const SourceQuality& task);

/// A round duration literal that covers the delay.
[[nodiscard]] std::string suggested_watermark(std::uint64_t delay_ns);
[[nodiscard]] std::string disorder_message(const SourceQuality& source);
[[nodiscard]] std::string fast_clock_message(const SourceQuality& source);
[[nodiscard]] std::string unread_message(const SourceQuality& source);

}  // namespace varpulis::live
