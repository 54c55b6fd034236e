#pragma once
// Which events were late, from where, and by how much: a counter alone does not let anyone find the cause.
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "base/mutex.h"
#include "catalog/late_observer.h"

namespace varpulis::live {

class LateEvents final : public catalog::LateObserver {
 public:
  /// Of a stream, at first and after each renew(). The others are counted, and the next note says how many they were.
  static constexpr std::size_t told_max = 3;

  void late(std::string_view stream, const data::Rows& rows, std::size_t i, EventTime watermark) override;
  [[nodiscard]] bool watches_deadlines() const override { return watches_deadlines_; }
  /// Call before the engine runs.
  void watch_deadlines() { watches_deadlines_ = true; }
  /// The calls of missed_deadline() for a stream since the last call.
  [[nodiscard]] std::uint64_t take_missed_deadlines(std::string_view stream);

  /// Says where the event at a position of the input came from; empty: that is not known.
  using Origin = std::function<std::string(std::uint64_t position)>;
  /// A sentence for each late event since the last call, in the order of the input.
  [[nodiscard]] std::vector<std::string> take_notes(const Origin& origin);
  void renew();

 private:
  struct Event {
    std::uint64_t position = 0;
    std::string text;
  };
  struct Stream {
    std::vector<Event> waiting;  // by position
    std::size_t told = 0;
    std::uint64_t missed_deadlines = 0;
    std::uint64_t untold = 0, untold_before = 0;  // since the last renew(), and before it
  };

  bool watches_deadlines_ = false;
  Mutex mutex_;
  std::map<std::string, Stream, std::less<>> streams_ VARPULIS_GUARDED_BY(mutex_);
};

}  // namespace varpulis::live
