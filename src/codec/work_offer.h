#pragma once
#include <functional>

namespace varpulis::codec {

/// Where a thread offers part of its work to another one, which does it only if it would otherwise wait. One thread
/// makes the offers, one at a time.
class WorkOffer {
 public:
  virtual ~WorkOffer() = default;
  /// `work` lives until withdraw() has returned.
  virtual void offer(const std::function<void()>& work) = 0;
  /// Ends the offer, and waits for the work if it was begun. False: it was not.
  [[nodiscard]] virtual bool withdraw() = 0;
};

/// A reader that can leave part of its decoding to another thread.
class SharingReader {
 public:
  virtual ~SharingReader() = default;
  /// To be called before the first read(). `offers` outlives the reader.
  virtual void share_decoding(WorkOffer& offers) = 0;
};

}  // namespace varpulis::codec
