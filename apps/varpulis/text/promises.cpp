#include "apps/varpulis/text/promises.h"

#include <map>
#include <set>

#include "apps/options/text_table.h"

namespace varpulis::app {
namespace {

using catalog::Delivery;
using catalog::Recurrence;

/// What can happen to rows around the end of a process.
struct Promise {
  bool can_lack = false, can_repeat = false;
  Promise operator+(const Promise& other) const {
    return {.can_lack = can_lack || other.can_lack, .can_repeat = can_repeat || other.can_repeat};
  }
  [[nodiscard]] std::string_view text() const {
    if (can_lack) return can_repeat ? "best effort" : "at most once";
    return can_repeat ? "at least once" : "exactly once";
  }
};

Promise promise_of(Recurrence source, bool is_journalled) {
  switch (source) {
    case Recurrence::never: return {.can_lack = true};
    case Recurrence::until_confirmed: return {.can_lack = !is_journalled, .can_repeat = true};
    case Recurrence::once_until_confirmed: return {.can_lack = !is_journalled};
    case Recurrence::from_every_place: return {};
  }
  return {};
}

Promise promise_of(Delivery sink, bool all_events_come_again) {
  switch (sink) {
    case Delivery::unconfirmed: return {.can_lack = true, .can_repeat = true};
    case Delivery::confirmed: return {.can_repeat = true};
    case Delivery::can_go_back: return {.can_repeat = !all_events_come_again};
  }
  return {};
}

template <typename Bound>
catalog::ConnectorSettings settings_of(const Bound& bound) {
  return {.connector = bound.connector, .type = bound.type, .parameters = bound.parameters};
}

}  // namespace

std::string_view promise_text(Recurrence source) { return promise_of(source, true).text(); }
std::string_view promise_text(Delivery sink) { return promise_of(sink, true).text(); }

std::string promises_text(const plan::Plan& plan, const catalog::Catalog& catalog) {
  // Where one connector is used in several ways, the weakest counts.
  std::map<std::string, Recurrence> sources;
  std::map<std::string, Delivery> sinks;
  std::map<std::string, std::string_view> row_ids;
  for (const sema::BoundSource& source : plan.sources) {
    const catalog::ConnectorDescriptor* const type = catalog.connector(source.type);
    if (type == nullptr || type->sources == nullptr) continue;
    const Recurrence recurrence =
        type->sources->recurrence == nullptr ? Recurrence::never : type->sources->recurrence(settings_of(source));
    const auto [known, is_new] = sources.emplace(source.connector, recurrence);
    if (!is_new) known->second = std::min(known->second, recurrence);
  }
  for (const sema::BoundSink& sink : plan.sinks) {
    const catalog::ConnectorDescriptor* const type = catalog.connector(sink.type);
    if (type == nullptr || type->sinks == nullptr) continue;
    const Delivery delivery =
        type->sinks->delivery == nullptr ? Delivery::confirmed : type->sinks->delivery(settings_of(sink));
    const auto [known, is_new] = sinks.emplace(sink.connector, delivery);
    if (!is_new) known->second = std::min(known->second, delivery);
    if (delivery != Delivery::can_go_back) row_ids[sink.connector] = type->sinks->row_id;
  }
  if (sources.empty() || sinks.empty()) return {};

  const bool all_can_be_read_again =
      std::ranges::all_of(sources, [](const auto& source) { return source.second == Recurrence::from_every_place; });
  TableColumn from{.heading = "from", .cells = {}}, to{.heading = "to", .cells = {}},
      kept{.heading = "--durability sync, interval", .cells = {}}, not_kept{.heading = "none", .cells = {}};
  bool events_repeat = false;
  for (const auto& [source, recurrence] : sources) {
    events_repeat = events_repeat || recurrence == Recurrence::until_confirmed;
    for (const auto& [sink, delivery] : sinks) {
      from.cells.push_back(source);
      to.cells.push_back(sink);
      kept.cells.emplace_back((promise_of(recurrence, true) + promise_of(delivery, true)).text());
      // Of a source that is not read again nothing is written again either.
      const bool is_written_again = recurrence == Recurrence::from_every_place && !all_can_be_read_again;
      not_kept.cells.emplace_back((promise_of(recurrence, false) + promise_of(delivery, !is_written_again)).text());
    }
  }
  std::string text = "\ndelivery guarantees after a crash and a restart with the same --state-dir\n" +
                     text_table({std::move(from), std::move(to), std::move(kept), std::move(not_kept)}, 2);
  if (events_repeat)
    text +=
        "  Messages can be redelivered. Deduplicate them by an `id` field with `.distinct(id, within: ...)`, using a "
        "period that covers the "
        "longest outage.\n";
  for (const auto& [sink, id] : row_ids) {
    text += id.empty() ? fmt::format(
                             "  Duplicate rows sent to {} are identical; with --provenance, rows from matches have an "
                             "id in `_match`.\n",
                             sink)
                       : fmt::format("  Duplicate rows sent to {} have the same {}.\n", sink, id);
  }
  return text;
}

}  // namespace varpulis::app
