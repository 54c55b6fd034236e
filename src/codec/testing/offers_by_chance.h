#pragma once
#include "codec/testing/chance.h"
#include "codec/work_offer.h"

namespace varpulis::codec::testing {

/// Stands for another thread: does work before the one that offers it has begun, or when that is through, or never.
class OffersByChance final : public WorkOffer {
 public:
  explicit OffersByChance(std::uint64_t seed) : chance_(seed) {}
  void offer(const std::function<void()>& work) override {
    work_ = &work;
    is_done_ = false;
    if (chance_.one_in(2)) take();
  }
  bool withdraw() override {
    if (!is_done_ && chance_.one_in(2)) take();
    return is_done_;
  }
  [[nodiscard]] std::size_t taken() const { return taken_; }

 private:
  void take() {
    (*work_)();
    is_done_ = true;
    ++taken_;
  }

  Chance chance_;
  const std::function<void()>* work_ = nullptr;
  bool is_done_ = false;
  std::size_t taken_ = 0;
};

}  // namespace varpulis::codec::testing
