#pragma once
// What programs give out, on its way to listeners.
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "base/mutex.h"

namespace varpulis::hosting {

/// What came out of a program together.
struct Results {
  enum class Kind : std::uint8_t {
    events,   // JSON Lines: {"event_type": ..., "timestamp": ..., "data": {...}}
    alert,    // the same form, with `stream` and `message`
    note,     // a sentence for the operator
    skipped,  // no text: so many results of another machine have not come through
  };
  Kind kind = Kind::events;
  std::string text;
  std::size_t count = 1;
  std::string program = {};  // its id
};
using ResultsPtr = std::shared_ptr<const Results>;

/// Hands them to all listeners, and keeps the last ones. Any thread.
class ResultFeed {
 public:
  static constexpr std::size_t lines_kept_max = 50;        // of each kind
  static constexpr std::size_t line_bytes_max = 16 << 10;  // longer ones are not kept

  /// Called on the thread of the program; must not block.
  using Listener = std::function<void(const ResultsPtr& results)>;
  /// As long as it lives, the listener is called.
  class Subscription {
   public:
    Subscription() = default;
    Subscription(Subscription&& other) noexcept : feed_(std::exchange(other.feed_, nullptr)), number_(other.number_) {}
    Subscription& operator=(Subscription&& other) noexcept {
      std::swap(feed_, other.feed_);
      std::swap(number_, other.number_);
      return *this;
    }
    ~Subscription() {
      if (feed_ != nullptr) feed_->leave(number_);
    }

   private:
    friend class ResultFeed;
    Subscription(ResultFeed& feed, std::uint64_t number) : feed_(&feed), number_(number) {}
    ResultFeed* feed_ = nullptr;
    std::uint64_t number_ = 0;
  };
  /// The feed outlives the subscription.
  [[nodiscard]] Subscription listen(Listener listener);
  void give(const ResultsPtr& results);
  [[nodiscard]] bool has_listeners() const;
  /// The last lines of a kind, the oldest first.
  [[nodiscard]] std::deque<std::string> last(Results::Kind kind) const;

 private:
  void leave(std::uint64_t number);

  mutable Mutex mutex_;
  std::map<std::uint64_t, Listener> listeners_ VARPULIS_GUARDED_BY(mutex_);
  std::uint64_t last_number_ VARPULIS_GUARDED_BY(mutex_) = 0;
  std::map<Results::Kind, std::deque<std::string>> kept_ VARPULIS_GUARDED_BY(mutex_);
};

/// The same listener for the results of one program; an empty id: of all.
[[nodiscard]] ResultFeed::Listener only_of(std::string id, ResultFeed::Listener listener);

}  // namespace varpulis::hosting
