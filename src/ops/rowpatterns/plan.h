#pragma once
// What the operator derives once from a bound MATCH_RECOGNIZE.
#include <map>

#include "catalog/row_pattern.h"
#include "catalog/row_pattern_observer.h"
#include "rowpattern/search.h"

namespace varpulis::ops::rowpatterns {

using rowpattern::Answer;
using rowpattern::Reading;
using rowpattern::Row;
using rowpattern::Variables;

class Plan {
 public:
  static constexpr std::uint32_t none = UINT32_MAX;

  explicit Plan(catalog::BoundRowPattern of, catalog::RowPatternObserver* observed_by = nullptr);

  [[nodiscard]] bool has_all_rows() const { return clause.rows != rowpattern::RowsPerMatch::one; }
  [[nodiscard]] bool keeps_events() const {
    return has_all_rows() || observer != nullptr || bound.description->records_matches;
  }
  [[nodiscard]] bool has_deadlines() const { return clause.within || !clause.tie_breakers.empty(); }

  catalog::BoundRowPattern bound;
  const rowpattern::Clause& clause;
  catalog::RowPatternObserver* observer;                // null: there is none
  std::vector<catalog::ExpressionPtr> stored;           // the row expressions whose values are stored, each once
  std::vector<std::uint32_t> field_of;                  // by row expression: its index in `stored`, or none
  std::vector<std::vector<std::uint32_t>> readings_of;  // by formula
  std::vector<std::uint32_t> measured;                  // the readings of all measures
  std::vector<Variables> sets;                          // of the readings, each once, without all_variables
  std::vector<std::uint32_t> set_of;                    // by reading: its index in `sets`, or none
  rowpattern::Dependencies dependencies;
  std::uint32_t history = 0;  // the rows before a match that PREV can reach
  /// The row expressions that Dependencies::linked compares.
  std::uint32_t link_of_row = none, link_of_start = none;
  bool measures_look_ahead = false;
  bool keeps_keys = false;  // a partition has state even without rows
  /// A row that cannot begin a match has no effect on an empty partition.
  bool ignores_idle_rows = false;

 private:
  void add_formula(std::uint32_t formula, Variables current);
  void add_reading(std::uint32_t index, Variables current);
  void add_dependencies(std::uint32_t formula, Variables defined);
  void find_link();
  void store(std::uint32_t expression);

  std::map<std::string_view, std::uint32_t> reading_named_;
};

}  // namespace varpulis::ops::rowpatterns
