#include "verify/recommendation.h"

#include <algorithm>

#include "chaos/survey.h"
#include "data/duration_text.h"

namespace varpulis::verify {
namespace {

constexpr std::string_view per_key = "per_key", out_of_order = "out_of_order", max_delay = "max_delay";

/// The round durations up to the first one above `ns`. Of very long delays, the days between are left out.
std::vector<std::int64_t> durations_up_to(std::int64_t ns) {
  std::vector<std::int64_t> durations = {chaos::round_duration(1)};
  while (durations.back() <= std::min(ns, 7 * ns_per_day))
    durations.push_back(chaos::round_duration(durations.back() + 1));
  if (durations.back() <= ns) durations.push_back(chaos::round_duration(std::min(ns, 36'500 * ns_per_day) + 1));
  return durations;
}

class Advisor {
 public:
  Advisor(const Search& search, const compare::Difference& found) : search_(search), differing_(found.alerts.size()) {
    std::set<std::string_view> types;
    for (const compare::Differing& each : found.alerts) {
      if (types.insert(each.alert().type).second)
        stages_.merge(compare::stages_behind(*search.version.plan, each.alert().type));
    }
  }

  /// A later setting has to be better than the earlier ones.
  Result<void> consider(std::string_view setting, std::int64_t needed_at_most) {
    std::vector<std::int64_t> values = durations_up_to(needed_at_most);
    // A smaller watermark can remove a false alert too, but only by dropping the late events.
    if (setting != max_delay)
      std::erase_if(values, [&](std::int64_t each) { return each < std::min(search_.harmful_delay, needed_at_most); });
    if (best_ && best_->remaining == 0)
      std::erase_if(values, [&](std::int64_t each) { return each >= best_->value_ns; });
    if (values.empty() || (best_ && is_out_of_time())) return {};
    VARPULIS_TRY(std::optional<Recommendation> found, test(setting, values.back()));
    if (!found || found->remaining >= differing_ || (best_ && found->remaining > best_->remaining)) return {};
    for (std::size_t low = 0, high = values.size() - 1; low < high && !is_out_of_time();) {
      const std::size_t middle = (low + high) / 2;
      VARPULIS_TRY(std::optional<Recommendation> smaller, test(setting, values[middle]));
      if (smaller && smaller->remaining <= found->remaining) {
        found = std::move(smaller);
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    if (!best_ || std::pair(found->remaining, found->value_ns) < std::pair(best_->remaining, best_->value_ns))
      best_ = std::move(found);
    return {};
  }

  Result<std::optional<Recommendation>> finish() {
    if (!best_) return best_;
    constexpr auto sorted = RecordedEvents::Order::time;
    const auto edited =
        compare::edited_plan(search_.program, search_.version, remedy(best_->setting, best_->value_ns).edits);
    VARPULIS_TRY(const compare::Difference own,
                 search_.runs.difference({search_.version.plan, sorted}, {edited, sorted}));
    best_->side_effects = own.alerts.size();
    return best_;
  }

 private:
  [[nodiscard]] bool is_out_of_time() const { return search_.is_out_of_time && search_.is_out_of_time(); }

  [[nodiscard]] chaos::Remedy remedy(std::string_view setting, std::int64_t value) const {
    if (setting == out_of_order) return chaos::with_watermark(search_.version, stages_, value);
    if (setting == per_key) return with_key_time_where_possible(value);
    const std::string line =
        fmt::format("config input {{ max_delay: {} }}", data::duration_literal(static_cast<std::uint64_t>(value)));
    const auto end = static_cast<std::uint32_t>(search_.program.text.size());
    return {.suggestions = {{.stream = {}, .text = line}},
            .edits = {{.at = {.file = 0, .begin = end, .end = end}, .text = "\n" + line + "\n"}}};
  }

  /// The streams that do not support it get `out_of_order`. No edits: none supports it.
  [[nodiscard]] chaos::Remedy with_key_time_where_possible(std::int64_t value) const {
    std::map<std::string_view, chaos::Stages> streams;
    for (const std::string& stage : stages_) streams[compare::stream_of(stage)].insert(stage);
    chaos::Stages keyed, others;
    for (const auto& [name, stages] : streams) {
      const chaos::Remedy own = chaos::with_key_time(search_.version, stages, value);
      const bool is_supported = !own.edits.empty() && compare::edited_plan(search_.program, search_.version, own.edits);
      (is_supported ? keyed : others).insert(stages.begin(), stages.end());
    }
    if (keyed.empty()) return {};
    chaos::Remedy all = chaos::with_key_time(search_.version, keyed, value);
    chaos::Remedy rest = chaos::with_watermark(search_.version, others, value);
    std::ranges::move(rest.suggestions, std::back_inserter(all.suggestions));
    std::ranges::move(rest.edits, std::back_inserter(all.edits));
    return all;
  }

  /// None: the program has no place for it.
  [[nodiscard]] Result<std::optional<Recommendation>> test(std::string_view setting, std::int64_t value) const {
    chaos::Remedy edit = remedy(setting, value);
    const auto plan = edit.edits.empty() ? nullptr : compare::edited_plan(search_.program, search_.version, edit.edits);
    if (!plan) return std::optional<Recommendation>();
    VARPULIS_TRY(const compare::Difference left, search_.runs.effect_of_order(plan));
    return std::optional(Recommendation{
        .setting = setting, .value_ns = value, .edits = std::move(edit.suggestions), .remaining = left.alerts.size()});
  }

  const Search& search_;
  const std::uint64_t differing_;
  chaos::Stages stages_;  // behind the alerts that differ
  std::optional<Recommendation> best_;
};

}  // namespace

Result<std::optional<Recommendation>> recommend(const Search& search, const compare::Difference& found) {
  Advisor advisor(search, found);
  // At equal values, each of these delays fewer results than the next.
  if (search.disorder.pause_max() > 0) VARPULIS_CHECK(advisor.consider(max_delay, search.disorder.pause_max()));
  VARPULIS_CHECK(advisor.consider(per_key, search.disorder.delay_max()));
  VARPULIS_CHECK(advisor.consider(out_of_order, search.disorder.delay_max()));
  return advisor.finish();
}

}  // namespace varpulis::verify
