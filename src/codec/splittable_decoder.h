#pragma once
#include "codec/decoder.h"

namespace varpulis::codec {

/// A decoder whose copies can decode other blocks of the same input. Its records end with line feeds.
class SplittableDecoder : public Decoder {
 public:
  /// False: the options or the format rule that out for the whole input.
  [[nodiscard]] virtual bool is_splittable() const { return true; }
  /// All that the records so far contribute to the meaning of later ones, apart from Faults, in any form that can be
  /// compared. None: the decoder cannot be forked now.
  [[nodiscard]] virtual std::optional<std::string> context() const = 0;
  /// A decoder with the same context() that reports to `faults`.
  [[nodiscard]] virtual std::unique_ptr<SplittableDecoder> fork(Faults& faults) const = 0;
  /// Forgets shortcuts learned from earlier records, if they affect which unread names a builder sees.
  virtual void begin_block() {}
  /// The lines consumed so far.
  [[nodiscard]] virtual std::uint64_t lines() const = 0;
  /// The next record follows so many lines and bytes.
  virtual void move_to(std::uint64_t lines, std::uint64_t bytes) = 0;
};

}  // namespace varpulis::codec
