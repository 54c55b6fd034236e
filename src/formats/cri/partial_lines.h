#pragma once
#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "codec/bad_record.h"
#include "formats/cri/cri_line.h"

namespace varpulis::codec {

/// Joins the partial lines of a container log, for each stream separately. The joined line has the prefix, and so the time, of its last part.
class PartialLines {
 public:
  /// `faults` outlives this object. A joined line above `bytes_max` is a bad record.
  PartialLines(std::size_t bytes_max, Faults& faults) : bytes_max_(bytes_max), faults_(faults) {}

  /// The complete line: `line` itself, or a joined one that is valid until the next call. None: `line` is partial, or the result is bad.
  [[nodiscard]] std::optional<std::string_view> add(std::string_view line, std::uint64_t number, std::uint64_t offset);
  /// Undoes the add() that has just returned a line.
  void put_back() { completed_ = nullptr; }
  /// At the end of the input: reports lines that were never completed. They are not events, so that a run which resumes after the file has
  /// grown counts the same records.
  void finish();

 private:
  struct Parts {
    std::string first_prefix;  // empty: the stream has no partial line
    std::string text;
    std::uint64_t number = 0, offset = 0;  // of the first part
    bool is_too_long = false;
  };
  void report(const Parts& parts, std::string_view cause);

  std::size_t bytes_max_;
  Faults& faults_;
  std::array<Parts, CriLine::streams> streams_;
  Parts* completed_ = nullptr;  // to be cleared by the next call
  std::string joined_;
};

}  // namespace varpulis::codec
