#pragma once
// A run: JSON Lines of one layout, one behind the other, whose values are of the same kinds.
#include <array>
#include <cstdint>
#include <string_view>
#include <vector>

#include "formats/json/json_layout.h"
#include "formats/json/scanned_lines.h"

namespace varpulis::codec {

/// Takes many lines apart at once, member by member: each loop compares with the same bytes and looks for one kind of
/// value, and no line waits for the one before it. Takes plain texts, plain numbers, `true`, `false` and `null`; a line
/// with anything else ends the run.
class JsonRun {
 public:
  enum class Kind : std::uint8_t { none, text, number, word };
  static constexpr std::size_t lines_max = 96;

  /// The values of one member, by line; texts are without their quotes. The run and its text own what this points to.
  struct Values {
    Kind kind;
    const char* text;
    std::size_t before;  // bytes from `from` to the value
    const std::uint32_t* from;
    const std::uint32_t* to;
    const ValueSpan::Shape* shapes;  // of numbers

    [[nodiscard]] std::string_view view(std::size_t line) const {
      return {text + from[line] + before, to[line] - from[line] - before};
    }
    [[nodiscard]] ValueSpan number(std::size_t line) const {
      const std::string_view digits = view(line);
      return {.begin = digits.data(), .size = static_cast<std::uint32_t>(digits.size()), .shape = shapes[line]};
    }
  };

  /// Whether a run is worth trying behind this line: an input whose runs are short soon costs next to nothing.
  [[nodiscard]] bool is_due() {
    if (pause_ == 0) return true;
    --pause_;
    return false;
  }
  /// Expects lines like the one that has these values and ends at `end`. False: it has a value that no run takes.
  [[nodiscard]] bool expect(const JsonLayout& layout, const LineValues& values, const char* end);
  /// Finds the values of up to `wanted` lines at the front of `text`, and returns how many they are. Padding follows
  /// the text, as in a chunk.
  [[nodiscard]] std::size_t take_apart(std::string_view text, std::size_t wanted);
  /// Whether take_scanned() can replace that, for lines that continue the one given to expect().
  [[nodiscard]] bool fits(const ScannedRun& scanned) const;
  /// Computes where the values are from their sizes, without reading the text.
  [[nodiscard]] std::size_t take_scanned(std::string_view text, std::size_t wanted, const ScannedRun& scanned);
  /// Whether the line behind them is of another sort.
  [[nodiscard]] bool has_ended() const { return has_ended_; }
  /// To be called when a run has ended, for whatever reason.
  void note_end();

  [[nodiscard]] Values values(std::size_t member) const;
  /// Of the first so many lines.
  [[nodiscard]] std::size_t bytes(std::size_t lines) const { return places_[lines]; }

  /// Bytes that all lines have, and the value behind them.
  struct Step {
    static constexpr std::size_t bytes_max = 32;
    std::array<char, bytes_max> bytes{};
    std::uint32_t size = 0;
    Kind kind = Kind::none;
  };

 private:
  void add_steps(std::string_view bytes, Kind kind);

  std::vector<Kind> kinds_;  // by member
  std::vector<Step> steps_;
  std::vector<std::size_t> step_of_member_;
  const char* text_ = nullptr;
  std::vector<std::uint32_t> places_;     // by step and line: where the step begins in text_
  std::vector<ValueSpan::Shape> shapes_;  // by step and line
  bool has_ended_ = false;
  std::size_t length_ = 0;                  // lines of this run so far
  std::size_t pause_ = 0, last_pause_ = 0;  // lines behind which none is tried
};

}  // namespace varpulis::codec
