#include "chaos/provenance.h"

#include <algorithm>
#include <limits>
#include <numeric>

#include "catalog/unknown_position.h"
#include "chaos/streams.h"
#include "data/compare.h"
#include "data/text.h"

namespace varpulis::chaos {
namespace {

bool stage_keeps_state(const plan::Stage& stage) { return std::ranges::any_of(stage.operators, &keeps_state); }

std::string clock_name(const data::Rows& rows, std::size_t i, std::string_view field) {
  if (field.empty()) return std::string(rows.type_of(i));
  const data::Column* const column = rows.batch->find(field);
  const data::Value value = column == nullptr ? data::Value() : column->value(rows.row(i));
  return value.is_missing() ? std::string() : data::display(value);
}

}  // namespace

void Provenance::add(const data::Epoch& epoch) {
  if (!first_position_) first_position_ = epoch.first_position;
  std::vector<std::size_t> next_row(epoch.types.size());
  for (std::uint32_t i = 0; i < epoch.positions; ++i) {
    Target& target = aim_.targets.emplace_back();
    const std::uint32_t type = epoch.type_of_position[i];
    if (type == data::Epoch::no_type) continue;
    target.is_event = true;
    const auto number = static_cast<std::uint32_t>(clocks_.size());
    target.clock =
        clocks_.try_emplace(clock_name(epoch.types[type], next_row[type]++, clock_field_), number).first->second;
  }
}

Target* Provenance::target_at(std::uint64_t position) {
  const std::uint64_t first = first_position_.value_or(0);
  return position >= first && position - first < aim_.targets.size() ? &aim_.targets[position - first] : nullptr;
}

std::uint32_t Provenance::first_slot(std::uint64_t position) const {
  // 31 bits, so that counting on from it does not wrap around.
  return static_cast<std::uint32_t>(data::mix_hash(data::mix_hash(seed_ + 1) + position) >> 33U);
}

const Provenance::AlertType& Provenance::type_of(const compare::Alert& alert) {
  const auto [entry, is_new] = types_.try_emplace(alert.type);
  AlertType& type = entry->second;
  if (!is_new) return type;
  const plan::Plan& plan = *of_.version.plan;
  type.stages = compare::stages_behind(plan, alert.type);
  // No stream names this type, so any of them may have made it.
  if (type.stages.empty()) {
    for (const plan::Stage& stage : plan.stages) type.stages.insert(stage.name);
  }
  const auto holds_its_state = [&](const plan::Stage& stage) {
    return type.stages.contains(stage.name) && stage_keeps_state(stage);
  };
  if (std::ranges::none_of(plan.stages, holds_its_state)) return type;
  if (restart_points_.size() < std::numeric_limits<std::uint16_t>::max()) restart_points_.emplace_back();
  type.restart_group = static_cast<std::uint16_t>(restart_points_.size());
  return type;
}

void Provenance::add(const compare::Alert& alert) {
  const std::uint16_t restart_group = type_of(alert).restart_group;
  if (alert.positions.empty()) return;
  if (restart_group != 0) add_restart_points(alert, restart_group);
  add_origin(alert);
  // The position of a row that a deadline made is that of an unrelated event.
  if (alert.origin.made && alert.origin.made->deadline) return;
  std::uint32_t slot = first_slot(alert.positions.front());
  for (const std::uint64_t position : alert.positions) {
    Target* const target = target_at(position);
    if (target != nullptr && target->is_event && target->evidence != Target::Evidence::traced) {
      target->evidence = Target::Evidence::traced;
      target->slot = slot;
    }
    ++slot;
  }
  aim_.match_size_max = std::max(aim_.match_size_max, alert.positions.size());
}

// A restart before the last event of an alert loses its partial match or open window. One after that event loses a
// pending absence, a held row, or the record by which `.throttle` and `.distinct` suppress the next alert.
void Provenance::add_restart_points(const compare::Alert& alert, std::uint16_t group) {
  if (aim_.targets.empty() || alert.positions.back() == catalog::unknown_position) return;
  const std::uint64_t first = first_position_.value_or(0);
  const std::uint64_t last = std::max(alert.positions.back(), first) - first;
  // An alert at the end of the input has the position after the last event.
  const std::uint64_t before = std::min<std::uint64_t>(last, aim_.targets.size() - 1);
  std::vector<std::uint64_t>& points = restart_points_[group - 1U];
  if (points.empty() || points.back() != before + 1) points.insert(points.end(), {before, before + 1});
}

void Provenance::add_origin(const compare::Alert& alert) {
  if (const std::shared_ptr<const catalog::MatchRecord>& match = alert.origin.match) {
    (match->left_out == 0 ? matching_stages_ : truncated_stages_).insert(match->stream);
  } else if (const std::shared_ptr<const compare::MadeRow>& made = alert.origin.made) {
    if (made->start) inputs_.add_window(*made, alert.time, first_slot(made->position));
    else inputs_.add_all(made->stage, made->op);
  }
}

// An origin names only the last pattern or window on the way of an alert. All other state on that way may have any of
// its input in it.
void Provenance::add_untraced_operators() {
  const plan::Plan& plan = *of_.version.plan;
  std::set<std::string_view> involved;
  for (const auto& [name, type] : types_) involved.insert(type.stages.begin(), type.stages.end());
  std::vector<bool> feeds_state(plan.stages.size());
  for (std::size_t rank = plan.stages.size(); rank-- > 0;) {
    const plan::Stage& stage = plan.stages[rank];
    if (!involved.contains(stage.name)) continue;
    bool is_followed = feeds_state[rank];
    for (std::size_t op = stage.operators.size(); op-- > 0;) {
      if (!keeps_state(stage.operators[op])) continue;
      const bool is_traced = inputs_.has_windows(stage.name, op) ||
                             (stage.operators[op].spec->pattern() && matching_stages_.contains(stage.name) &&
                              !truncated_stages_.contains(stage.name));
      if (std::exchange(is_followed, true) || !is_traced) inputs_.add_all(stage.name, op);
    }
    for (const std::uint32_t upstream : stage.upstream) feeds_state[upstream] = feeds_state[upstream] || is_followed;
    for (const std::uint32_t table : stage.tables) feeds_state[table] = true;
  }
}

// A point that several types of alert share belongs to the rarest, whose budget reaches all of its points first.
void Provenance::assign_restart_points() {
  std::vector<std::size_t> groups(restart_points_.size());
  std::iota(groups.begin(), groups.end(), std::size_t{0});
  std::ranges::stable_sort(groups, {}, [&](std::size_t group) { return restart_points_[group].size(); });
  aim_.restart_points.resize(groups.size());
  for (const std::size_t group : groups) {
    for (const std::uint64_t position : restart_points_[group]) {
      if (position == 0 || position >= aim_.targets.size() || aim_.targets[position].restart_group != 0) continue;
      aim_.targets[position].restart_group = static_cast<std::uint16_t>(group + 1);
      ++aim_.restart_points[group];
    }
  }
}

void Provenance::count_and_number_clocks() {
  constexpr std::uint32_t unnumbered = std::numeric_limits<std::uint32_t>::max();
  std::vector<std::uint32_t> numbers(clocks_.size(), unnumbered);
  const auto number_and_count = [&](Target::Evidence evidence) {
    std::uint64_t count = 0;
    for (const Target& target : aim_.targets) {
      if (!target.is_event || target.evidence != evidence) continue;
      if (numbers[target.clock] == unnumbered) numbers[target.clock] = aim_.clocks++;
      ++count;
    }
    return count;
  };
  aim_.traced = number_and_count(Target::Evidence::traced);
  aim_.contributing = aim_.traced + number_and_count(Target::Evidence::possible);
  aim_.contributing_clocks = aim_.clocks;
  aim_.events = aim_.contributing + number_and_count(Target::Evidence::none);
  for (Target& target : aim_.targets) target.clock = target.is_event ? numbers[target.clock] : 0;
}

Result<Aim> Provenance::finish(const compare::Setup& setup) {
  add_untraced_operators();
  const auto mark = [&](std::uint64_t position, Target::Evidence evidence, std::uint32_t slot) {
    Target* const target = target_at(position);
    if (target == nullptr || !target->is_event || evidence < target->evidence) return;
    target->evidence = evidence;
    target->slot = slot;
  };
  VARPULIS_CHECK(inputs_.find_events(of_, setup, mark));
  assign_restart_points();
  count_and_number_clocks();
  return std::move(aim_);
}

}  // namespace varpulis::chaos
