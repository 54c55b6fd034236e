#include "chaos/lots.h"

#include <algorithm>
#include <bit>
#include <cmath>

#include "data/compare.h"

namespace varpulis::chaos {
namespace {

enum Purpose : std::uint64_t { for_hit = 1, for_delay, for_sender, for_clock, for_slot };

// Aimed restarts in one round, on average: each costs a new engine, and a checkpoint when the advice is tested.
constexpr double aimed_restarts = 40, aimed_restarts_of_type_min = 4;

}  // namespace

std::uint64_t rounds_for_share(double share) {
  constexpr double rounding_error = 1e-9, rounds_most = 1e9;
  return static_cast<std::uint64_t>(std::min(std::ceil(1 / share - rounding_error), rounds_most));
}

std::uint64_t rounds_for_clocks(std::uint64_t clocks) {
  return std::uint64_t{2} * static_cast<std::uint32_t>(std::bit_width(std::max<std::uint64_t>(clocks, 2) - 1));
}

std::uint64_t rounds_for_aim(const Disturbance& disturbance) {
  const Aim& aim = *disturbance.aim;
  if (disturbance.fault == Fault::restart || aim.contributing == 0) return 1;
  if (disturbance.fault == Fault::clocks) {
    const bool has_senders = disturbance.clocks == Disturbance::Clocks::two_by_lot;
    return rounds_for_clocks(has_senders ? aim.match_size_max : aim.contributing_clocks);
  }
  const double affordable = disturbance.share * static_cast<double>(aim.events) / static_cast<double>(aim.contributing);
  const std::uint64_t rounds = std::max<std::uint64_t>(rounds_for_share(affordable), aim.match_size_max);
  return rounds + rounds % 2;  // Fault::reordered uses them in pairs
}

double Lots::lot(std::uint64_t of, std::uint64_t purpose) const {
  const std::uint64_t bits = data::mix_hash(data::mix_hash(data::mix_hash(disturbance_.seed + 1) + purpose) + of);
  return std::ldexp(static_cast<double>(bits >> 11U), -53);
}

double Lots::share_of(Target::Evidence evidence) const {
  if (evidence == Target::Evidence::none) return disturbance_.share;
  std::uint32_t rounds = disturbance_.rounds;
  if (disturbance_.fault == Fault::reordered) rounds -= rounds % 2;
  // Events keep their order if all of them are delayed.
  if (disturbance_.fault == Fault::reordered || disturbance_.fault == Fault::late) rounds = std::max(rounds, 2U);
  const std::uint64_t count = evidence == Target::Evidence::traced ? aim_.traced : aim_.contributing;
  // One round hits no more of them than the share of all events.
  const double affordable = disturbance_.share * static_cast<double>(aim_.events) / static_cast<double>(count);
  return std::max(disturbance_.share, std::min(1.0 / rounds, affordable));
}

bool Lots::is_in_turn(double ticket, double share) const {
  const double behind = ticket - static_cast<double>(disturbance_.round % rounds_for_share(share)) * share;
  return behind - std::floor(behind) < share;
}

double Lots::drawn(std::uint64_t position, double share) const {
  // Once all lots were taken, they are drawn again.
  return lot(position, for_hit + (disturbance_.round / rounds_for_share(share) << 8U));
}

bool Lots::restarts_before(std::uint64_t position) const {
  if (position == 0) return false;
  const Target target = aim_.at(position);
  double share = disturbance_.share;
  if (target.restart_group != 0) {
    // Each type of alert has its own budget, so that a frequent one does not crowd out a rare one.
    const double budget =
        std::max(aimed_restarts / static_cast<double>(aim_.restart_points.size()), aimed_restarts_of_type_min);
    const auto points = static_cast<double>(aim_.restart_points[target.restart_group - 1U]);
    share = std::max(share, std::min(1.0 / disturbance_.rounds, budget / points));
  } else if (!target.is_event) {
    return false;
  }
  return is_in_turn(drawn(position, share), share);
}

bool Lots::is_hit(std::uint64_t position) const {
  if (disturbance_.fault == Fault::restart) return restarts_before(position);
  const Target target = aim_.at(position);
  const bool swaps = disturbance_.fault == Fault::reordered;
  // An event also moves if the one before it is hit.
  const double share = share_of(swaps ? std::max(target.evidence, aim_.at(position + 1).evidence) : target.evidence);
  const std::uint64_t turns = rounds_for_share(share);
  double ticket = drawn(position, share);
  if (swaps || (target.evidence == Target::Evidence::traced && disturbance_.round < turns)) {
    // Neighbours cannot both be swapped with their successors in one round, so even and odd positions alternate.
    const std::uint64_t slot =
        swaps ? 2 * static_cast<std::uint64_t>(std::ldexp(ticket, 31)) + (position + disturbance_.seed) % 2
              : target.slot;
    // The margin keeps rounding errors from moving the lot into the next round.
    constexpr double margin = 1e-6;
    const double within = std::clamp(lot(position, for_slot), margin, 1 - margin);
    ticket = (static_cast<double>(slot % turns) + within) / static_cast<double>(turns);
  }
  return is_in_turn(ticket, share);
}

std::int64_t Lots::delay(std::uint64_t position) const {
  const Target::Evidence evidence = aim_.at(position).evidence;
  if (evidence != Target::Evidence::none && disturbance_.round < rounds_for_share(share_of(evidence)))
    return disturbance_.delay;
  const double sooner = static_cast<double>(disturbance_.delay) * lot(position, for_delay) / 2;
  return disturbance_.delay - static_cast<std::int64_t>(sooner);
}

// Each pair of rounds takes another bit of the clocks' numbers, so any two clocks differ in some pair, and those with
// low numbers in an early one. The second round of a pair has the other clocks ahead.
bool Lots::is_ahead(std::uint64_t position) const {
  const Target target = aim_.at(position);
  const std::uint64_t pair = disturbance_.round / 2;
  const bool has_senders = disturbance_.clocks == Disturbance::Clocks::two_by_lot;
  std::uint64_t side = 0;
  if (has_senders &&
      (target.evidence != Target::Evidence::traced || 2 * pair >= rounds_for_clocks(aim_.match_size_max)))
    side = lot(position, for_sender + (pair << 8U)) < 0.5 ? 0 : 1;
  else if (has_senders) side = target.slot >> pair;
  else if (2 * pair < rounds_for_clocks(aim_.clocks)) side = target.clock >> pair;
  else side = lot(target.clock, for_clock + (pair << 8U)) < 0.5 ? 0 : 1;
  return (side + disturbance_.round) % 2 == 1;
}

}  // namespace varpulis::chaos
