#include "server/event_run.h"

#include <algorithm>
#include <cstring>

#include "codec/byte_block.h"

namespace varpulis::server {
namespace {

// Nothing here passes the line feed that ends the body. The next step checks the byte at which a value stops.
#if VARPULIS_HAS_BLOCKS
namespace block = codec::block;

bool has_step_bytes(const char* at, const char* bytes, const char* ignored) {
  const auto same = [&](std::ptrdiff_t i) {
    return block::equal(block::load(at + i), block::load(bytes + i)) | block::load(ignored + i);
  };
  return block::places(same(0) & same(block::size)) == block::before(block::size);
}

void pass_unescaped_text(const char*& at) {
  for (;; at += block::size) {
    const block::Bytes bytes = block::load(at);
    if (const block::Places ends = block::places(block::is_quote_or_backslash(bytes) | block::is_control(bytes))) {
      at += block::first(ends);
      return;
    }
  }
}

/// Counts within two blocks.
std::uint32_t leading_digits(const char* at) {
  const auto in_block = [](const char* from) {
    return block::first(~block::places(block::is_between(block::load(from), '0', '9')));
  };
  const std::uint32_t count = in_block(at);
  return count < block::size ? count : count + in_block(at + block::size);
}
#else
// Without vectors there are no runs.
bool has_step_bytes(const char* /*at*/, const char* /*bytes*/, const char* /*ignored*/) { return false; }
void pass_unescaped_text(const char*& /*at*/) {}
std::uint32_t leading_digits(const char* /*at*/) { return 0; }
#endif

bool pass_decimal(const char*& at) {
  if (*at == '-') [[unlikely]]
    ++at;
  const std::uint32_t whole = leading_digits(at);
  if (whole == 0 || (*at == '0' && whole > 1)) return false;
  at += whole;
  if (*at != '.') return true;
  const std::uint32_t places = leading_digits(++at);
  at += places;
  return places > 0;
}

bool pass_keyword(const char*& at) {
  const bool is_false = std::memcmp(at, "false", 5) == 0;
  if (!is_false && std::memcmp(at, "true", 4) != 0 && std::memcmp(at, "null", 4) != 0) return false;
  at += is_false ? 5 : 4;
  return true;
}

bool is_between_scalars(char c) { return std::string_view("{}[],: \t\r").find(c) != std::string_view::npos; }

}  // namespace

bool EventRun::expect(const char* previous_end, const EventParts& sample) {
  constexpr std::ptrdiff_t sample_bytes_max = 16 << 10;  // bounds the memory of the steps
  const char* const end = sample.whole.data() + sample.whole.size();
  if (end - previous_end > sample_bytes_max) return false;
  steps_.clear();
  const char* done = previous_end;
  for (const char* at = done; at < end;) {
    const char* const begin = at;
    if (is_between_scalars(*at)) {
      ++at;
    } else if (*at == '"') {
      pass_unescaped_text(++at);
      if (*at++ != '"') return false;
      const bool is_name = at[std::strspn(at, " \t\r")] == ':';
      if (is_name || begin == sample.type.data()) continue;
      add_steps({done, begin + 1}, Kind::text);
      done = at - 1;
    } else {
      const bool is_word = pass_keyword(at);
      if ((!is_word && !pass_decimal(at)) || !is_between_scalars(*at)) return false;
      add_steps({done, begin}, is_word ? Kind::word : Kind::number);
      done = at;
    }
  }
  add_steps({done, end}, Kind::none);
  gap_ = sample.whole.data() - previous_end;
  parts_.clear();
  for (const auto member : {&EventParts::time, &EventParts::fields, &EventParts::id}) {
    if (const std::string_view text = sample.*member; !text.empty())
      parts_.push_back({.member = member, .begin = place_of(&text.front()), .end = place_of(&text.back() + 1)});
  }
  return true;
}

void EventRun::add_steps(std::string_view bytes, Kind kind) {
  while (!bytes.empty()) {
    Step& step = steps_.emplace_back();
    step.found = bytes.data();
    step.size = static_cast<std::uint32_t>(bytes.copy(step.bytes.data(), step.bytes.size()));
    std::fill(step.ignored.begin() + step.size, step.ignored.end(), '\xff');
    bytes.remove_prefix(step.size);
  }
  steps_.back().kind = kind;
}

EventRun::Place EventRun::place_of(const char* at) const {
  const Step& step = *std::prev(std::ranges::upper_bound(steps_, at, {}, &Step::found));
  return {.step = &step, .offset = at - step.found};
}

[[gnu::flatten]] bool EventRun::next(EventParts& parts) {
  const char* const begin = parts.whole.data() + parts.whole.size();
  const char* at = begin;
  for (Step& step : steps_) {
    if (!has_step_bytes(at, step.bytes.data(), step.ignored.data())) return false;
    step.found = at;
    at += step.size;
    if (step.kind == Kind::text) pass_unescaped_text(at);
    else if (step.kind == Kind::number ? !pass_decimal(at) : step.kind == Kind::word && !pass_keyword(at)) return false;
  }
  parts.whole = {begin + gap_, at};
  for (const Part& part : parts_)
    parts.*part.member = {part.begin.step->found + part.begin.offset, part.end.step->found + part.end.offset};
  return true;
}

/// Short runs do not repay expect(), so they are tried less and less often.
void EventRun::note_end(std::size_t length) {
  constexpr std::size_t length_min = 32, pause_max = 4096;
  last_pause_ = length >= length_min ? 0 : std::min(2 * last_pause_ + 4, pause_max);
  pause_ = last_pause_;
}

}  // namespace varpulis::server
