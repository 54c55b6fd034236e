#include "server/alert_json.h"

#include "alerts/alert_store.h"
#include "server/body.h"
#include "server/overview_json.h"

namespace varpulis::server {
namespace {

void set_alert_action(JsonObject& json, std::string_view name, const alerts::AlertAction& action) {
  if (action.at == 0) return;
  JsonObject member = JsonObject().set("by", action.by).set("at", date_text(action.at));
  if (!action.comment.empty()) member.set("comment", action.comment);
  json.set(name, member);
}

/// A bit for each of `names` that the parameter lists.
Result<std::int64_t> alert_filter_bits(const Call& call, std::string_view parameter,
                                       std::span<const std::string_view> names) {
  const std::string list = call.query_value(parameter);
  if (list.empty()) return alerts::AlertQuery::all;
  std::int64_t bits = 0;
  for (std::size_t begin = 0; begin <= list.size();) {
    const std::string_view word = std::string_view(list).substr(begin, list.find(',', begin) - begin);
    const auto found = std::ranges::find(names, word);
    if (found == names.end()) {
      return Error(ErrorCode::invalid_argument,
                   fmt::format("invalid `{}` '{}'. Hint: use one or more of {}, separated by commas", parameter, word,
                               fmt::join(names, ", ")));
    }
    bits |= std::int64_t{1} << (found - names.begin());
    begin += word.size() + 1;
  }
  return bits;
}

Result<alerts::AlertQuery> alert_query_of(const Call& call) {
  alerts::AlertQuery query{.program = call.query_value("pipeline"),
                           .rule = call.query_value("rule"),
                           .key = call.query_value("key"),
                           .value = call.query_value("value"),
                           .group = call.query_value("group")};
  VARPULIS_TRY(query.states, alert_filter_bits(call, "state", alerts::state_names));
  VARPULIS_TRY(query.severities, alert_filter_bits(call, "severity", catalog::SeverityLevel::names));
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

Result<std::string> alerting_pipeline_id(const tenancy::Directory& directory, const std::string& tenant,
                                         const std::string& given) {
  if (const auto program = directory.program(given); program && program->tenant == tenant)
    return std::string(tenancy::pipeline_of(given));
  const auto named = directory.programs_named(tenant, given);
  if (named.size() == 1) return named.front()->id;
  return Error(named.empty() ? ErrorCode::not_found : ErrorCode::invalid_argument,
               fmt::format("{} pipeline is named '{}'. Hint: `varpulis pipelines` lists the ids",
                           named.empty() ? "no" : "more than one", given));
}

}  // namespace

std::string joined_objects(std::string first, std::string_view second) {
  first.back() = ',';
  return first.append(" ").append(second.substr(1));
}

std::string stored_alert_json(const alerts::StoredAlert& stored, const tenancy::Program& program) {
  JsonObject text;
  text.set("id", alerts::alert_id(program.tenant, stored.number))
      .set("pipeline_id", program.id)
      .set("pipeline", program.name);
  text.set("version", stored.version)
      .set("rule", stored.alert.rule)
      .set("timestamp", format_time(EventTime{stored.alert.time}));
  text.set("stored_at", date_text(stored.stored_at));
  if (!stored.alert.key.empty()) text.set("key", stored.alert.key);
  text.set("state", name(stored.state())).set("silenced", stored.alert.is_silenced);
  text.set("group", hosting::alert_group_id(program.id, stored.alert.rule, stored.alert.key));
  set_alert_action(text, "acknowledged", stored.acknowledged);
  set_alert_action(text, "resolved", stored.resolved);
  return joined_objects(text.text(), stored.alert.summary);
}

JsonObject alert_rule_json(const alerts::RuleSummary& rule, const tenancy::Program& program) {
  const alerts::AlertCounts& counts = rule.counts;
  JsonObject json;
  json.set("pipeline_id", program.id).set("pipeline", program.name).set("rule", rule.rule);
  json.set("count", counts.open + counts.acknowledged + counts.resolved);
  json.set("open", counts.open).set("acknowledged", counts.acknowledged).set("resolved", counts.resolved);
  return json.set("state", name(counts.state())).set("severity", catalog::SeverityLevel::names.at(counts.severity));
}

JsonObject alert_group_json(const alerts::AlertGroup& group, const tenancy::Program& program,
                            const std::vector<hosting::Silence>& silences) {
  const hosting::Alert& latest = group.latest.alert;
  const bool is_silenced = std::ranges::any_of(
      silences, [&](const hosting::Silence& each) { return each.matches(program.id, latest.rule, latest.key); });
  JsonObject json = alert_rule_json({.program = program.id, .rule = latest.rule, .counts = group.counts}, program);
  json.set("id", hosting::alert_group_id(program.id, latest.rule, latest.key)).set("key", latest.key);
  json.set("first", format_time(EventTime{group.first_time})).set("last", format_time(EventTime{latest.time}));
  return json.set("silenced", is_silenced).set_json("latest", stored_alert_json(group.latest, program));
}

JsonObject silence_json(const hosting::Silence& silence) {
  JsonObject json = JsonObject().set("id", silence.id).set("rule", silence.rule);
  if (!silence.key.empty()) json.set("key", silence.key);
  if (!silence.program.empty()) json.set("pipeline_id", silence.program);
  if (!silence.comment.empty()) json.set("comment", silence.comment);
  json.set("created_by", silence.created_by).set("created_at", date_text(silence.created_at));
  return json.set("expires_at", date_text(silence.expires_at));
}

std::string alert_scope_text(const std::string& program, const std::string& rule, const std::string& key) {
  return fmt::format("rule {}{}{}{}{}", rule, key.empty() ? "" : ", key ", key, program.empty() ? "" : ", pipeline ",
                     program);
}

std::optional<alerts::AlertQuery> requested_alerts(const Call& call) {
  const Result<Page> page = Page::of(call);
  Result<alerts::AlertQuery> query = alert_query_of(call);
  if (page && query) {
    query->alerts_max = page->limit;
    return std::move(*query);
  }
  if (!page) call.refuse(400, "invalid_limit", page.error().message());
  else if (query.error().code() == ErrorCode::not_found) call.refuse(404, "alert_not_found", query.error().message());
  else call.refuse(query.error());
  return std::nullopt;
}

Result<AlertRequest> AlertRequest::of(const Call& call, const tenancy::Directory& directory) {
  AlertRequest request;
  if (call.body.empty()) return request;
  VARPULIS_TRY(const Body body, Body::parse(call.body));
  for (const auto& [member, into] :
       {std::pair("pipeline", &request.program), std::pair("rule", &request.rule), std::pair("key", &request.key),
        std::pair("comment", &request.comment), std::pair("through", &request.through),
        std::pair("duration", &request.duration)}) {
    VARPULIS_TRY(const std::optional<std::string> given, body.text_if_given(member));
    *into = given.value_or("");
    if (into->size() > text_bytes_max) {
      return Error(ErrorCode::invalid_argument, fmt::format("`{}` has {} bytes, but the limit is {}. Hint: shorten it",
                                                            member, into->size(), text_bytes_max));
    }
  }
  if (request.program.empty()) return request;
  VARPULIS_TRY(request.program, alerting_pipeline_id(directory, call.caller.tenant, request.program));
  return request;
}

Result<void> AlertRequest::check_rule() const {
  if (!rule.empty()) return {};
  return Error(ErrorCode::invalid_argument,
               "`rule` is empty. Hint: GET /api/v1/alert-rules lists the rules that have alerts");
}

}  // namespace varpulis::server
