#pragma once
// What a run found, for people on duty: matches with what became of them, messages of `.alert`, other outputs. Bounded memory.
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "catalog/alert.h"
#include "catalog/match_record.h"
#include "engine/engine.h"
#include "report/output_tables.h"

namespace varpulis::report {

/// A match, or an event that `.alert` told of.
struct Finding {
  static constexpr std::size_t outputs_max = 5, messages_max = 5;  // that are kept; further ones are counted

  std::string stream;
  EventTime time;
  std::shared_ptr<const catalog::MatchRecord> match;  // null: it stems from none
  std::vector<FoundOutput> outputs;
  std::vector<std::string> messages;
  std::uint64_t more = 0;      // outputs and messages that are not kept
  std::string held_back_by;    // what stopped the match: "`where(count(again) >= 2)` of SshBruteForce"; empty: nothing did
  std::uint64_t root = 0;      // data::Rows::root of what stems from it
  std::uint64_t number = 0;    // in the order in which they came
  catalog::SeverityLevel level = {};

  /// Whether the user is to be told of it.
  [[nodiscard]] bool is_alert() const { return !outputs.empty() || !messages.empty(); }
  /// 4 critical, 3 high, 2 medium or none, 1 low, 0 information.
  [[nodiscard]] int severity() const { return level.rank(); }
};
using FindingPtr = std::shared_ptr<Finding>;

/// Stands between the engine and its sink, and passes everything on.
class AlertLog final : public engine::OutputSink, public runtime::StageObserver {
 public:
  static constexpr std::size_t alerts_max = 200;     // the most severe, of these the latest
  static constexpr std::size_t held_back_max = 50;   // the latest
  static constexpr std::size_t waiting_max = 1'000;  // matches that may still come out, the latest

  /// All outlive it; `observer`: a further observer, or null.
  AlertLog(const plan::Plan& plan, engine::OutputSink& next, runtime::StageObserver* observer);
  /// Another version of the program takes over.
  void use(const plan::Plan& plan);
  /// Whether something behind a pattern can stop its matches: only then it has to look on while the engine runs.
  [[nodiscard]] bool has_to_look_on() const { return !behind_.empty(); }
  /// Whether the program has a pattern or an `.alert`: else all that it gives are outputs.
  [[nodiscard]] bool can_have_alerts() const { return can_have_alerts_; }

  /// Those whose outputs or messages came out, the most severe first, then the latest.
  [[nodiscard]] std::vector<FindingPtr> alerts() const;
  /// Matches that a condition behind the pattern stopped, the latest first.
  [[nodiscard]] std::vector<FindingPtr> held_back() const;
  [[nodiscard]] std::uint64_t alert_count() const { return alerts_dropped_ + count(&is_alert); }
  [[nodiscard]] std::uint64_t held_back_count() const { return held_back_dropped_ + count(&is_held_back); }
  /// Matches that only went into later results.
  [[nodiscard]] std::uint64_t absorbed_count() const { return absorbed_dropped_ + count(&is_absorbed); }
  /// Outputs that stem from no match.
  [[nodiscard]] const OutputTables& tables() const { return tables_; }

  void output(const data::Rows& rows, std::size_t begin, std::size_t count) override;
  void print(std::string_view line) override { next_.print(line); }
  void log(catalog::LogLevel level, std::string_view stream, std::string_view line) override { next_.log(level, stream, line); }
  void alert(std::string_view stream, std::string_view message, std::string_view webhook) override;
  void alert_origin(const catalog::AlertOrigin& origin) override;
  void warning(std::string_view stream, std::string_view message) override { next_.warning(stream, message); }
  void write(std::size_t sink, const data::Rows& rows, std::size_t begin, std::size_t count) override { next_.write(sink, rows, begin, count); }
  void match(const catalog::MatchRecord& record) override;
  void end_epoch(const engine::HandedOut& so_far) override;

  void stage_entered(std::string_view stream, const data::Rows& rows) override;
  void operator_ran(std::string_view stream, std::string_view op, std::size_t rows_in, std::size_t rows_out) override;
  void rows_passed(std::string_view stream, std::size_t op, const data::Rows& in, const data::Rows& out) override;
  void stage_left(std::string_view stream, const data::Rows& rows) override;

 private:
  static bool is_alert(const Finding& each) { return each.is_alert(); }
  static bool is_held_back(const Finding& each) { return !each.is_alert() && !each.held_back_by.empty(); }
  static bool is_absorbed(const Finding& each) { return !each.is_alert() && each.held_back_by.empty(); }
  [[nodiscard]] std::uint64_t count(bool (*is)(const Finding&)) const;
  [[nodiscard]] std::vector<FindingPtr> those(bool (*are)(const Finding&)) const;
  FindingPtr add(Finding finding);
  [[nodiscard]] FindingPtr find(std::uint64_t root, std::string_view stream) const;
  void forget();

  engine::OutputSink& next_;
  runtime::StageObserver* observer_;
  /// Operators that can stop matches, by stream; null where one cannot.
  std::map<std::string, std::vector<catalog::OperatorSpecPtr>, std::less<>> behind_;
  bool can_have_alerts_ = false;
  struct Stop {
    const catalog::OperatorSpec* by = nullptr;
    std::string_view stream;
  };
  std::unordered_map<std::uint64_t, Stop> stops_;  // of the epoch at hand, by root
  std::vector<FindingPtr> findings_;
  std::multimap<std::uint64_t, FindingPtr> by_root_;  // newest first within a root
  OutputTables tables_;
  std::uint64_t alerts_dropped_ = 0, held_back_dropped_ = 0, absorbed_dropped_ = 0;
  std::uint64_t numbers_ = 0;
  catalog::AlertOrigin next_alert_;
};

}  // namespace varpulis::report
