#include "compare/difference.h"

#include <algorithm>
#include <map>

#include "base/digits.h"

namespace varpulis::compare {
namespace {

struct Numbered {
  std::uint64_t number = 0;  // in the order of its run
  Alert alert;
};

/// The alerts of one run that wait for their equals, by content and subject.
using Waiting = std::multimap<std::string, Numbered>;

std::vector<Alert> in_order(Waiting waiting) {
  std::vector<Numbered*> sorted;
  sorted.reserve(waiting.size());
  for (auto& [key, each] : waiting) sorted.push_back(&each);
  std::ranges::sort(sorted, {}, &Numbered::number);
  std::vector<Alert> alerts;
  alerts.reserve(sorted.size());
  for (Numbered* const each : sorted) alerts.push_back(std::move(each->alert));
  return alerts;
}

/// Takes the alerts with equal keys out of both, the first with the first.
std::vector<Differing> take_pairs(std::vector<Alert>& before, std::vector<Alert>& after,
                                  const std::function<std::string(const Alert&)>& key_of) {
  std::vector<Differing> pairs;
  if (before.empty() || after.empty()) return pairs;
  std::multimap<std::string, std::size_t> open;
  for (std::size_t i = 0; i < before.size(); ++i) open.emplace(key_of(before[i]), i);
  std::vector<bool> is_taken(before.size());
  std::vector<Alert> left_before, left_after;
  for (Alert& each : after) {
    const std::string key = key_of(each);
    const auto partner = open.lower_bound(key);
    if (partner == open.end() || partner->first != key) {
      left_after.push_back(std::move(each));
      continue;
    }
    is_taken[partner->second] = true;
    pairs.push_back({.before = std::move(before[partner->second]), .after = std::move(each)});
    open.erase(partner);
  }
  for (std::size_t i = 0; i < before.size(); ++i) {
    if (!is_taken[i]) left_before.push_back(std::move(before[i]));
  }
  before = std::move(left_before);
  after = std::move(left_after);
  return pairs;
}

void pair_the_rest(std::vector<Alert> before, std::vector<Alert> after, const Ignored& ignored, Difference& found) {
  found.same += take_pairs(before, after, [&](const Alert& each) { return content_of(each, ignored); }).size();
  found.alerts = take_pairs(before, after, &subject_of);
  for (Differing& each : take_pairs(before, after, &rough_subject_of)) found.alerts.push_back(std::move(each));
  for (Alert& each : before) found.alerts.push_back({.before = std::move(each), .after = std::nullopt});
  for (Alert& each : after) found.alerts.push_back({.before = std::nullopt, .after = std::move(each)});
  std::ranges::stable_sort(found.alerts, {}, [](const Differing& each) { return each.alert().time; });
}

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
                   fmt::format("more than {} alerts differ within the first {} events: take fewer events",
                               grouped(unpaired_max), grouped(std::max(before.events(), after.events()))));
    }
  }
  pair_the_rest(in_order(std::move(of_before)), in_order(std::move(of_after)), ignored, found);
  return found;
}

}  // namespace varpulis::compare
