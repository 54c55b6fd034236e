#pragma once
// Finds the alerts in what leaves the engine of a program.
#include <bitset>
#include <cstdint>
#include <deque>
#include <map>
#include <unordered_map>

#include "hosting/alert_outlets.h"
#include "hosting/alert_text.h"
#include "live/instance.h"
#include "plan/plan.h"

namespace varpulis::hosting {

// The roots of matches that waited for so long that they were given up, at one bit each.
class ForgottenRoots {
 public:
  static constexpr std::size_t block_roots = 4096, blocks_max = 2048;  // 1 MB, for about 8 million matches

  void add(std::uint64_t root) {
    const auto [block, is_new] = blocks_.try_emplace(root / block_roots);
    block->second.set(root % block_roots);
    if (is_new) order_.push_back(block->first);
    for (; order_.size() > blocks_max; order_.pop_front()) blocks_.erase(order_.front());
  }
  /// Whether it was among them; it is not any more.
  bool take(std::uint64_t root) {
    const auto block = blocks_.find(root / block_roots);
    if (block == blocks_.end() || !block->second.test(root % block_roots)) return false;
    block->second.reset(root % block_roots);
    return true;
  }

 private:
  std::map<std::uint64_t, std::bitset<block_roots>> blocks_;
  std::deque<std::uint64_t> order_;  // of their making
};

/// Told of an epoch as an engine::OutputSink is, on the thread of the program.
class AlertCollector {
 public:
  static constexpr std::size_t waiting_max = 1'000;  // matches of earlier epochs of which something may still come out

  /// The references and the journal outlive the collector.
  struct Surroundings {
    AlertOutlet& outlet;
    Clock& clock;
    journal::ProgramJournal* journal = nullptr;  // null: nothing is recovered
    std::uint64_t memory_limit = 0;              // of the pipeline, in bytes
    bool needs_details = true;                   // false: the outlet reads only the summaries
  };
  /// An epoch cannot wait for the store, so memory limits its alerts. Further ones are counted.
  [[nodiscard]] static constexpr std::size_t findings_max(std::uint64_t memory_limit) {
    constexpr std::uint64_t least = 20'000, finding_bytes = 4096;
    return std::max(least, memory_limit / finding_bytes);
  }

  AlertCollector(const AlertSource& source, const Surroundings& surroundings);

  [[nodiscard]] std::shared_ptr<live::AlertGate> gate() const { return gate_; }
  [[nodiscard]] AlertOutlets& outlets() { return outlets_; }

  void use(std::shared_ptr<const plan::Plan> plan);

  /// Before each step of the instance, unless it is a standby.
  [[nodiscard]] Result<void> begin_step(live::Instance& instance);
  /// `epoch` lives until end_epoch().
  void begin_epoch(const data::Epoch& epoch, live::Instance& instance);
  /// The same for a run that is not deployed.
  void begin_epoch(const data::Epoch& epoch);
  void match(const catalog::MatchRecord& record);
  void alert(std::string_view stream, const catalog::AlertOrigin& origin, const catalog::AlertLifecycle& lifecycle,
             std::string_view message);
  /// Rows [begin, end) that go to `sink`; none: they are outputs.
  void take(const data::Rows& rows, std::size_t begin, std::size_t end, std::optional<std::size_t> sink);
  void end_epoch();

 private:
  using MatchPtr = std::shared_ptr<const catalog::MatchRecord>;
  /// Rows that belonged to no alert when they came: an `.alert` behind their `.emit` or `.to` may still claim them.
  struct Unclaimed {
    data::Rows rows;
    std::size_t begin = 0, end = 0;
    std::optional<std::size_t> sink;  // none: they are outputs
  };

  /// Adds the row to its finding. False: it has none.
  bool attach(const data::Rows& rows, std::size_t row, std::optional<std::size_t> sink);
  /// Null: the row stems from neither a match nor an `.alert` of its stream.
  [[nodiscard]] Finding* find(std::uint64_t root, std::string_view stream, bool resolves = false);
  [[nodiscard]] Finding* find_for_alert(std::string_view stream, const catalog::AlertOrigin& origin,
                                        const catalog::AlertLifecycle& lifecycle);
  /// The findings of the same row, including this one. A row has one for each name and key of its alerts.
  [[nodiscard]] std::vector<Finding*> siblings(const Finding& finding) const;
  bool attach_sent_alert(const data::Rows& rows, std::size_t row, const sema::BoundSink& sink);
  [[nodiscard]] std::string_view key_field_of(const Finding& finding) const;
  [[nodiscard]] Alerts complete_findings();
  /// Null: the epoch has too many. A resolution is never dropped, because its group would stay open.
  [[nodiscard]] Finding* add(Finding finding, bool resolves);
  [[nodiscard]] std::optional<ShownEvent> input_at(std::uint64_t root) const;

  const std::string program_;
  AlertOutlet& outlet_;
  const std::size_t findings_max_;
  const bool needs_details_;
  const std::shared_ptr<PipelineAlertGate> gate_;
  AlertOutlets outlets_;
  bool has_recovered_silences_ = false;
  std::shared_ptr<const plan::Plan> plan_;
  std::map<const catalog::PatternDescription*, std::string> patterns_;  // as pattern_members() writes them
  std::map<std::string, std::string, std::less<>> key_fields_;          // by stream
  bool may_alert_after_rows_ = false;

  const data::Epoch* epoch_ = nullptr;
  bool is_history_ = false, is_replay_ = false;
  std::uint64_t first_position_ = 0, position_ = 0;  // of the epoch, and of the current row
  std::uint64_t raised_ = 0;
  std::unordered_map<std::uint64_t, MatchPtr> matches_;  // by root
  std::deque<std::uint64_t> match_order_;
  ForgottenRoots forgotten_;  // a result of one of them is an alert that is missed
  std::deque<Finding> findings_;
  std::multimap<std::uint64_t, Finding*> by_root_;  // newest first within a root
  std::vector<Unclaimed> unclaimed_;                // of this epoch
  std::uint64_t missed_ = 0;
  std::optional<std::uint64_t> last_missed_;  // its root: what stems from it counts once
};

}  // namespace varpulis::hosting
