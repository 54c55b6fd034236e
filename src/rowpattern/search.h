#pragma once
// A depth-first search in the order of preference, which is suspended when it needs a row that has not arrived.
#include "rowpattern/program.h"

namespace varpulis::rowpattern {

struct Row {
  std::int64_t time = 0;
  Variables possible = 0;  // no condition is known to be false
  Variables certain = 0;   // all conditions are known to be true

  std::uint32_t values = 0, event = 0, bytes = 0;  // for the caller

  std::uint8_t variable = 0;  // in the current match
  bool is_excluded = false;
  std::uint16_t link = 0;  // see Dependencies::linked
  /// Identifies what conditions can see of the mapping up to this row; `parent`: up to the row before. 0: not mapped.
  std::uint32_t context = 0, parent = 0;
  std::uint64_t passed_joins = 0;  // after this row, in this context
};

/// The stored rows of one key, and the search in them. Rows are identified by their index.
struct Partition {
  struct Choice {
    std::uint32_t instruction = 0, row = 0;
  };

  std::vector<Row> rows;
  std::uint32_t start = 0;       // of the search
  std::uint32_t end = 0;         // the order of later rows is not yet final
  std::uint32_t ending_end = 0;  // no row from here on can end a match
  bool has_earlier_rows = false;
  bool is_searching = false;

  // A restart recomputes the remaining members.
  Choice at;  // after a match, `at.row` is its end
  std::vector<Choice> choices;
  std::uint32_t unchanged = 0;  // lowered to the offset from `start` of each row that is mapped again
  std::uint32_t furthest = 0, backtracks = 0;
  std::uint32_t contexts = 0, start_context = 0;
  std::optional<std::uint16_t> start_link;
  std::uint64_t passed_joins = 0;            // before the start row
  std::vector<std::uint64_t> further_joins;  // beyond 64: before the start row, then after each row

  [[nodiscard]] std::uint32_t size() const { return static_cast<std::uint32_t>(rows.size()); }
};

enum class Answer : std::uint8_t { no, yes, pending };

/// The rows that a search may read: with WITHIN, its partition ends at the deadline.
struct Horizon {
  std::int64_t deadline = INT64_MAX;
  bool is_complete = false;  // all rows up to the deadline have arrived

  [[nodiscard]] Answer has_row(const Partition& partition, std::uint32_t row) const {
    if (row < partition.end) return partition.rows[row].time <= deadline ? Answer::yes : Answer::no;
    return is_complete ? Answer::no : Answer::pending;
  }
};

class Conditions {
 public:
  virtual ~Conditions() = default;
  /// Whether the conditions of the variable hold to which the search has tentatively mapped the row.
  [[nodiscard]] virtual Answer test(std::uint32_t row) = 0;
  [[nodiscard]] virtual std::uint16_t start_link() { return 0; }
};

/// What the conditions depend on. It determines which failures remain valid.
struct Dependencies {
  Variables on_match = 0;  // their conditions read more than the neighbors of the current row
  Variables observed = 0;  // some condition can tell which rows are mapped to them
  bool has_deadline = false;
  /// A variable whose condition requires a value of its row to equal one of the start row. Row::link and
  /// Conditions::start_link() are hashes of the two, or 0 if only the condition can tell.
  Variables linked = 0;
};

/// Whether two such hashes prove that the values differ. Their top bit is the type, and comparing types is an error.
[[nodiscard]] constexpr bool links_differ(std::uint16_t a, std::uint16_t b) {
  return a != b && a != 0 && b != 0 && ((a ^ b) >> 15U) == 0;
}

/// Immutable; the state is in the partitions.
class Search {
 public:
  enum class Outcome : std::uint8_t { waiting, matched, failed, abandoned };
  /// For each start row, if conditions depend on the match. Other searches take polynomial time.
  static constexpr std::uint64_t backtracks_max = 1'000'000, backtracks_per_row = 100;

  /// `program` outlives the search.
  Search(const Program& program, Dependencies dependencies);

  /// Makes all appended rows visible.
  void expose_rows(Partition& partition) const;
  /// Requires `start < end`. After Outcome::matched, it returns the same until move_start() is called.
  [[nodiscard]] Outcome run(Partition& partition, Horizon horizon, Conditions& conditions) const;
  /// Prepares the search at `start`. Only a restart needs to call it.
  void begin(Partition& partition) const;
  void move_start(Partition& partition, std::uint32_t start, Outcome outcome) const;
  /// Removes the first rows between two searches, which changes the indexes of the others.
  void erase_rows(Partition& partition, std::uint32_t count) const;

 private:
  [[nodiscard]] bool is_hopeless(const Partition& partition) const;
  [[nodiscard]] Answer step(Partition& partition, Partition::Choice& at, Horizon horizon, Conditions& conditions) const;
  [[nodiscard]] Answer map_row(Partition& partition, std::uint32_t index, const Instruction& test,
                               Conditions& conditions) const;
  [[nodiscard]] bool enter_join(Partition& partition, std::uint32_t row, std::uint32_t join) const;
  void clear_further_joins(Partition& partition, std::size_t slot) const;

  const Program& program_;
  Dependencies dependencies_;
  bool shares_failures_;       // between start rows
  std::size_t further_words_;  // of Partition::further_joins for each row
};

}  // namespace varpulis::rowpattern
