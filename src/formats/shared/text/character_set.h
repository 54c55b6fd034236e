#pragma once
#include <string>

#include "codec/decoder.h"
#include "formats/shared/text/record_copier.h"

namespace varpulis::codec {

/// The characters of one input beyond ASCII. The first record that has some settles what they are: if it is UTF-8, the input is, and a record
/// that is not is bad; else such records are Windows-1252, as spreadsheets and older programs save texts, and the input says so.
class CharacterSet {
 public:
  /// `options` and `faults` outlive it.
  CharacterSet(const DecodeOptions& options, Faults& faults)
      : options_(options), faults_(faults), is_utf8_(options.is_utf8) {}

  /// The input began with the mark of UTF-8.
  void set_utf8() { is_utf8_ = true; }
  /// Whether `text` is well-formed UTF-8, or was made so: then it lies in a chunk of its own, which owner() keeps. `line` is for the message.
  [[nodiscard]] bool to_utf8(std::string_view& text, std::uint64_t line);
  /// Whether it is settled that they are UTF-8.
  [[nodiscard]] bool is_utf8() const { return is_utf8_; }
  /// Whether any record was converted.
  [[nodiscard]] bool converts() const { return converts_; }
  [[nodiscard]] const std::shared_ptr<const void>& owner() const { return copier_.owner(); }
  /// For SplittableDecoder.
  [[nodiscard]] std::string context() const { return {is_utf8_ ? 'u' : '-', converts_ ? 'c' : '-'}; }
  void copy_context(const CharacterSet& other) {
    is_utf8_ = other.is_utf8_;
    converts_ = other.converts_;
  }

 private:
  /// Makes converted_ of a text that is not UTF-8. False: it is no Windows-1252 either.
  bool convert(std::string_view text);

  const DecodeOptions& options_;
  Faults& faults_;
  bool is_utf8_;
  bool converts_ = false;
  std::string converted_;
  RecordCopier copier_;
};

/// Appends a text in Windows-1252 as UTF-8. False: it has bytes that this character set does not use.
[[nodiscard]] bool append_windows_1252(std::string& out, std::string_view text);

}  // namespace varpulis::codec
