#include "journal/programs.h"

namespace varpulis::journal {
namespace {

struct ProgramOnDisk {
  std::uint32_t program;
  std::uint32_t zero;
  std::uint64_t next;
  std::uint64_t released;
};
static_assert(sizeof(ProgramOnDisk) == 24);

void append_program(std::string& text, const ProgramOnDisk& program) {
  text.append(reinterpret_cast<const char*>(&program), sizeof program);
}

auto lies_in(const Segment& segment) {
  return [&segment](const Stretch& stretch) { return stretch.segment.get() == &segment; };
}

}  // namespace

std::uint64_t Programs::next(std::uint32_t program) const {
  const auto found = programs_.find(program);
  return found == programs_.end() ? 1 : found->second.next;
}

void Programs::add(std::uint32_t program, const std::shared_ptr<Segment>& segment, std::uint64_t offset) {
  Program& of = programs_[program];
  if (of.stretches.empty() || of.stretches.back().segment != segment) {
    of.stretches.push_back({.segment = segment, .first = of.next, .last = of.next, .blocks = {}});
    ++segment->needed_by;
  }
  of.stretches.back().add(of.next++, offset);
}

void Stretch::add(std::uint64_t number, std::uint64_t offset) {
  last = number;
  const auto block_of = [](std::uint64_t at) { return at / block_bytes; };
  if (blocks.empty() || block_of(std::uint64_t{blocks.back()} * 8) != block_of(offset)) blocks.push_back(static_cast<std::uint32_t>(offset / 8));
}

bool Programs::release(std::uint32_t program, std::uint64_t number) {
  Program& of = programs_[program];
  if (number <= of.released) return false;
  of.released = number;
  of.next = std::max(of.next, number);
  std::size_t done = 0;
  while (done < of.stretches.size() && of.stretches[done].last < number) --of.stretches[done++].segment->needed_by;
  of.stretches.erase(of.stretches.begin(), of.stretches.begin() + static_cast<std::ptrdiff_t>(done));
  return true;
}

std::vector<Stretch> Programs::stretches(std::uint32_t program, std::uint64_t number) const {
  const auto found = programs_.find(program);
  if (found == programs_.end()) return {};
  const std::vector<Stretch>& all = found->second.stretches;
  if (all.empty() || all.front().first > number) return {};
  const auto from = std::ranges::find_if(all, [number](const Stretch& stretch) { return stretch.last >= number; });
  return {from, all.end()};
}

std::uint32_t Programs::who_needs(const Segment& segment) const {
  if (segment.needed_by == 0) return 0;
  for (const auto& [number, program] : programs_) {
    if (std::ranges::any_of(program.stretches, lies_in(segment))) return number;
  }
  return 0;
}

Programs::Needs Programs::needs(const Segment& segment) const {
  Needs needs;
  for (const auto& [number, program] : programs_) {
    if (std::ranges::any_of(program.stretches, lies_in(segment))) needs.emplace(number, program.released);
  }
  return needs;
}

void Programs::move(const Segment& from, Stretches to) {
  for (auto& [program, moved] : to) {
    std::vector<Stretch>& stretches = programs_.at(program).stretches;
    const auto old = std::ranges::find_if(stretches, lies_in(from));
    if (old == stretches.end()) continue;  // it was released meanwhile
    --old->segment->needed_by;
    ++moved.segment->needed_by;
    *old = std::move(moved);
  }
}

void Programs::add_older(Stretches older) {
  for (auto& [program, stretch] : older) {
    Program& of = programs_[program];
    if (stretch.last < of.released) continue;
    ++stretch.segment->needed_by;
    of.stretches.insert(of.stretches.begin(), std::move(stretch));
  }
}

std::string Programs::text() const {
  std::string text;
  text.reserve(text_bytes());
  for (const auto& [number, program] : programs_) append_program(text, {number, 0, program.next, program.released});
  return text;
}

std::string Programs::text(std::uint32_t program) const {
  const Program& of = programs_.at(program);
  std::string text;
  append_program(text, {program, 0, of.next, of.released});
  return text;
}

std::uint64_t Programs::text_bytes() const { return programs_.size() * sizeof(ProgramOnDisk); }

bool Programs::learn(std::string_view text) {
  if (text.size() % sizeof(ProgramOnDisk) != 0) return false;
  for (; !text.empty(); text.remove_prefix(sizeof(ProgramOnDisk))) {
    ProgramOnDisk each;
    std::memcpy(&each, text.data(), sizeof each);
    Program& of = programs_[each.program];
    of.next = std::max(of.next, each.next);
    release(each.program, each.released);
  }
  return true;
}

}  // namespace varpulis::journal
