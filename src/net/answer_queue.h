#pragma once
// The answers to pipelined requests leave in the order of the requests, in whatever order they are made.
#include <algorithm>
#include <cstdint>
#include <deque>
#include <string>

#include "net/outgoing.h"

namespace varpulis::net {

class AnswerQueue {
 public:
  /// `out` outlives the queue.
  explicit AnswerQueue(Outgoing& out) : out_(out) {}

  /// Keeps the place of the answer to this request; what is added from now on waits for it.
  void keep_place(std::uint64_t request) { places_.push_back({.request = request, .bytes = {}}); }
  /// Behind all places.
  void add(std::string bytes) {
    if (places_.empty()) out_.add(std::move(bytes));
    else places_.push_back({.request = 0, .bytes = std::move(bytes)});
  }
  /// Of a request whose place was kept.
  void fill_place(std::uint64_t request, std::string bytes) {
    *std::ranges::find(places_, request, &Place::request) = {.request = 0, .bytes = std::move(bytes)};
    for (; !places_.empty() && places_.front().request == 0; places_.pop_front())
      out_.add(std::move(places_.front().bytes));
  }
  /// Of the answers that have not left.
  [[nodiscard]] std::size_t size() const { return places_.size(); }
  [[nodiscard]] bool empty() const { return places_.empty(); }
  /// Calls use(number) for each request that lacks its answer.
  template <typename Use>
  void for_each_open(Use use) const {
    for (const Place& place : places_) {
      if (place.request != 0) use(place.request);
    }
  }

 private:
  struct Place {
    std::uint64_t request = 0;  // 0: `bytes` are there
    std::string bytes;
  };

  Outgoing& out_;
  std::deque<Place> places_;
};

}  // namespace varpulis::net
