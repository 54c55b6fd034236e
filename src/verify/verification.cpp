#include "verify/verification.h"

#include <algorithm>
#include <set>

#include <fmt/ranges.h>

#include "base/digits.h"

namespace varpulis::verify {
namespace {

/// Values such as uuid() and `match_id` depend on the position of an event, which sorting changes.
Result<std::set<std::string>> fields_by_position(const Runs& runs, const std::shared_ptr<const plan::Plan>& plan) {
  VARPULIS_TRY(const compare::Difference found,
               runs.difference({plan, RecordedEvents::Order::arrival}, {plan, RecordedEvents::Order::shifted}));
  std::set<std::string> names;
  for (const compare::Differing& each : found.alerts) {
    if (!each.before || !each.after) continue;
    for (compare::ChangedValue& value : compare::changed_values(*each.before, *each.after, runs.setup.ignored))
      names.insert(std::move(value.name));
  }
  return names;
}

std::int64_t longest_delay(const std::vector<std::vector<Cause>>& causes) {
  std::int64_t longest = 0;
  for (const std::vector<Cause>& of_alert : causes) {
    for (const Cause& cause : of_alert) longest = std::max(longest, -cause.offset_ns);
  }
  return longest;
}

Result<void> compare_orders(Runs& runs, const std::shared_ptr<const plan::Plan>& plan, Verification& found) {
  VARPULIS_TRY(found.difference, runs.effect_of_order(plan));
  if (found.difference.count(compare::Fate::changed) == 0) return {};
  VARPULIS_TRY(const std::set<std::string> names, fields_by_position(runs, plan));
  if (names.empty()) return {};
  found.notes.push_back(
      fmt::format("not compared, because they depend on the position of an event: `{}`", fmt::join(names, "`, `")));
  std::ranges::copy(names, std::back_inserter(runs.setup.ignored.fields));
  VARPULIS_TRY(found.difference, runs.effect_of_order(plan));
  return {};
}

}  // namespace

Result<Verification> verify(const whynot::Case& program, const compare::Setup& setup, const Options& options) {
  VARPULIS_TRY(const compare::Version version, compare::Version::of(program));
  VARPULIS_TRY(const std::unique_ptr<codec::EventReader> reader, program.open_events(*version.plan));
  VARPULIS_TRY(const RecordedEvents events,
               RecordedEvents::read(*reader, version.plan->projection, options.positions_max));
  Verification found{.events = events.by_time().size()};
  if (const std::uint64_t bad = reader->counts().bad_records; bad > 0)
    found.notes.push_back(fmt::format("bad records, which neither run processed: {}", grouped(bad)));
  if (events.is_cut())
    found.notes.push_back(
        fmt::format("only the first {} events of the recording were verified", grouped(found.events)));
  if (found.events == 0) return found;
  found.from = events.items()[events.by_time().front()].time;
  found.until = std::max(found.from, events.items().back().clock);

  Runs runs{.events = events, .setup = setup};
  runs.setup.has_ended = nullptr;
  runs.setup.until = found.until;
  VARPULIS_TRY(const std::uint64_t first_position, runs.first_position(version.plan));
  Disorder disorder(events, *version.plan, first_position);
  runs.delay_max = disorder.delay_max();
  VARPULIS_CHECK(compare_orders(runs, version.plan, found));
  found.ignored = runs.setup.ignored;
  for (const compare::Differing& each : found.difference.alerts)
    found.causes.push_back(disorder.blame(each.before ? *each.before : *each.after));
  found.senders = disorder.senders();
  if (found.difference.alerts.empty()) return found;
  if (!version.plan->sql.tables.empty())
    found.notes.emplace_back("no settings were tested in SQL. Hint: let the query read a VPL stream with `.watermark`");
  const Search search{.program = program,
                      .version = version,
                      .runs = runs,
                      .disorder = disorder,
                      .harmful_delay = longest_delay(found.causes),
                      .is_out_of_time = options.is_out_of_time};
  VARPULIS_TRY(found.recommendation, recommend(search, found.difference));
  if (found.recommendation && options.is_out_of_time && options.is_out_of_time())
    found.notes.emplace_back("the search ran out of time, so a smaller value may be enough");
  return found;
}

}  // namespace varpulis::verify
