#pragma once
// When a file that grows is put aside, and under which name.
#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <fmt/format.h>

#include "base/time.h"
#include "catalog/lookup.h"

namespace varpulis::connect {

/// Days are counted from 1970, in UTC.
inline constexpr std::int64_t no_day = INT64_MIN;
[[nodiscard]] std::int64_t day_of(EventTime time);
/// `2026-03-02`
[[nodiscard]] std::string day_text(std::int64_t day);
[[nodiscard]] std::int64_t read_day(std::string_view text);

/// `100MB`, `500 kB`, `1GB`, `2G`; a KB is 1,024 bytes. 0: not a size.
[[nodiscard]] std::uint64_t rotation_bytes(std::string_view text);

struct RotationRules {
  std::uint64_t bytes_max = 0;  // 0: whatever its size
  bool by_day = false;          // with the first row of another day, by the time of the rows
  std::size_t keep = 0;         // so many of those that were put aside; 0: all

  /// No rules: the file is never put aside. Errors: a size or a number that is none.
  [[nodiscard]] static Result<std::optional<RotationRules>> of(const catalog::ConnectorSettings& settings);
};

/// One of the files that `alerts.jsonl` was before: `alerts.2026-03-02.jsonl`, and later ones of the day `alerts.2026-03-02.2.jsonl`.
struct PutAside {
  std::string day;  // 2026-03-02
  std::uint64_t number = 1;
  std::string behind;  // what another tool has added to its name: `.gz`
  friend std::strong_ordering operator<=>(const PutAside& a, const PutAside& b) {
    if (const std::strong_ordering days = a.day <=> b.day; days != 0) return days;
    return a.number <=> b.number;
  }
  friend bool operator==(const PutAside& a, const PutAside& b) { return a <=> b == 0; }

  /// `2026-03-02.2`
  [[nodiscard]] std::string text() const { return fmt::format("{}.{}", day, number); }
  [[nodiscard]] static std::optional<PutAside> read(std::string_view text);
};

/// The files of one path that were put aside.
class RotatedFiles {
 public:
  explicit RotatedFiles(std::string path);
  [[nodiscard]] const std::string& current() const { return path_; }
  [[nodiscard]] std::string path_of(const PutAside& file) const;
  /// Oldest first.
  [[nodiscard]] std::vector<PutAside> list() const;
  /// What the current one is called next: behind all others, whatever the day.
  [[nodiscard]] PutAside next(std::string_view day) const;

 private:
  std::string path_;
  std::string folder_, stem_, extension_;
};

}  // namespace varpulis::connect
