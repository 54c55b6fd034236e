#pragma once
// Traces the alerts of the run without faults back to their events.
#include <map>
#include <optional>
#include <set>
#include <string>

#include "chaos/aim.h"
#include "chaos/operator_inputs.h"
#include "compare/comparison.h"

namespace varpulis::chaos {

class Provenance {
 public:
  /// `of` outlives this. Events with one value of `clock_field` share a clock; if it is empty, those of one type do.
  Provenance(const compare::Contender& of, std::string clock_field, std::uint64_t seed)
      : of_(of), clock_field_(std::move(clock_field)), seed_(seed) {}

  /// All epochs of the run, each before its alerts.
  void add(const data::Epoch& epoch);
  void add(const compare::Alert& alert);
  /// After the run, once. Cost: a second pass, unless all alerts are events or matches that nothing else affects.
  [[nodiscard]] Result<Aim> finish(const compare::Setup& setup);

 private:
  struct AlertType {
    std::set<std::string, std::less<>> stages;  // that lead to it
    std::uint16_t restart_group = 0;            // 0: they keep no state
  };
  const AlertType& type_of(const compare::Alert& alert);
  /// Null for a position outside the input.
  [[nodiscard]] Target* target_at(std::uint64_t position);
  [[nodiscard]] std::uint32_t first_slot(std::uint64_t position) const;
  void add_restart_points(const compare::Alert& alert, std::uint16_t group);
  void add_origin(const compare::Alert& alert);
  void add_untraced_operators();
  void assign_restart_points();
  void count_and_number_clocks();

  const compare::Contender& of_;
  std::string clock_field_;
  std::uint64_t seed_;
  std::optional<std::uint64_t> first_position_;  // above 0 in a recording that begins with a state
  Aim aim_;
  std::map<std::string, std::uint32_t, std::less<>> clocks_;  // numbered in the order of their first events
  std::map<std::string, AlertType, std::less<>> types_;
  std::set<std::string, std::less<>> matching_stages_;      // whose matches became alerts
  std::set<std::string, std::less<>> truncated_stages_;     // with a match whose record omits events
  std::vector<std::vector<std::uint64_t>> restart_points_;  // positions in the input, by Target::restart_group - 1
  OperatorInputs inputs_;
};

}  // namespace varpulis::chaos
