#pragma once
// What all parts of one run share: time, chance, and what is noted about it.
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <fmt/format.h>

#include "journal/testing/memory_disk.h"
#include "sim/timeline.h"

namespace varpulis::sim {

/// What the cluster relies on. A run may lack one, to show that the checks notice: the simulator's own parts then do
/// what the comment says.
enum class Rule : std::uint8_t {
  failover_needs_stream,             // the directory takes a state for replicated that its worker keeps on its disk
  owner_over_lower_only,             // whoever reads an owner's record finds generation 0
  journal_fences_input,              // the stream does not compare sequences
  sinks_fence_output,                // tables ignore generations
  state_remembers_keys,              // the keys of requests do not reach the program
  target_syncs_first,                // the sync of an import does nothing
  answers_are_entries,               // an import gets the entries of answers empty
  named_checkpoints_only,            // the store gives the object that was written last, whichever is asked for
  outages_hold_timers,               // a pipeline does not learn that the leader cannot reach its worker
  last_checkpoint_has_alerts,        // that of a graceful stop omits the unacknowledged alerts
  periodic_checkpoints_have_alerts,  // all others omit them
  // Of several coordinators.
  terms_fence_directory,        // etcd does not compare the revision of the directory's head
  workers_respect_terms,        // workloads come without their term
  staged_changes_are_finished,  // whoever reads the head finds nothing staged
};

/// How often things have happened, by their names.
using Counts = std::map<std::string, std::uint64_t, std::less<>>;

class World {
 public:
  struct Options {
    std::uint64_t seed = 1;
    std::optional<Rule> without = {};
    bool is_traced = false;
  };
  explicit World(const Options& options) : options_(options), random_(options.seed) {}

  [[nodiscard]] Timeline& timeline() { return timeline_; }
  [[nodiscard]] bool lacks(Rule rule) const { return options_.without == rule; }

  [[nodiscard]] std::uint64_t below(std::uint64_t bound) { return random_.below(bound); }
  [[nodiscard]] bool one_in(std::uint64_t count) { return random_.one_in(count); }
  /// From `least` to `most`, both above 0; each doubling is about as likely as the others.
  [[nodiscard]] std::int64_t about(std::int64_t least, std::int64_t most);

  template <typename... Arguments>
  void trace(std::string_view who, fmt::format_string<Arguments...> format, Arguments&&... arguments) {
    if (options_.is_traced) add_to_trace(who, fmt::format(format, std::forward<Arguments>(arguments)...));
  }
  void count(std::string_view what, std::uint64_t times = 1);
  void violate(std::string what);

  [[nodiscard]] const std::string& traced() const { return trace_; }
  [[nodiscard]] const Counts& counts() const { return counts_; }
  [[nodiscard]] const std::vector<std::string>& violations() const { return violations_; }

 private:
  void add_to_trace(std::string_view who, std::string_view what);

  const Options options_;
  journal::testing::Random random_;
  Timeline timeline_;
  std::string trace_;
  Counts counts_;
  std::vector<std::string> violations_;
};

}  // namespace varpulis::sim
