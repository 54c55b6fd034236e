#include "server/event_run.h"

#include <algorithm>
#include <cstring>

#include "codec/byte_block.h"
#include "formats/json/plain_scalars.h"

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
#else
// Without vectors there are no runs.
bool has_step_bytes(const char* /*at*/, const char* /*bytes*/, const char* /*ignored*/) { return false; }
void pass_unescaped_text(const char*& /*at*/) {}
#endif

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
      const bool is_word = *at >= 'a';
      codec::ValueSpan::Shape shape{};
      if (!(is_word ? codec::pass_word(at) : codec::pass_plain_number(at, shape)) || !is_between_scalars(*at))
        return false;
      add_steps({done, begin}, is_word ? Kind::word : Kind::number);
      done = at;
    }
  }
  add_steps({done, end}, Kind::none);
  assign_slots(sample);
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

/// An event with `fields` is rewritten with its time first and its id last, followed by some of its other members.
void EventRun::assign_slots(const EventParts& sample) {
  width_ = 0;
  for (Step& step : steps_) step.slot = UINT32_MAX;
  const auto assign = [this](std::string_view part) {
    for (Step& step : steps_) {
      const char* const value = step.found + step.size;
      if (step.kind != Kind::none && !part.empty() && value >= &part.front() && value <= &part.back())
        step.slot = width_++;
    }
  };
  if (sample.fields.empty()) assign(sample.whole);
  else if (!sample.has_others) std::ranges::for_each(std::array{sample.time, sample.fields, sample.id}, assign);
  for (Step& step : steps_) step.slot = std::min(step.slot, width_);
}

EventRun::Place EventRun::place_of(const char* at) const {
  const Step& step = *std::prev(std::ranges::upper_bound(steps_, at, {}, &Step::found));
  return {.step = &step, .offset = at - step.found};
}

[[gnu::flatten]] bool EventRun::next(EventParts& parts) {
  const char* const begin = parts.whole.data() + parts.whole.size();
  const char* at = begin;
  data::Buffer<codec::ScannedValue>& values = scanned_.values;
  values.reserve(values.size() + width_ + 1);
  codec::ScannedValue* const slots = values.end();
  for (Step& step : steps_) {
    if (!has_step_bytes(at, step.bytes.data(), step.ignored.data())) return false;
    step.found = at;
    const char* const value = at += step.size;
    codec::ValueSpan::Shape shape{};
    if (step.kind == Kind::text) pass_unescaped_text(at);
    else if (step.kind == Kind::none) continue;
    else if (!(step.kind == Kind::number ? codec::pass_plain_number(at, shape) : codec::pass_word(at))) return false;
    slots[step.slot] = {.size = static_cast<std::uint32_t>(at - value), .shape = shape};
  }
  values.resize(values.size() + width_);
  parts.whole = {begin + gap_, at};
  for (const Part& part : parts_)
    parts.*part.member = {part.begin.step->found + part.begin.offset, part.end.step->found + part.end.offset};
  return true;
}

std::shared_ptr<const codec::ScannedLines> EventRun::take_scanned() {
  return scanned_.runs.empty() ? nullptr : std::make_shared<const codec::ScannedLines>(std::move(scanned_));
}

void EventRun::note_end(std::size_t first, std::size_t length) {
  if (const std::size_t values = length * width_; values > 0)
    scanned_.runs.push_back(
        {.first_line = first, .lines = length, .width = width_, .first_value = scanned_.values.size() - values});
  // Short runs do not repay expect(), so they are tried less and less often.
  constexpr std::size_t length_min = 32, pause_max = 4096;
  last_pause_ = length >= length_min ? 0 : std::min(2 * last_pause_ + 4, pause_max);
  pause_ = last_pause_;
}

}  // namespace varpulis::server
