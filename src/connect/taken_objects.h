#pragma once
// Which objects of a store a program has taken, in a text for its checkpoints.
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace varpulis::connect {

/// Objects are taken in the order of their times. The newest ones are known one by one: several may have one time, and one that was written in parts
/// shows up later than its time says. Of older ones the time tells that they were taken.
class TakenObjects {
 public:
  static constexpr std::size_t known_max = 1'000;

  [[nodiscard]] bool has(std::string_view key, std::string_view changed) const;
  void add(std::string_view key, std::string_view changed);
  /// Records of an object that is being read.
  void begin(std::string_view key, std::string_view changed);
  void set_records(std::uint64_t records) { records_ = records; }
  [[nodiscard]] std::uint64_t records_of(std::string_view key, std::string_view changed) const;
  /// Of the one that was begun last and is not taken yet; 0: there is none.
  [[nodiscard]] std::uint64_t open_records() const { return records_; }

  [[nodiscard]] std::string text() const;
  /// False: another release wrote it.
  [[nodiscard]] bool restore(std::string_view text);

 private:
  struct Known {
    std::string changed;
    std::uint64_t name = 0;  // a hash of key and time
  };
  std::string all_before_;     // every object of an older time was taken
  std::vector<Known> newest_;  // ascending by time
  std::uint64_t open_ = 0, records_ = 0;
};

}  // namespace varpulis::connect
