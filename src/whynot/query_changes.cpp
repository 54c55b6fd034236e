#include "whynot/query_changes.h"

#include <charconv>

#include "data/compare.h"
#include "data/text.h"
#include "sql/constants.h"
#include "whynot/changes.h"

namespace varpulis::whynot {
namespace {

class QueryChanges {
 public:
  QueryChanges(const Case& of, const engine::Compilation& program, const Setting& setting, const QueryInspection& seen,
               Answer& answer)
      : of_(of),
        program_(program),
        setting_(setting),
        text_(seen.text()),
        pattern_(seen.described()),
        answer_(answer) {}

  Result<void> run() {
    if (pattern_ != nullptr && pattern_->attempts->is_reached()) {
      const RowAttempts& attempts = *pattern_->attempts;
      if (attempts.has_timed_out()) VARPULIS_CHECK(try_within(attempts.syntax()));
      if (attempts.has_skipped()) VARPULIS_CHECK(try_skip(attempts.syntax()));
      if (!answer_.runs.empty()) VARPULIS_CHECK(try_quantifiers(attempts.syntax()));
    }
    for (const Stop& stop : answer_.stops) VARPULIS_CHECK(try_reasons(stop.reasons, Change::Kind::filter));
    for (const Run& run : answer_.runs) {
      if (run.nearest) VARPULIS_CHECK(try_reasons(run.nearest->reasons, Change::Kind::condition));
      for (const Refusal& each : run.refusals) VARPULIS_CHECK(try_reasons(each.reasons, Change::Kind::condition));
    }
    for (const Refusal& each : answer_.not_opened) VARPULIS_CHECK(try_reasons(each.reasons, Change::Kind::condition));
    if (answer_.changes_tried >= changes_tried_max) {
      answer_.notes.push_back(
          fmt::format("further changes were not tried: the limit of {} input scans was reached", changes_tried_max));
    }
    std::ranges::stable_sort(answer_.changes, {}, &Change::cost);
    return {};
  }

 private:
  /// Greater than that of any change of an amount.
  static constexpr double cost_of_removal = 1e300;

  struct Trial {
    std::optional<QueryInspection::Emitted> emitted;
    std::optional<std::uint64_t> shortest;  // of the matches of the described pattern
  };

  Result<Trial> trial(const Edit& edit) {
    if (answer_.changes_tried >= changes_tried_max) return Trial{};
    ++answer_.changes_tried;
    const engine::Compilation changed = compile(of_, &program_, {edit});
    if (!changed.plan) return Trial{};
    QueryInspection pass(changed, answer_.rule, setting_, false);
    VARPULIS_CHECK(pass.run(of_));
    Trial result{.emitted = pass.emitted(), .shortest = {}};
    for (const QueryInspection::Pattern& each : pass.patterns()) {
      if (pattern_ != nullptr && each.depth == pattern_->depth && each.stream == pattern_->stream)
        result.shortest = each.shortest;
    }
    return result;
  }

  void add(Change::Kind kind, std::string text, const QueryInspection::Emitted& emitted, double cost) {
    answer_.changes.push_back(
        {.kind = kind, .text = std::move(text), .time = emitted.time, .positions = emitted.positions, .cost = cost});
  }

  /// Whether the edit produces output.
  Result<bool> try_edit(const Edit& edit, Change::Kind kind, std::string text, double cost) {
    VARPULIS_TRY(const Trial found, trial(edit));
    if (found.emitted) add(kind, std::move(text), *found.emitted, cost);
    return found.emitted.has_value();
  }

  /// A greedy pattern uses all the time that it gets, so the limit shrinks in a few steps.
  Result<void> try_within(const sql::MatchRecognize& syntax) {
    constexpr std::uint64_t endless = 36'500 * ns_per_day;
    constexpr int rounds_max = 4;
    if (!syntax.within) return {};
    const SourceSpan at = syntax.within->at;
    const auto written = static_cast<std::uint64_t>(syntax.within->amount);
    std::uint64_t limit = endless;
    for (int round = 0; round < rounds_max; ++round) {
      VARPULIS_TRY(const Trial found, trial({.at = at, .text = sql::interval_literal(limit - 1)}));
      if (!found.emitted || !found.shortest || *found.shortest <= written) break;
      limit = *found.shortest;
    }
    if (limit == endless) return {};
    const std::string literal = sql::interval_literal(limit);
    const double cost = static_cast<double>(limit) / static_cast<double>(std::max<std::uint64_t>(written, 1)) - 1;
    const std::string text = fmt::format("`WITHIN {}` instead of `WITHIN {}`", literal, text_.quote(at));
    VARPULIS_CHECK(try_edit({.at = at, .text = literal}, Change::Kind::bound, text, cost));
    return {};
  }

  Result<void> try_skip(const sql::MatchRecognize& syntax) {
    const std::span<const sql::Token> before =
        text_.tokens({.file = syntax.at.file, .begin = syntax.at.begin, .end = syntax.pattern_at.begin});
    SourceSpan at = before.back().at;  // the keyword PATTERN
    for (std::size_t i = 0; i + 2 < before.size(); ++i) {
      if (before[i].text == "AFTER" && before[i + 1].text == "MATCH" && before[i + 2].text == "SKIP")
        at.begin = before[i].at.begin;
    }
    VARPULIS_CHECK(try_edit({.at = at, .text = "AFTER MATCH SKIP TO NEXT ROW PATTERN"}, Change::Kind::policy,
                            "with `AFTER MATCH SKIP TO NEXT ROW`", cost_of_removal));
    return {};
  }

