#pragma once
// How often each client may ask.
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <list>
#include <string>
#include <string_view>
#include <unordered_map>

namespace varpulis::net {

/// A bucket of tokens for each key, from which a request takes one. One thread at a time. Each call takes the same short time.
class RateLimit {
 public:
  using Time = std::chrono::steady_clock::time_point;
  struct Options {
    double per_second = 10;  // that come back; more than 0
    double burst = 20;       // that a bucket holds; 1 or more
    std::size_t keys_max = 10'000;
  };
  explicit RateLimit(Options options) : options_(options) {}

  /// Zero: the request may pass. Else it has to wait for this long, and at least a second. `now` does not go back.
  [[nodiscard]] std::chrono::seconds take(std::string_view key, Time now);
  /// How many keys had to make room for others while their buckets were not full: they may ask more than they should.
  [[nodiscard]] std::uint64_t forgotten() const { return forgotten_; }

 private:
  struct Bucket {
    std::string key;
    double tokens = 0;
    Time seen;
  };
  [[nodiscard]] double tokens(const Bucket& bucket, Time now) const;
  std::list<Bucket>::iterator find(std::string_view key, Time now);

  Options options_;
  std::list<Bucket> buckets_;  // the one that was used last comes first
  std::unordered_map<std::string_view, std::list<Bucket>::iterator> places_;  // by the keys in buckets_
  std::uint64_t forgotten_ = 0;
};

/// The key for the address of a client. A client that has one address of IPv6 has a network of them, which counts as
/// one.
[[nodiscard]] std::string rate_key(std::string_view address);

}  // namespace varpulis::net
