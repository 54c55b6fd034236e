#pragma once
#include "codec/splittable_decoder.h"
#include "input/parallel/held_bad_records.h"

namespace varpulis::codec {

/// SplittableDecoder::context() together with what the input has shown of its times, except for the latest one.
[[nodiscard]] std::optional<std::string> context_of(const SplittableDecoder& decoder, const Faults& faults);

/// A copy of a decoder that works ahead on another thread. Its work counts only if it began in the state that the
/// original has at that point, and learned nothing new about the input.
class DecoderFork {
 public:
  /// `context` is context_of() the other two.
  DecoderFork(const SplittableDecoder& original, const Faults& faults, std::string context);
  DecoderFork(const DecoderFork&) = delete;
  DecoderFork& operator=(const DecoderFork&) = delete;

  [[nodiscard]] SplittableDecoder& decoder() { return *decoder_; }
  [[nodiscard]] const Faults& faults() const { return faults_; }
  [[nodiscard]] const std::string& context() const { return context_; }
  /// What was read before does not count. False: that has changed the context.
  [[nodiscard]] bool begin();
  void end();
  /// The lines between begin() and end().
  [[nodiscard]] std::uint64_t lines() const { return decoder_->lines() - first_line_; }
  /// Adds the counters and bad records to those of the original. False: the original has to repeat the work.
  [[nodiscard]] bool commit(const SplittableDecoder& original, Faults& faults);

 private:
  std::string context_;
  bool is_strict_;
  Faults faults_{Faults::Options()};
  HeldBadRecords bad_records_{faults_.counts};
  std::unique_ptr<SplittableDecoder> decoder_;
  std::uint64_t first_line_ = 0;
  EventTime time_before_;  // of the record before begin()
  bool is_usable_ = false;
};

}  // namespace varpulis::codec
