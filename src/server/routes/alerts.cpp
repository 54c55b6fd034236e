// `/api/v1/alerts`, `/alert-groups` and `/alert-rules`: what a tenant's pipelines have found, and its lifecycle.
#include "alerts/alert_histogram.h"
#include "alerts/alert_store.h"
#include "server/alert_json.h"
#include "server/alert_values/alert_values.h"
#include "server/cluster/cluster.h"
#include "server/overview_json.h"
#include "server/routes/alert_handlers.h"
#include "server/services.h"

namespace varpulis::server {
namespace {

JsonObject kept_alerts(const alerts::AlertStore::Options& options, const alerts::AlertTable::Totals& totals) {
  JsonObject text;
  text.set("days", options.days)
      .set("bytes", totals.bytes)
      .set("bytes_max", options.bytes_max)
      .set("on_disk", !options.folder.empty());
  if (totals.oldest_at != 0) text.set("oldest", date_text(totals.oldest_at));
  return text.set("removed", totals.removed).set("missed", totals.missed);
}

/// Null: the pipeline was removed, and its alerts are about to be.
Programs::ProgramPtr alerting_pipeline(const Services& services, const Call& call, const std::string& id) {
  Programs::ProgramPtr program = services.directory.program(id);
  return program && program->tenant == call.caller.tenant ? program : nullptr;
}

Result<alerts::GroupPage> alert_groups_of(Services& services, const Call& call, const alerts::AlertQuery& query) {
  return services.alerts->read<alerts::GroupPage>(
      [&](alerts::AlertTable& table) { return alerts::search_groups(table, call.caller.tenant, query); });
}

using GroupInPipeline = std::pair<alerts::AlertGroup, Programs::ProgramPtr>;
using AlertInPipeline = std::pair<alerts::StoredAlert, Programs::ProgramPtr>;

Result<GroupInPipeline> alert_group_in_path(Services& services, const Call& call) {
  alerts::AlertQuery query;
  query.group = call.parameters.front();
  query.alerts_max = 1;
  VARPULIS_TRY(const alerts::GroupPage page, alert_groups_of(services, call, query));
  for (const alerts::AlertGroup& group : page.groups) {
    if (const auto program = alerting_pipeline(services, call, group.latest.program))
      return GroupInPipeline(group, program);
  }
  return Error(ErrorCode::not_found,
               "alert group not found in this tenant. Hint: GET /api/v1/alert-groups lists the ids");
}

Result<AlertInPipeline> alert_by_number(Services& services, const Call& call, std::int64_t number) {
  VARPULIS_TRY(std::optional<alerts::StoredAlert> found, services.alerts->find(call.caller.tenant, number));
  if (const auto program = found ? alerting_pipeline(services, call, found->program) : nullptr)
    return AlertInPipeline(std::move(*found), program);
  return Error(ErrorCode::not_found,
               "alert not found in this tenant. Hint: check the id; alerts are deleted with their pipeline, "
               "when they expire, and when the store is full");
}

Result<AlertInPipeline> alert_in_path(Services& services, const Call& call) {
  std::optional<std::int64_t> number = alerts::alert_number(call.caller.tenant, call.parameters.front());
  if (!number) {
    // Notifications link to the group, because they are sent before the alert has an id.
    const Result<GroupInPipeline> group = alert_group_in_path(services, call);
    if (group) number = group->first.latest.number;
    else if (group.error().code() != ErrorCode::not_found) return group.error();
  }
  return alert_by_number(services, call, number.value_or(0));
}

/// The first and the last bucket may reach beyond the range of times.
std::string bucket_time_text(std::int64_t ms, std::int64_t offset_ns) {
  constexpr std::int64_t ms_max = INT64_MAX / ns_per_ms;
  return format_time(EventTime{std::clamp(ms, -ms_max, ms_max) * ns_per_ms + offset_ns});
}

void answer_about_alerts(const Call& call, const Result<JsonObject>& answer, std::string_view not_found_code) {
  if (answer) call.answer(200, *answer);
  else if (answer.error().code() == ErrorCode::not_found) call.refuse(404, not_found_code, answer.error().message());
  else call.refuse(answer.error());
}

/// Applies the request to the alerts that `transition` selects, and records the outcome in the audit entry.
Result<JsonObject> advance_alerts(Services& services, const Call& call, const AlertRequest& request,
                                  alerts::Transition transition) {
  VARPULIS_CHECK(check_upgraded(services.cluster, "alert states"));
  if (!request.through.empty()) {
    const std::optional<std::int64_t> through = alerts::alert_number(call.caller.tenant, request.through);
    if (!through) {
      return Error(
          ErrorCode::invalid_argument,
          fmt::format("`through` '{}' is not an alert id of this tenant. Hint: pass the `newest` value of a list",
                      request.through));
    }
    transition.last = std::min(transition.last, *through);
  }
  transition.tenant = call.caller.tenant;
  transition.to =
      call.route->path.ends_with("/resolve") ? alerts::AlertState::resolved : alerts::AlertState::acknowledged;
  transition.action = {.by = call.entry->actor, .comment = request.comment};
  VARPULIS_TRY(const std::int64_t changed, services.alerts->advance(transition));
  call.entry->detail = fmt::format("{} {} of {}", changed, changed == 1 ? "alert" : "alerts",
                                   alert_scope_text(transition.program, transition.rule, transition.key));
  if (!request.comment.empty()) call.entry->detail += ": " + request.comment;
  return JsonObject().set("changed", changed);
}

alerts::Transition transition_of_group(const alerts::StoredAlert& member) {
  return {.group = hosting::alert_group_id(member.program, member.alert.rule, member.alert.key),
          .program = member.program,
          .rule = member.alert.rule,
          .key = member.alert.key};
}

Result<JsonObject> advanced_alert(Services& services, const Call& call) {
  VARPULIS_TRY(const AlertRequest request, AlertRequest::of(call, services.directory));
  const std::int64_t number = alerts::alert_number(call.caller.tenant, call.parameters.front()).value_or(0);
  VARPULIS_TRY(const AlertInPipeline before, alert_by_number(services, call, number));
  alerts::Transition transition = transition_of_group(before.first);
  transition.first = transition.last = number;
  VARPULIS_TRY(JsonObject json, advance_alerts(services, call, request, std::move(transition)));
  VARPULIS_TRY(const AlertInPipeline after, alert_by_number(services, call, number));
  return json.set("state", name(after.first.state())).set_json("alert", stored_alert_json(after.first, *after.second));
}

Result<JsonObject> advanced_alert_group(Services& services, const Call& call) {
  VARPULIS_TRY(const AlertRequest request, AlertRequest::of(call, services.directory));
  VARPULIS_TRY(const GroupInPipeline before, alert_group_in_path(services, call));
  VARPULIS_TRY(const auto silences, services.alerts->silences(call.caller.tenant));
  VARPULIS_TRY(JsonObject json, advance_alerts(services, call, request, transition_of_group(before.first.latest)));
  VARPULIS_TRY(const GroupInPipeline after, alert_group_in_path(services, call));
  return json.set("state", name(after.first.counts.state()))
      .set("group", alert_group_json(after.first, *after.second, silences));
}

Result<JsonObject> advanced_alert_rule(Services& services, const Call& call) {
  VARPULIS_TRY(const AlertRequest request, AlertRequest::of(call, services.directory));
  VARPULIS_CHECK(request.check_rule());
  call.entry->target = request.rule;
  return advance_alerts(services, call, request,
                        {.program = request.program, .rule = request.rule, .key = request.key});
}

void set_alert_id(JsonObject& json, std::string_view member, const Call& call, std::int64_t number) {
  if (number != 0) json.set(member, alerts::alert_id(call.caller.tenant, number));
}

}  // namespace

void search_alerts(Services& services, const CallPtr& call) {
  const std::optional<alerts::AlertQuery> query = requested_alerts(*call);
  if (!query) return;
  const Result<alerts::AlertStore::Found> found = services.alerts->search(call->caller.tenant, *query);
  if (!found) return call->refuse(found.error());
  JsonList list;
  for (const alerts::StoredAlert& each : found->page.alerts) {
    if (const auto program = alerting_pipeline(services, *call, each.program))
      list.add_json(stored_alert_json(each, *program));
  }
  JsonObject text;
  text.set("alerts", list);
  set_alert_id(text, "next", *call, found->page.next);
  call->answer(200, text.set("kept", kept_alerts(services.alerts->options(), found->totals)));
}

void show_alert(Services& services, const CallPtr& call) {
  const Result<AlertInPipeline> found = alert_in_path(services, *call);
  if (!found) return answer_about_alerts(*call, found.error(), "alert_not_found");
  const auto& [stored, program] = *found;
  call->answer(200, joined_objects(JsonObject().set_json("alert", stored_alert_json(stored, *program)).text(),
                                   stored.alert.details));
}

void show_alert_values(Services& services, const CallPtr& call) {
  Result<AlertInPipeline> found = alert_in_path(services, *call);
  if (!found) return answer_about_alerts(*call, found.error(), "alert_not_found");
  hosting::WorkQueue& waiting = services.cluster == nullptr ? services.waiting : services.cluster->waiting();
  waiting.add(call->caller.tenant, [&services, call, alert = std::move(*found)] {
    const AlertValuesQuery query{.event_type = call->query_value("event_type"), .field = call->query_value("field")};
    answer_about_alerts(*call, alert_values_json(services, *alert.second, alert.first, query), "alert_not_found");
  });
}

void count_alerts(Services& services, const CallPtr& call) {
  const std::optional<alerts::AlertQuery> query = requested_alerts(*call);
  if (!query) return;
  const auto histogram = alerts::AlertHistogram::of(*services.alerts, call->caller.tenant, *query);
  if (!histogram) return call->refuse(histogram.error());
  JsonList buckets;
  std::uint64_t total = 0;
  std::int64_t from = histogram->first_ms;
  for (const std::uint64_t count : histogram->counts) {
    const std::int64_t next = from + histogram->interval_ms;
    buckets.add(JsonObject()
                    .set("from", bucket_time_text(from, 0))
                    .set("until", bucket_time_text(next, -1))
                    .set("count", count));
    total += count;
    from = next;
  }
  call->answer(200,
               JsonObject().set("total", total).set("interval_ms", histogram->interval_ms).set("buckets", buckets));
}

void list_alert_groups(Services& services, const CallPtr& call) {
  const std::optional<alerts::AlertQuery> query = requested_alerts(*call);
  if (!query) return;
  const Result<alerts::GroupPage> page = alert_groups_of(services, *call, *query);
  if (!page) return call->refuse(page.error());
  const auto silences = services.alerts->silences(call->caller.tenant);
  if (!silences) return call->refuse(silences.error());
  JsonList list;
  for (const alerts::AlertGroup& each : page->groups) {
    if (const auto program = alerting_pipeline(services, *call, each.latest.program))
      list.add(alert_group_json(each, *program, *silences));
  }
  JsonObject json = JsonObject().set("groups", list);
  set_alert_id(json, "next", *call, page->next);
  set_alert_id(json, "newest", *call, page->newest);
  call->answer(200, json);
}

void list_alert_rules(Services& services, const CallPtr& call) {
  const auto found = services.alerts->read<alerts::RuleList>(
      [&call](alerts::AlertTable& table) { return alerts::list_rules(table, call->caller.tenant); });
  if (!found) return call->refuse(found.error());
  JsonList list;
  for (const alerts::RuleSummary& each : found->rules) {
    if (const auto program = alerting_pipeline(services, *call, each.program))
      list.add(alert_rule_json(each, *program));
  }
  JsonObject json = JsonObject().set("rules", list);
  set_alert_id(json, "newest", *call, found->newest);
  call->answer(200, json);
}

void advance_alert(Services& services, const CallPtr& call) {
  answer_about_alerts(*call, advanced_alert(services, *call), "alert_not_found");
}

void advance_alert_group(Services& services, const CallPtr& call) {
  answer_about_alerts(*call, advanced_alert_group(services, *call), "alert_group_not_found");
}

void advance_alert_rule(Services& services, const CallPtr& call) {
  answer_about_alerts(*call, advanced_alert_rule(services, *call), "pipeline_not_found");
}

}  // namespace varpulis::server
