#pragma once
// The input partitions that one task of a source-partitioned pipeline reads.
#include <charconv>
#include <cstdint>
#include <string>
#include <string_view>

namespace varpulis::client {

struct TaskShare {
  /// The source setting that carries text(). It is no identifier, so a program cannot set it.
  static constexpr std::string_view setting = "(task)";

  std::int64_t index = 0, count = 1;
  bool is_repartitioned = false;  // the task passes the events on by key, so any number of partitions works

  /// Empty text means the whole input.
  [[nodiscard]] static TaskShare parse(std::string_view text) {
    TaskShare share;
    if (const std::size_t slash = text.find('/'); slash != std::string_view::npos) {
      std::from_chars(text.data(), text.data() + text.size(), share.index);
      std::from_chars(text.data() + slash + 1, text.data() + text.size(), share.count);
    }
    share.is_repartitioned = text.ends_with('*');
    return share;
  }
  [[nodiscard]] std::string text() const {
    return std::to_string(index) + "/" + std::to_string(count) + (is_repartitioned ? "*" : "");
  }

  [[nodiscard]] bool includes(std::int64_t partition) const { return partition % count == index; }

  /// Empty if `input` can be divided. Producers choose `hash % partitions`, so a key has the same task in all inputs,
  /// and after partitions are added, only if each number of partitions is a multiple of the number of tasks.
  /// `remedy` says how to continue with next_multiple() partitions.
  [[nodiscard]] std::string mismatch(const std::string& input, std::int64_t partitions,
                                     const std::string& remedy) const {
    if (is_repartitioned || partitions % count == 0) return {};
    return "the partition count of " + input + " is " + std::to_string(partitions) +
           ", which is not a multiple of the pipeline's " + std::to_string(count) + " tasks. Hint: " + remedy +
           "; or undeploy the pipeline, which discards its state, and deploy it with a " +
           "--partitions that divides " + std::to_string(partitions);
  }
  [[nodiscard]] std::int64_t next_multiple(std::int64_t partitions) const { return (partitions / count + 1) * count; }
};

}  // namespace varpulis::client
