#pragma once
#include <set>
#include <span>
#include <vector>

#include "data/key_table.h"
#include "pattern/events.h"
#include "pattern/runs/lazy_array.h"

namespace varpulis::pattern {

/// The runs that wait for one item, by their list and the keys of Condition::probes. Keys are computed when an event
/// first needs them, so the index has no saved state, and patterns with short lists do not pay for it.
class ProbeIndex {
 public:
  /// `probes` outlives the index.
  ProbeIndex(std::uint32_t item, const Condition::Probes& probes) : item_(item), probes_(probes) {}

  /// The run waits in this list. Call it again when the run has taken an event, which may have set a slot.
  void add(std::uint32_t run, std::uint64_t serial, std::uint32_t list);
  void remove(std::uint32_t run);
  /// Computes the keys of the runs that were added. `captured`: the slots of all runs, `slots` for each.
  void update(std::span<const data::Value> captured, std::size_t slots, Events& events);

  /// Appends the runs of a list that the event may fit, some of them twice. Where a key is missing, it adds one run that
  /// does not fit, so that the condition reports the cause. False: the event has to be offered to all runs.
  [[nodiscard]] bool find(std::uint32_t list, std::uint32_t event, Events& events, std::vector<std::uint32_t>& runs);
  [[nodiscard]] std::uint64_t bytes() const;

 private:
  struct Member {
    std::uint64_t serial = 0;
    std::uint32_t list = none;  // none: it does not wait
    bool is_queued = false;     // in `queue_`
    bool is_indexed = false;
    bool is_provisional = false;  // a slot of its keys was not set
  };
  /// In a circular list of the entries of one bucket. Entry `run * probes + p` is probe p of a run.
  struct Entry {
    std::uint32_t next = none, previous = none;
    std::uint32_t bucket = none;  // none: the key is missing
  };
  /// A run that may report a missing key. The oldest one does, so that counters do not depend on restarts.
  struct Witness {
    std::uint32_t list = 0;
    std::uint32_t probe = 0;  // whose key the run lacks; none: for events that lack a key
    std::uint64_t serial = 0;
    std::uint32_t run = 0;
    auto operator<=>(const Witness&) const = default;
  };

  [[nodiscard]] static data::Value bucket_key(std::uint32_t list, std::uint32_t probe, const IndexKey& key);
  void link(std::uint32_t entry, const data::Value& key);
  void unlink(std::uint32_t run);
  [[nodiscard]] Witness witness(std::uint32_t run, std::uint32_t probe) const;
  void append_witness(std::uint32_t list, std::uint32_t probe, std::vector<std::uint32_t>& runs) const;
  void append(const data::Value& key, std::uint32_t list, std::vector<std::uint32_t>& runs) const;

  std::uint32_t item_;
  const Condition::Probes& probes_;
  LazyArray<Member> members_;  // by run
  LazyArray<Entry> entries_;
  data::KeyTable buckets_{1};
  LazyArray<std::uint32_t> first_{none};  // entry, by bucket
  std::vector<std::uint32_t> queue_;      // runs
  std::set<Witness> witnesses_;
  std::uint32_t run_end_ = 0;
  bool has_keyless_events_ = false;  // since the first one, every indexed run is a witness
  bool has_irregular_ = false;       // some run has had such a key
};

}  // namespace varpulis::pattern
