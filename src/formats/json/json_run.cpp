#include "formats/json/json_run.h"

#include <algorithm>

#include "codec/byte_block.h"
#include "formats/json/plain_scalars.h"
#include "formats/shared/text/line_marks.h"

namespace varpulis::codec {
namespace {

using RunKind = JsonRun::Kind;

constexpr std::size_t places_of_step = line_starts_max(JsonRun::lines_max);

RunKind run_kind_of(const ValueSpan& span) {
  if (span.shape == ValueSpan::Shape::text) return RunKind::text;
  if (span.shape != ValueSpan::Shape::other) return RunKind::number;
  const std::string_view word = span.view();
  return word == "true" || word == "false" || word == "null" ? RunKind::word : RunKind::none;
}

/// Where one step reads and writes, by line.
struct StepPlaces {
  const char* text;
  const std::uint32_t* from;
  std::uint32_t* to;
  ValueSpan::Shape* shapes;
};

#if VARPULIS_HAS_BLOCKS
// The functions that pass over a value stop at a line feed. What they stop at is judged by the bytes of the next step.

[[gnu::always_inline]] inline bool pass_plain_text(const char*& at) {
  for (;; at += block::size) {
    const block::Bytes bytes = block::load(at);
    const block::Places special =
        block::places(block::is_quote_or_backslash(bytes) | block::is_control_or_beyond_ascii(bytes));
    if (special != 0) [[likely]] {
      at += block::first(special);
      return true;
    }
  }
}

/// Takes the step in each line, and returns the number of the first line in which it fails.
template <RunKind Value, bool IsLong>
[[gnu::noinline]] std::size_t step_through(const JsonRun::Step& step, StepPlaces places, std::size_t lines) {
  const block::Bytes front = block::load(step.bytes.data()), back = block::load(step.bytes.data() + block::size);
  const std::size_t size = step.size;
  const block::Places wanted = block::before(IsLong ? size - block::size : size);  // of the last block
  const auto [text, from, to, shapes] = places;
  for (std::size_t line = 0; line < lines; ++line) {
    const char* at = text + from[line];
    const block::Places same = block::places(block::equal(block::load(at), front));
    if constexpr (IsLong) {
      const block::Places same_behind = block::places(block::equal(block::load(at + block::size), back));
      if (same != block::before(block::size) || (same_behind & wanted) != wanted) return line;
    } else if ((same & wanted) != wanted) {
      return line;
    }
    at += size;
    bool fits = true;
    if constexpr (Value == RunKind::text) fits = pass_plain_text(at);
    if constexpr (Value == RunKind::number) fits = pass_plain_number(at, shapes[line]);
    if constexpr (Value == RunKind::word) fits = pass_word(at);
    if (!fits) return line;
    to[line] = static_cast<std::uint32_t>(at - text);
  }
  return lines;
}

template <bool IsLong>
std::size_t step_by_kind(const JsonRun::Step& step, const StepPlaces& places, std::size_t lines) {
  switch (step.kind) {
    case RunKind::none: return step_through<RunKind::none, IsLong>(step, places, lines);
    case RunKind::text: return step_through<RunKind::text, IsLong>(step, places, lines);
    case RunKind::number: return step_through<RunKind::number, IsLong>(step, places, lines);
    case RunKind::word: return step_through<RunKind::word, IsLong>(step, places, lines);
  }
  return 0;
}

std::size_t take_step(const JsonRun::Step& step, const StepPlaces& places, std::size_t lines) {
  return step.size > block::size ? step_by_kind<true>(step, places, lines) : step_by_kind<false>(step, places, lines);
}
#else
/// Without vectors each line is read by itself.
std::size_t take_step(const JsonRun::Step& /*step*/, const StepPlaces& /*places*/, std::size_t /*lines*/) { return 0; }
#endif

}  // namespace

bool JsonRun::expect(const JsonLayout& layout, const LineValues& values, const char* end) {
  const std::span spans(values.spans.data(), layout.members.size());
  if (std::ranges::equal(kinds_, spans, {}, {}, run_kind_of)) return true;
  if (std::ranges::find(spans, Kind::none, run_kind_of) != spans.end()) return false;
  kinds_.clear();
  steps_.clear();
  step_of_member_.assign(spans.size(), 0);
  const char* done = spans.front().begin - layout.members.front().before.size();
  for (std::size_t i = 0; i < spans.size(); ++i) {
    kinds_.push_back(run_kind_of(spans[i]));
    if (i == layout.type_member) continue;  // it is the same in all lines
    const std::size_t quote = kinds_[i] == Kind::text ? 1 : 0;
    add_steps({done, spans[i].begin + quote}, kinds_[i]);
    step_of_member_[i] = steps_.size() - 1;
    done = spans[i].begin + spans[i].size - quote;
  }
  add_steps({done, end}, Kind::none);
  places_.resize((steps_.size() + 1) * places_of_step);
  shapes_.resize(steps_.size() * lines_max);
  return true;
}

void JsonRun::add_steps(std::string_view bytes, Kind kind) {
  while (!bytes.empty()) {
    Step& step = steps_.emplace_back();
    step.size = static_cast<std::uint32_t>(bytes.copy(step.bytes.data(), Step::bytes_max));
    bytes.remove_prefix(step.size);
  }
  steps_.back().kind = kind;
}

std::size_t JsonRun::take_apart(std::string_view text, std::size_t wanted) {
  // What is done for lines behind the end of a run is lost, so no more are tried than it has had.
  static constexpr std::size_t lines_at_first = 8;
  // All steps find the lines in the first cache.
  static constexpr std::size_t text_bytes_max = std::size_t{16} << 10U;
  wanted = std::min(wanted, std::clamp(length_, lines_at_first, lines_max));
  const std::size_t found = find_line_starts(text.substr(0, text_bytes_max), wanted, places_.data());
  text_ = text.data();
  std::size_t lines = found;
  for (std::size_t i = 0; i < steps_.size() && lines > 0; ++i) {
    std::uint32_t* const from = &places_[i * places_of_step];
    const StepPlaces places{
        .text = text_, .from = from, .to = from + places_of_step, .shapes = &shapes_[i * lines_max]};
    lines = take_step(steps_[i], places, lines);
  }
  length_ += lines;
  has_ended_ = lines < found || (found == 0 && text.size() > text_bytes_max);
  return lines;
}

bool JsonRun::fits(const ScannedRun& scanned) const {
  const auto has_value = [](const Step& step) { return step.kind != Kind::none; };
  return scanned.lines > 0 && std::cmp_equal(scanned.width, std::ranges::count_if(steps_, has_value));
}

std::size_t JsonRun::take_scanned(std::string_view text, std::size_t wanted, const ScannedRun& scanned) {
  wanted = std::min({wanted, scanned.lines, lines_max});
  text_ = text.data();
  const ScannedValue* value = scanned.values;
  std::size_t lines = 0;
  for (std::size_t at = 0; lines < wanted; ++lines) {
    std::uint32_t* place = &places_[lines];
    std::size_t shape = lines;
    *place = static_cast<std::uint32_t>(at);
    for (const Step& step : steps_) {
      at += step.size;
      if (step.kind != Kind::none) {
        shapes_[shape] = value->shape;
        at += value++->size;
      }
      place += places_of_step;
      shape += lines_max;
      *place = static_cast<std::uint32_t>(at);
    }
    if (at > text.size()) break;
    VARPULIS_ASSERT(text[at - 1] == '\n');
    places_[lines + 1] = static_cast<std::uint32_t>(at);
  }
  length_ += lines;
  has_ended_ = false;
  return lines;
}

void JsonRun::note_end() {
  static constexpr std::size_t length_worth_it = 32, pause_max = 4096;
  last_pause_ = length_ >= length_worth_it ? 0 : std::min(2 * last_pause_ + 1, pause_max);
  pause_ = last_pause_;
  length_ = 0;
}

JsonRun::Values JsonRun::values(std::size_t member) const {
  const std::size_t step = step_of_member_[member];
  const std::uint32_t* const from = &places_[step * places_of_step];
  return {.kind = kinds_[member],
          .text = text_,
          .before = steps_[step].size,
          .from = from,
          .to = from + places_of_step,
          .shapes = &shapes_[step * lines_max]};
}

}  // namespace varpulis::codec
