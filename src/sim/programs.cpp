#include "sim/programs.h"

#include "base/assert.h"
#include "engine/compile.h"
#include "sim/other_sides.h"

namespace varpulis::sim {

std::string source_of(std::int64_t version) {
  return fmt::format(R"(connector O = other()
stream Asked = T .enrich(O, key: v, fields: [weight], cache_ttl: 0s)
stream Each = Asked .emit(event: v, weight: weight, version: {}) .to(O)
stream Sums = Asked .window(3) .aggregate(total: sum(v * weight)) .emit(total: total) .to(O)
stream Drops = Asked where weight == 3 as a -> Asked where weight == 1 as b .within(1d) .emit(high: a.v, low: b.v) .to(O)
stream Raised = Asked .where(weight != 2) .alert(name: "Seen", key: v % 3, message: "event {{v}}")
stream Cleared = Asked .where(weight == 2) .alert(name: "Seen", key: v % 3, resolve: true)
)",
                     version);
}

std::string event_text(std::int64_t number) { return fmt::format(R"({{"event_type": "T", "v": {}}})", number); }

std::string malformed_text(std::int64_t number) { return event_text(number) + " oops"; }

bool is_rejected(std::string_view row) {
  return row.starts_with("{total: ") && std::string_view("02468").find(row[row.size() - 2]) != std::string_view::npos;
}

std::optional<Counted> Counted::of(const std::string& row) {
  if (!row.starts_with("{event: ")) return std::nullopt;
  const auto field = [&row](std::string_view name) { return std::stoll(row.substr(row.find(name) + name.size())); };
  return Counted{.event = field("event: "), .weight = field("weight: "), .version = field("version: ")};
}

std::vector<std::string> rows_of(const std::vector<Counted>& events) {
  std::vector<std::string> rows;
  std::vector<std::int64_t> highs;
  std::int64_t total = 0, in_window = 0;
  for (const Counted& each : events) {
    rows.push_back(fmt::format("{{event: {}, weight: {}, version: {}}}", each.event, each.weight, each.version));
    total += each.event * each.weight;
    if (++in_window % 3 == 0) rows.push_back(fmt::format("{{total: {}}}", std::exchange(total, 0)));
    if (each.weight == 3) highs.push_back(each.event);
    if (each.weight != 1) continue;
    for (const std::int64_t high : std::exchange(highs, {}))
      rows.push_back(fmt::format("{{high: {}, low: {}}}", high, each.event));
  }
  return rows;
}

std::vector<std::string> alerts_of(const std::vector<Counted>& events) {
  std::vector<std::string> alerts;
  for (auto each = events.begin(); each != events.end(); ++each) {
    if (each->weight == 2) continue;
    const auto resolves = [each](const Counted& later) {
      return later.weight == 2 && later.event % 3 == each->event % 3;
    };
    alerts.push_back(
        fmt::format("event {}, {}", each->event, std::any_of(each, events.end(), resolves) ? "resolved" : "open"));
  }
  return alerts;
}

Plans::Plans(catalog::Catalog catalog) : catalog_(std::move(catalog)) { OtherSides::add_connector(catalog_); }

std::shared_ptr<const plan::Plan> Plans::of(const std::string& source) {
  std::shared_ptr<const plan::Plan>& plan = plans_[source];
  if (!plan) plan = engine::compile("main.vpl", source, catalog_, {}).plan;
  VARPULIS_ASSERT(plan != nullptr);
  return plan;
}

}  // namespace varpulis::sim