  /// Lowers the minimum of each `{n}` and `{n,m}` to the largest number that is enough.
  Result<void> try_quantifiers(const sql::MatchRecognize& syntax) {
    const std::span<const sql::Token> tokens = text_.tokens(syntax.pattern_at);
    for (std::size_t i = 1; i + 1 < tokens.size(); ++i) {
      const sql::Token& count = tokens[i + 1];
      if (tokens[i].kind != sql::Token::Kind::symbol || tokens[i].text != "{" || count.kind != sql::Token::Kind::number)
        continue;
      std::uint64_t written = 0;
      std::from_chars(count.text.data(), count.text.data() + count.text.size(), written);
      const std::uint64_t lower = most_rows(syntax, tokens[i - 1], written);
      if (lower == 0) continue;
      const std::string text =
          fmt::format("`PATTERN {}{}{}`",
                      text_.quote({.file = count.at.file, .begin = syntax.pattern_at.begin, .end = count.at.begin}),
                      lower, text_.quote({.file = count.at.file, .begin = count.at.end, .end = syntax.pattern_at.end}));
      VARPULIS_CHECK(try_edit({.at = count.at, .text = std::to_string(lower)}, Change::Kind::count,
                              fmt::format("{} instead of `PATTERN {}`", text, text_.quote(syntax.pattern_at)),
                              static_cast<double>(written - lower) / static_cast<double>(written)));
    }
    return {};
  }

  /// The most rows below `written` that an attempt mapped to the repeated variable. Of a group, one repetition less.
  [[nodiscard]] std::uint64_t most_rows(const sql::MatchRecognize& syntax, const sql::Token& repeated,
                                        std::uint64_t written) const {
    const auto variable = std::ranges::find(syntax.variables, repeated.text, &sql::Identifier::canonical);
    if (variable == syntax.variables.end()) return std::max<std::uint64_t>(written, 1) - 1;
    std::uint64_t most = 0;
    for (const Run& run : answer_.runs) {
      const auto taken = run.taken.find(static_cast<std::uint32_t>(variable - syntax.variables.begin()));
      if (taken != run.taken.end() && taken->second < written) most = std::max(most, taken->second);
    }
    return most;
  }

  /// The edit that moves a constant threshold to the value that failed it.
  [[nodiscard]] std::optional<Edit> threshold_edit(const Reason& reason) const {
    const sema::SqlConjunct* const conjunct = text_.conjunct_of(reason);
    if (conjunct == nullptr || !reason.distance) return std::nullopt;
    const bool is_between = conjunct->comparison == "between";
    const bool is_mirrored = !is_between && sema::is_sql_constant(*conjunct->operands.front());
    const data::Value& value = is_mirrored ? reason.right : reason.left;
    if (!value.is_number() && value.kind() != data::Kind::duration) return std::nullopt;
    const std::string literal = value.is_number() ? data::display(value) : sql::interval_literal(value.as_duration());
    const std::string tested = text_.quote(conjunct->operands[is_mirrored ? 1 : 0]->at);
    if (is_between) {
      const bool is_low = data::order(reason.left, reason.right) == std::partial_ordering::less;
      return Edit{
          .at = conjunct->whole->at,
          .text = fmt::format("{} BETWEEN {} AND {}", tested, is_low ? literal : text_.quote(conjunct->operands[1]->at),
                              is_low ? text_.quote(conjunct->operands[2]->at) : literal)};
    }
    if (!is_mirrored && !sema::is_sql_constant(*conjunct->operands.back())) return std::nullopt;
    const bool is_minimum = conjunct->comparison.starts_with('>') != is_mirrored;
    return Edit{.at = conjunct->whole->at, .text = fmt::format("{} {} {}", tested, is_minimum ? ">=" : "<=", literal)};
  }

  /// Each conjunct is tried once, with its nearest failure.
  Result<void> try_reasons(const std::vector<Reason>& reasons, Change::Kind kind) {
    for (const Reason& reason : reasons) {
      if (!reason.at || !tried_.insert(*reason.at).second) continue;
      if (const std::optional<Edit> edit = threshold_edit(reason)) {
        const std::string text = fmt::format("`{}` instead of `{}`", edit->text, reason.text);
        VARPULIS_TRY(const bool is_enough, try_edit({.at = edit->at, .text = " " + edit->text + " "}, kind, text,
                                                    reason.distance.value_or(0)));
        if (is_enough) continue;
      }
      VARPULIS_CHECK(try_edit({.at = *reason.at, .text = " true "}, kind, fmt::format("without `{}`", reason.text),
                              cost_of_removal));
    }
    return {};
  }

  const Case& of_;
  const engine::Compilation& program_;
  const Setting& setting_;
  const QueryText& text_;
  const QueryInspection::Pattern* pattern_;  // null: there is none
  Answer& answer_;
  std::set<SourceSpan> tried_;
};

}  // namespace

Result<void> find_query_changes(const Case& of, const engine::Compilation& program, const Setting& setting,
                                const QueryInspection& seen, Answer& answer) {
  return QueryChanges(of, program, setting, seen, answer).run();
}

}  // namespace varpulis::whynot
