// `/api/v1/alerts`: what the pipelines of a tenant have found, with the events that it is made of.
#include "alerts/alert_store.h"
#include "base/json_writer.h"
#include "server/overview_json.h"
#include "server/routes/handlers.h"
#include "server/services.h"

namespace varpulis::server {
namespace {

/// The members of both objects, of which neither is empty.
std::string joined_objects(std::string first, std::string_view second) {
  first.back() = ',';
  return first.append(" ").append(second.substr(1));
}

std::string listed_alert(const alerts::StoredAlert& stored, const tenancy::Program& program) {
  JsonObject text;
  text.set("id", alerts::alert_id(program.tenant, stored.number))
      .set("pipeline_id", program.id)
      .set("pipeline", program.name);
  text.set("version", stored.version)
      .set("rule", stored.alert.rule)
      .set("timestamp", format_time(EventTime{stored.alert.time}));
  text.set("stored_at", date_text(stored.stored_at));
  if (!stored.alert.key.empty()) text.set("key", stored.alert.key);
  return joined_objects(text.text(), stored.alert.summary);
}

Result<alerts::AlertQuery> alert_query_of(const Call& call) {
  alerts::AlertQuery query{.program = call.query_value("pipeline"),
                           .rule = call.query_value("rule"),
                           .key = call.query_value("key"),
                           .value = call.query_value("value")};
  VARPULIS_TRY(query.from, call.query_time("from", query.from));
  VARPULIS_TRY(query.until, call.query_time("until", query.until));
  for (const auto& [name, number] : {std::pair("before", &query.before), std::pair("after", &query.after)}) {
    if (call.query_value(name).empty()) continue;
    const std::optional<std::int64_t> read = alerts::alert_number(call.caller.tenant, call.query_value(name));
    if (!read)
      return Error(
          ErrorCode::not_found,
          fmt::format(
              "invalid cursor in `{}`. Hint: pass the id of one of this tenant's alerts, or the `next` value of a page",
              name));
    *number = *read;
  }
  return query;
}

JsonObject kept_alerts(const alerts::AlertStore::Options& options, const alerts::AlertTable::Totals& totals) {
  JsonObject text;
  text.set("days", options.days)
      .set("bytes", totals.bytes)
      .set("bytes_max", options.bytes_max)
      .set("on_disk", !options.folder.empty());
  if (totals.oldest_at != 0) text.set("oldest", date_text(totals.oldest_at));
  return text.set("removed", totals.removed).set("missed", totals.missed);
}

}  // namespace

void search_alerts(Services& services, const CallPtr& call) {
  const Result<Page> page = Page::of(*call);
  if (!page) return call->refuse(400, "invalid_limit", page.error().message());
  Result<alerts::AlertQuery> query = alert_query_of(*call);
  if (!query && query.error().code() == ErrorCode::not_found)
    return call->refuse(404, "alert_not_found", query.error().message());
  if (!query) return call->refuse(query.error());
  query->alerts_max = page->limit;
  const Result<alerts::AlertStore::Found> found = services.alerts->search(call->caller.tenant, *query);
  if (!found) return call->refuse(found.error());
  JsonList list;
  for (const alerts::StoredAlert& each : found->page.alerts) {
    if (const auto program = services.directory.program(each.program)) list.add_json(listed_alert(each, *program));
  }
  JsonObject text;
  text.set("alerts", list);
  if (found->page.next != 0) text.set("next", alerts::alert_id(call->caller.tenant, found->page.next));
  call->answer(200, text.set("kept", kept_alerts(services.alerts->options(), found->totals)));
}

void show_alert(Services& services, const CallPtr& call) {
  const std::string& id = call->parameters.front();
  const Result<std::optional<alerts::StoredAlert>> found =
      services.alerts->find(call->caller.tenant, alerts::alert_number(call->caller.tenant, id).value_or(0));
  if (!found) return call->refuse(found.error());
  const auto program = *found ? services.directory.program((*found)->program) : nullptr;
  if (!program) {
    return call->refuse(404, "alert_not_found",
                        "alert not found in this tenant. Hint: check the id; alerts are deleted with their pipeline, "
                        "when they expire, and when the store is full");
  }
  call->answer(200, joined_objects(JsonObject().set_json("alert", listed_alert(**found, *program)).text(),
                                   (*found)->alert.details));
}

}  // namespace varpulis::server
