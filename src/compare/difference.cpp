#include "compare/difference.h"

#include <algorithm>
#include <map>
#include <set>

#include "base/digits.h"

namespace varpulis::compare {
namespace {

struct Numbered {
  std::uint64_t number = 0;  // in the order of its run; unique across both runs
  Alert alert;
};

/// The alerts of one run that wait for their equals, by content and subject.
using Waiting = std::multimap<std::string, Numbered>;

std::vector<Numbered> in_order(Waiting waiting) {
  std::vector<Numbered> alerts;
  alerts.reserve(waiting.size());
  for (auto& [key, each] : waiting) alerts.push_back(std::move(each));
  std::ranges::sort(alerts, {}, &Numbered::number);
  return alerts;
}

/// Takes the alerts with equal keys out of both, the first with the first. An empty key has no partner.
std::vector<std::pair<Numbered, Numbered>> take_pairs(std::vector<Numbered>& before, std::vector<Numbered>& after,
                                                      const std::function<std::string(const Alert&)>& key_of) {
  std::vector<std::pair<Numbered, Numbered>> pairs;
  if (before.empty() || after.empty()) return pairs;
  std::multimap<std::string, std::size_t> open;
  for (std::size_t i = 0; i < before.size(); ++i) {
    if (std::string key = key_of(before[i].alert); !key.empty()) open.emplace(std::move(key), i);
  }
  std::vector<bool> is_taken(before.size());
  std::vector<Numbered> left_before, left_after;
  for (Numbered& each : after) {
    const auto [partner, end] = open.equal_range(key_of(each.alert));
    if (partner == end) {
      left_after.push_back(std::move(each));
      continue;
    }
    is_taken[partner->second] = true;
    pairs.emplace_back(std::move(before[partner->second]), std::move(each));
    open.erase(partner);
  }
  for (std::size_t i = 0; i < before.size(); ++i) {
    if (!is_taken[i]) left_before.push_back(std::move(before[i]));
  }
  before = std::move(left_before);
  after = std::move(left_after);
  return pairs;
}

/// Each effect has the number of its alert.
std::vector<Numbered> split_into_effects(std::vector<Numbered> alerts) {
  std::vector<Numbered> effects;
  effects.reserve(alerts.size());
  for (Numbered& each : alerts) {
    for (Alert& effect : effects_of(std::move(each.alert)))
      effects.push_back({.number = each.number, .alert = std::move(effect)});
  }
  return effects;
}

/// Pairs the effects of alerts that have no equal, and joins those with one fate into alerts again.
class EffectPairing {
 public:
  EffectPairing(std::vector<Numbered> before, std::vector<Numbered> after, const Ignored& ignored)
      : before_(split_into_effects(std::move(before))),
        after_(split_into_effects(std::move(after))),
        ignored_(ignored) {}

  void add_to(Difference& found) {
    pair([&](const Alert& each) { return content_of(each, ignored_) + subject_of(each); });
    // A sink receives the same, whichever stream sends it.
    pair([&](const Alert& each) {
      if (each.deliveries.empty()) return std::string();
      return fmt::format("{}{} {}", content_of(each.deliveries.front(), ignored_), ignored_.time ? 0 : each.time.ns,
                         occasion_of(each));
    });
    pair([](const Alert& each) { return channel_of(each) + subject_of(each); }, true);
    pair([&](const Alert& each) { return content_of(each, ignored_) + rough_subject_of(each); });
    pair([](const Alert& each) { return channel_of(each) + rough_subject_of(each); }, true);
    std::set<std::uint64_t> same, changed;  // numbers in the earlier run
    for (auto& [numbers, each] : pairs_) {
      (each.has_changed ? changed : same).insert(numbers.second);
      if (each.has_changed) found.alerts.push_back(std::move(each.alerts));
    }
    for (const std::uint64_t number : same) found.same += changed.contains(number) ? 0U : 1U;
    add_unpaired(before_, &Differing::before, found);
    add_unpaired(after_, &Differing::after, found);
  }

 private:
  struct Pair {
    Differing alerts;
    bool has_changed = false;
  };

  void pair(const std::function<std::string(const Alert&)>& key_of, bool has_changed = false) {
    for (auto& [earlier, later] : take_pairs(before_, after_, key_of)) {
      Pair& own = pairs_[{later.number, earlier.number}];
      own.has_changed = own.has_changed || has_changed;
      paired_.insert({earlier.number, later.number});
      add_effect(own.alerts.before, std::move(earlier.alert));
      add_effect(own.alerts.after, std::move(later.alert));
    }
  }

  /// The effects of one alert are adjacent.
  void add_unpaired(std::vector<Numbered>& effects, std::optional<Alert> Differing::* side, Difference& found) const {
    for (std::size_t i = 0; i < effects.size(); ++i) {
      if (i == 0 || effects[i].number != effects[i - 1].number)
        found.alerts.emplace_back().is_partial = paired_.contains(effects[i].number);
      add_effect(found.alerts.back().*side, std::move(effects[i].alert));
    }
  }

  std::vector<Numbered> before_, after_;  // without a partner so far
  const Ignored& ignored_;
  std::map<std::pair<std::uint64_t, std::uint64_t>, Pair>
      pairs_;                       // by number in the later run, then in the earlier one
  std::set<std::uint64_t> paired_;  // numbers of alerts with a paired effect
};

}  // namespace

std::string_view name(Fate fate) { return fate == Fate::gained ? "gained" : fate == Fate::lost ? "lost" : "changed"; }

std::uint64_t Difference::count(Fate fate) const {
  return static_cast<std::uint64_t>(std::ranges::count(alerts, fate, &Differing::fate));
}

Result<Difference> difference(Run& before, Run& after, const Ignored& ignored) {
  Difference found;
  Waiting of_before, of_after;
  std::uint64_t number = 0;
  while (!before.is_over() || !after.is_over()) {
    const bool is_before = after.is_over() || (!before.is_over() && before.positions() <= after.positions());
    Waiting& own = is_before ? of_before : of_after;
    Waiting& other = is_before ? of_after : of_before;
    VARPULIS_TRY(std::vector<Alert> alerts, (is_before ? before : after).step());
    for (Alert& alert : alerts) {
      std::string key = content_of(alert, ignored) + subject_of(alert);
      if (const auto equal = other.find(key); equal != other.end()) {
        other.erase(equal);
        ++found.same;
      } else {
        own.emplace(std::move(key), Numbered{.number = number++, .alert = std::move(alert)});
      }
    }
    if (own.size() > unpaired_max) {
      return Error(ErrorCode::invalid_argument,
                   fmt::format("more than {} alerts differ within the first {} events. Hint: use a smaller input",
                               grouped(unpaired_max), grouped(std::max(before.events(), after.events()))));
    }
  }
  std::vector<Numbered> earlier = in_order(std::move(of_before)), later = in_order(std::move(of_after));
  found.same += take_pairs(earlier, later, [&](const Alert& each) { return content_of(each, ignored); }).size();
  EffectPairing(std::move(earlier), std::move(later), ignored).add_to(found);
  std::ranges::stable_sort(found.alerts, {}, [](const Differing& each) { return each.alert().time; });
  return found;
}

}  // namespace varpulis::compare
