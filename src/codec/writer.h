#pragma once
#include <cstdint>
#include <memory>
#include <string>

#include "data/batch.h"

namespace varpulis::codec {

/// Turns output rows into text. The marks of a row (data::Keys::flags) become `_inferred: true`, `_truncated: true` and
/// `_rounded: true` beside its type and time.
class OutputWriter {
 public:
  virtual ~OutputWriter() = default;
  /// Appends rows [begin, begin + count) of `rows` (counted in its selection) to `out`.
  virtual void write(const data::Rows& rows, std::size_t begin, std::size_t count, std::string& out) = 0;
  /// Appends what write() has held back. Call it at the end, and whenever a live input pauses.
  virtual void flush(std::string& out) { static_cast<void>(out); }
  /// NaN and infinities written as null so far.
  [[nodiscard]] virtual std::uint64_t non_finite() const { return 0; }
};

}  // namespace varpulis::codec
