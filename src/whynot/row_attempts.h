#pragma once
// Collects the matches and the nearest failed attempts of one MATCH_RECOGNIZE.
#include "catalog/row_pattern_observer.h"
#include "whynot/query_text.h"

namespace varpulis::whynot {

class RowAttempts;

/// Knows the rows of a pass by their roots.
class RowLineage {
 public:
  virtual ~RowLineage() = default;
  [[nodiscard]] virtual bool fits(std::uint64_t root) const = 0;
  [[nodiscard]] virtual std::uint64_t position(std::uint64_t root) const = 0;
  /// A match that contains a row that fits. `duration` is in ns.
  virtual void add_match(const RowAttempts& of, FoundMatch match, std::uint64_t duration,
                         std::span<const std::uint64_t> outputs) = 0;
  virtual void add_unmatched(std::uint64_t output) = 0;
};

class RowAttempts final : public catalog::RowPatternObserver {
 public:
  static constexpr std::size_t kept_max = 50;        // attempts, first rows that were rejected, and rejections of each
  static constexpr std::uint64_t ties_max = 20'000;  // attempts whose distance is computed to break a tie

  /// `text` and `lineage` outlive this. Without `explains`, it only reports matches.
  RowAttempts(const QueryText& text, const catalog::BoundOperator& op, RowLineage& lineage, bool explains);

  [[nodiscard]] bool wants_failures() const override { return explains_; }
  void attempted(const catalog::RowAttempt& attempt, catalog::RowAttemptDetails& details) override;
  void not_examined(std::uint64_t root) override;

  [[nodiscard]] const sql::MatchRecognize& syntax() const { return syntax_; }
  /// Whether any row that fits has arrived.
  [[nodiscard]] bool is_reached() const { return matches_ + runs_seen_ + not_opened_count_ + not_examined_ > 0; }
  [[nodiscard]] bool has_matched() const { return matches_ > 0; }
  [[nodiscard]] bool has_skipped() const { return skipped_ > 0; }
  [[nodiscard]] bool has_timed_out() const { return ends_.contains(catalog::PatternObserver::End::expired); }
  /// None: no attempt failed.
  [[nodiscard]] std::optional<Miss> nearest_miss() const;
  /// Sets the pattern, its variables and its attempts, of which all but the nearest are in Answer::forgotten.
  void conclude(Answer& answer) const;

 private:
  using Attempt = catalog::RowAttempt;
  using Details = catalog::RowAttemptDetails;

  void add_match(const Attempt& attempt);
  void add_run(const Attempt& attempt, Details& details);
  void add_not_opened(const Attempt& attempt, Details& details);
  void add_refusals(Run& run, const Attempt& attempt, Details& details) const;
  void describe(Run& run, const Attempt& attempt) const;
  [[nodiscard]] EventPtr event(const Attempt& attempt, const Details& details, std::size_t row) const;
  [[nodiscard]] Refusal refusal(EventPtr event, const Details::Rejection& rejection) const;
  [[nodiscard]] std::string step_text(std::size_t variable) const;
  [[nodiscard]] std::string skip_text() const;

  const QueryText& text_;
  sql::MatchRecognize syntax_;
  RowLineage& lineage_;
  bool explains_;
  std::vector<Run> runs_;  // the nearest first
  std::vector<Refusal> not_opened_;
  std::map<catalog::PatternObserver::End, std::uint64_t> ends_;
  std::uint64_t matches_ = 0, runs_seen_ = 0, not_opened_count_ = 0, not_examined_ = 0, skipped_ = 0, ties_ = 0;
};

}  // namespace varpulis::whynot
