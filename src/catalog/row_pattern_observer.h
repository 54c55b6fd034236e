#pragma once
// What MATCH_RECOGNIZE reports about each start row, to explain a missing match.
#include "catalog/operator.h"
#include "rowpattern/program.h"

namespace varpulis::catalog {

/// The match from one start row or, if there is none, the mapping that came nearest to the end of the pattern.
struct RowAttempt {
  enum class End : std::uint8_t { matched, rejected, within, input_ended, abandoned };
  struct Row {
    std::uint64_t root = 0;
    EventTime time;
    std::uint32_t variable = 0;
  };

  End end = End::matched;
  std::vector<Row> rows;               // the mapped ones, then the next row of the partition if it has arrived
  std::size_t length = 0;              // of the mapping
  std::vector<std::uint64_t> outputs;  // the roots of the result rows; without a match, of WITH UNMATCHED ROWS
  std::size_t skipped = 0;             // rows after the first at which AFTER MATCH SKIP allows no attempt
  // Without a match:
  std::uint32_t steps = 0;  // required rows of the pattern that it has
  rowpattern::Variables expected = 0;
  bool expects_end = false;  // of the partition
  EventTime deadline;        // of WITHIN
};

/// Computes the details of the current attempt on request.
class RowAttemptDetails {
 public:
  struct Failure {
    const Conjunct* conjunct = nullptr;
    data::Value left, right;
    std::string why;  // of a condition without a value
  };
  struct Rejection {
    std::size_t row = 0;  // in RowAttempt::rows
    std::uint32_t variable = 0;
    bool is_needed = false;  // the variable would have brought the attempt nearer to a match
    std::vector<Failure> failures;
  };

  virtual ~RowAttemptDetails() = default;
  [[nodiscard]] virtual data::Rows event(std::size_t row) const = 0;
  /// Of the row after the mapping, and of the last rows that came while the attempt made no progress.
  [[nodiscard]] virtual std::vector<Rejection> rejections() = 0;
};

class RowPatternObserver {
 public:
  virtual ~RowPatternObserver() = default;
  /// False: only matches are reported in full, which saves a second search for each other start row.
  [[nodiscard]] virtual bool wants_failures() const = 0;
  virtual void attempted(const RowAttempt& attempt, RowAttemptDetails& details) = 0;
  /// A start row failed, and was not searched again because that would take quadratic time.
  virtual void not_examined(std::uint64_t root) = 0;
};

/// The specification of MATCH_RECOGNIZE.
class ObservableRowPattern {
 public:
  virtual ~ObservableRowPattern() = default;
  /// The same operator, which reports to `observer`. It requires a plan with explanations.
  [[nodiscard]] virtual OperatorSpecPtr observed_by(RowPatternObserver& observer) const = 0;
};

}  // namespace varpulis::catalog
