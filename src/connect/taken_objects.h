#pragma once
// Which objects of a store a program has taken, in a text for its checkpoints.
#include <cstdint>
#include <map>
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
  /// Records taken from an object that is being read. 0 forgets the object.
  void set_records(std::string_view key, std::string_view changed, std::uint64_t records);
  [[nodiscard]] std::uint64_t records_of(std::string_view key, std::string_view changed) const;
  /// Forgets the partly read objects that are not among these keys and times, and returns their record counts.
  [[nodiscard]] std::vector<std::uint64_t> forget_open_except(
      const std::vector<std::pair<std::string_view, std::string_view>>& objects);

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
  std::map<std::uint64_t, std::uint64_t> open_;  // records by name
};

}  // namespace varpulis::connect
