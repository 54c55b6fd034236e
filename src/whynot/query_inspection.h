#pragma once
// One pass for a rule that uses SQL: Inspection follows the rows, and this adds what is particular to SQL.
#include <deque>

#include "whynot/inspection.h"
#include "whynot/row_attempts.h"

namespace varpulis::whynot {

class QueryInspection final : public Spectator, private RowLineage {
 public:
  /// A row that the rule emitted for the question.
  struct Emitted {
    EventTime time;
    std::vector<std::uint64_t> positions;
  };
  struct Pattern {
    std::string stream;
    std::int64_t depth = 0;  // as Stop::depth
    std::unique_ptr<RowAttempts> attempts;
    std::vector<FoundMatch> matches = {};
    std::optional<std::uint64_t> shortest = {};  // the duration of a match, in ns
  };

  /// `program` is compiled for this pass alone, and all arguments outlive this. Without `explains`, failed attempts
  /// are not examined.
  QueryInspection(const engine::Compilation& program, std::string_view rule, const Setting& setting, bool explains);

  [[nodiscard]] Result<void> run(const Case& of);
  /// Of the patterns, the answer describes the last one that a fitting row reached.
  void conclude(Answer& answer);

  [[nodiscard]] const QueryText& text() const { return text_; }
  /// In the order of the stages.
  [[nodiscard]] const std::deque<Pattern>& patterns() const { return patterns_; }
  /// The one that the answer describes; null if there is none.
  [[nodiscard]] const Pattern* described() const;
  /// The first one; none if the rule emitted nothing for the question.
  [[nodiscard]] const std::optional<Emitted>& emitted() const { return emitted_; }

  bool before(const data::Epoch& epoch) override { return inspection_.before(epoch); }
  void use_tables(const catalog::TableAccess* tables) override { inspection_.use_tables(tables); }
  void match(const catalog::MatchRecord& record) override;
  void rows_passed(std::string_view stream, std::size_t op, const data::Rows& in, const data::Rows& out) override;
  void stage_left(std::string_view stream, const data::Rows& rows) override;

 private:
  /// Of an operator that holds rows or makes new ones.
  struct Flow {
    std::unordered_set<std::uint64_t> held;  // roots that fit and have not left it
    std::uint64_t consumed = 0, produced = 0;
    std::set<std::string> lacking;  // the columns of the condition that its results lack
  };

  [[nodiscard]] bool fits(std::uint64_t root) const override { return inspection_.fits(root); }
  [[nodiscard]] std::uint64_t position(std::uint64_t root) const override;
  void add_match(const RowAttempts& of, FoundMatch match, std::uint64_t duration,
                 std::span<const std::uint64_t> outputs) override;
  void add_unmatched(std::uint64_t output) override { unmatched_.insert(output); }

  void observe(plan::Stage& stage);
  std::set<std::string> follow_results(std::string_view stream, const data::Rows& rows);
  void note_stopped_matches(const plan::Stage& stage, std::size_t op, const data::Rows& in, const data::Rows& out);
  void add_flows(Answer& answer) const;

  const Setting& setting_;
  bool explains_;
  QueryText text_;
  std::shared_ptr<plan::Plan> plan_;
  const plan::Stage& rule_;
  Inspection inspection_;
  std::map<std::string_view, const plan::Stage*> stages_;  // the rule and those before it
  std::deque<Pattern> patterns_;
  std::unordered_map<std::uint64_t, std::pair<Pattern*, std::size_t>> match_of_root_;
  std::unordered_map<std::uint64_t, std::uint64_t> positions_;  // of the rows that are no input events
  std::unordered_set<std::uint64_t> unmatched_;
  std::map<std::pair<std::uint32_t, std::size_t>, Flow> flows_;  // by stage and operator
  std::optional<Emitted> emitted_;
  std::uint64_t emitted_count_ = 0;
};

}  // namespace varpulis::whynot
