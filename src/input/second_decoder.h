#pragma once
// The lines behind those that a reader is at, decoded by another thread.
#include <atomic>
#include <optional>

#include "codec/work_offer.h"
#include "formats/json/text_decoder.h"

namespace varpulis::codec {

/// Most lines of an input mean the same wherever they stand. So half of the text at hand is offered to another thread,
/// which decodes it as if the input began there, for as long as the reader is at the first half. If some line did depend
/// on others, or there is anything to say about it, the reader decodes those lines once more.
class SecondDecoder {
 public:
  /// `options`, `projection`, `first` and `offers` outlive it; `faults` are those of `first`.
  SecondDecoder(const DecodeOptions& options, const data::Projection& projection, TextDecoder& first, Faults& faults,
                WorkOffer& offers);
  SecondDecoder(const SecondDecoder&) = delete;
  SecondDecoder& operator=(const SecondDecoder&) = delete;

  /// Whether a chunk of so many bytes is too small to be worth halving, while a larger one would be.
  [[nodiscard]] bool wants_more_than(std::size_t bytes) const;
  /// Offers the second half of the chunk, if that pays, and returns where it begins: the first decoder is to read no more than what is before.
  /// 0: it does not pay. No half has more than about `positions_max` events.
  [[nodiscard]] std::size_t begin(const Chunk& chunk, std::size_t positions_max);
  /// Stops it. The reader has used so many bytes of the chunk, with `events`.
  void end(std::size_t used, std::size_t events);
  /// Whether events wait here that come next.
  [[nodiscard]] bool has_events() const { return is_waiting_; }
  /// Puts them into `builder`, which is empty, as if the first decoder had read them; returns the bytes that they take.
  [[nodiscard]] std::size_t take(data::EpochBuilder& builder);

 private:
  void run();
  [[nodiscard]] bool may_begin() const;
  [[nodiscard]] bool is_as_if_first();
  void forget();

  const DecodeOptions& options_;
  TextDecoder& first_;
  Faults& faults_of_first_;
  WorkOffer& offers_;
  const std::function<void()> work_ = [this] { run(); };

  // The other thread's while the offer stands.
  std::optional<Faults> faults_;
  std::optional<TextDecoder> decoder_;
  data::EpochBuilder builder_;
  Chunk chunk_;
  std::size_t positions_max_ = 0, used_ = 0;

  InputTimes times_;                  // when it began
  std::size_t begins_at_ = 0;         // in the reader's chunk
  double bytes_of_event_ = 0;         // in the last chunk; 0: there was none
  int failures_ = 0;                  // one after the other
  bool is_waiting_ = false;
  std::atomic<bool> is_stopped_ = false;  // the reader is through with its half
};

}  // namespace varpulis::codec
