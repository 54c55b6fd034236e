#pragma once
// A thread that decodes the lines behind those that its reader is at.
#include <atomic>
#include <condition_variable>
#include <optional>
#include <thread>

#include "base/mutex.h"
#include "codec/text_decoder.h"

namespace varpulis::codec {

/// Most lines of an input mean the same wherever they stand. So half of the text at hand is decoded here, as if it had begun there, while the reader is at
/// the other half. If some line did depend on others, or there is anything to say about it, the reader decodes that half once more.
class SecondDecoder {
 public:
  /// `options`, `projection` and `first` outlive it; `faults` are those of `first`.
  SecondDecoder(const DecodeOptions& options, const data::Projection& projection, TextDecoder& first, Faults& faults);
  ~SecondDecoder();
  SecondDecoder(const SecondDecoder&) = delete;
  SecondDecoder& operator=(const SecondDecoder&) = delete;

  /// Begins with the second half of the chunk, if that pays, and returns where it begins: the first decoder is to read no more than what is before.
  /// 0: it does not pay. No half has more than about `positions_max` events.
  [[nodiscard]] std::size_t begin(const Chunk& chunk, std::size_t positions_max);
  /// Waits for it. The reader has used so many bytes of the chunk, with `events`.
  void end(std::size_t used, std::size_t events);
  /// Whether events wait here that come next.
  [[nodiscard]] bool has_events() const { return is_waiting_; }
  /// Puts them into `builder`, which is empty, as if the first decoder had read them; returns the bytes that they take.
  [[nodiscard]] std::size_t take(data::EpochBuilder& builder);

 private:
  void run();
  [[nodiscard]] bool is_as_if_first();
  void forget();
  /// Returns when has_work_ is as wanted, or the thread is to stop.
  void wait_until(bool has_work);

  const DecodeOptions& options_;
  TextDecoder& first_;
  Faults& faults_of_first_;

  // The thread's while there is work.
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

  Mutex mutex_;
  std::condition_variable changed_;
  std::atomic<bool> has_work_ = false, is_stopped_ = false;
  std::thread thread_;
};

}  // namespace varpulis::codec
