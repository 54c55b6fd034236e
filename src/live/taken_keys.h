#pragma once
// The keys of requests and the ids of events that a program has taken.
//
// A request that comes again is journalled like any other, with its keys in the place of its entry, and is found out when
// the entry is read. So a recovery, a replay and another machine find out the same, and a key is durable exactly when its
// events are.
#include <cstdint>
#include <deque>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "base/result.h"
#include "live/request_keys.h"

namespace varpulis::live {

/// Writes the keys of one request, whose events may be divided among several entries.
class KeyWriter {
 public:
  /// Both outlive the writer.
  KeyWriter(const RequestKeys& keys, std::span<const std::string_view> events);
  /// For the entry with the next `count` events. Empty: they have no keys.
  [[nodiscard]] std::string next(std::size_t count);

 private:
  const RequestKeys& keys_;
  std::span<const std::string_view> events_;
  std::uint64_t content_ = 0;  // hash of all events
  std::uint64_t entries_ = 0;
  std::size_t event_ = 0, id_ = 0;  // the next ones
};

class TakenKeys {
 public:
  explicit TakenKeys(std::size_t remembered = RequestKeys::remembered)
      : requests_(remembered), internal_requests_(remembered), events_(remembered) {}

  /// Which events of an entry do not count.
  struct Verdict {
    bool is_repeated = false;                  // none does
    bool is_conflict = false;                  // likewise: a request with other events has had this key
    std::vector<std::uint64_t> repeated = {};  // else these, ascending
  };
  /// Remembers what KeyWriter gave for an entry. `entry`: its number in the journal; 0: there is none.
  [[nodiscard]] Verdict take(std::string_view keys, std::uint64_t entry);
  /// All entries so far are read, so that no checkpoint can begin before the next one.
  void forget_old();

  /// For a checkpoint from which this entry is read again. Empty: there are none.
  [[nodiscard]] std::string save(std::uint64_t entry) const;
  [[nodiscard]] Result<void> load(std::string_view bytes);
  /// Of memory, about.
  [[nodiscard]] std::uint64_t bytes() const;

  struct Hash {
    std::uint64_t low = 0, high = 0;
    friend bool operator==(const Hash&, const Hash&) = default;
  };

 private:
  /// The newest keys of one kind.
  class Window {
   public:
    struct Key {
      Hash hash;
      std::uint64_t content = 0;
    };
    explicit Window(std::size_t remembered) : remembered_(remembered) {}
    [[nodiscard]] const Key* find(const Hash& hash) const;
    void add(const Key& key, std::uint64_t entry);
    void forget_old();
    [[nodiscard]] std::string save(std::uint64_t entry) const;
    void load(std::string_view bytes);
    [[nodiscard]] std::size_t size() const { return keys_.size(); }

   private:
    struct Taken {
      Key key;
      std::uint64_t entry = 0;
    };
    struct ByLow {
      std::size_t operator()(const Hash& hash) const { return hash.low; }
    };
    std::size_t remembered_;
    std::deque<Taken> keys_;   // more than are remembered, until forget_old()
    std::uint64_t first_ = 0;  // number of the oldest of them
    std::unordered_map<Hash, std::uint64_t, ByLow> numbers_;
  };

  [[nodiscard]] const Window::Key* find_request(const Hash& hash, bool is_internal) const;

  Window requests_, internal_requests_, events_;
};

}  // namespace varpulis::live
