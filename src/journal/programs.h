#pragma once
// Whose entries are where, and which of them are still needed: what the journal knows of its programs.
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "journal/segment.h"

namespace varpulis::journal {

/// The entries of a program in one segment.
struct Stretch {
  /// Of a program's entries that begin in the same so many bytes, the place of the first is kept.
  static constexpr std::uint64_t block_bytes = 4096;

  std::shared_ptr<Segment> segment;
  std::uint64_t first = 0;  // number of its first entry
  std::uint64_t last = 0;
  std::vector<std::uint32_t> blocks;  // offsets of first entries, by 8 bytes

  /// The entry of that number lies there, behind the others.
  void add(std::uint64_t number, std::uint64_t offset);
};

class Programs {
 public:
  /// Number of the next entry.
  [[nodiscard]] std::uint64_t next(std::uint32_t program) const;
  /// The next entry lies there.
  void add(std::uint32_t program, const std::shared_ptr<Segment>& segment, std::uint64_t offset);
  /// Nothing before `number` is needed any more, and numbers go on from there at least. False: that was known.
  bool release(std::uint32_t program, std::uint64_t number);
  /// What has to be read for the entries from `number` on. Empty with `number` < next(): it is not there any more.
  [[nodiscard]] std::vector<Stretch> stretches(std::uint32_t program, std::uint64_t number) const;
  /// A program that needs this segment; 0: none.
  [[nodiscard]] std::uint32_t who_needs(const Segment& segment) const;

  using Needs = std::map<std::uint32_t, std::uint64_t>;  // by program: the first number that it has not released
  using Stretches = std::map<std::uint32_t, Stretch>;    // by program
  /// Of the programs that need this segment.
  [[nodiscard]] Needs needs(const Segment& segment) const;
  /// What is still needed of `from` lies there now.
  void move(const Segment& from, Stretches to);
  /// These come before all that is known. Those that were released are left out.
  void add_older(Stretches older);

  /// The bytes of a record RecordType::programs: of all programs, or of one.
  [[nodiscard]] std::string text() const;
  [[nodiscard]] std::string text(std::uint32_t program) const;
  [[nodiscard]] std::uint64_t text_bytes() const;
  /// Learns what such a record says. False: it is none.
  [[nodiscard]] bool learn(std::string_view text);

 private:
  struct Program {
    std::uint64_t next = 1;
    std::uint64_t released = 1;  // what is before it is not needed
    std::vector<Stretch> stretches;
  };
  std::map<std::uint32_t, Program> programs_;
};

}  // namespace varpulis::journal
