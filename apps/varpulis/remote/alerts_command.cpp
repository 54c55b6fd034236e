// varpulis alerts: the alerts, alert groups and silences of a server.
#include <algorithm>

#include "api_client/path.h"
#include "apps/options/text_table.h"
#include "apps/varpulis/cli/commands.h"
#include "apps/varpulis/remote/remote_options.h"
#include "data/members.h"
#include "data/text.h"

namespace varpulis::app {
namespace {

std::string alert_cell(const data::Map& object, std::string_view member) {
  const data::Value* const value = object.find(member);
  const std::string text = value == nullptr || value->is_absent() ? std::string() : one_line(data::display(*value));
  if (member == "state" && data::truth_member(object, "silenced")) return text + " (silenced)";
  return text.empty() ? "-" : text;
}

/// Each action returns the text to print.
class AlertRequests {
 public:
  AlertRequests(const Invocation& invocation, Session& session, api_client::Client& server)
      : invocation_(invocation), session_(session), server_(server) {}

  Result<std::string> list() {
    VARPULIS_TRY(const std::vector<data::Map> found, search("/api/v1/alerts", "alerts"));
    return listing(found, "alerts", {"id", "timestamp", "state", "severity", "pipeline", "rule", "key", "message"});
  }
  Result<std::string> groups() {
    VARPULIS_TRY(const std::vector<data::Map> found, search("/api/v1/alert-groups", "groups"));
    return listing(found, "alert groups",
                   {"id", "state", "severity", "pipeline", "rule", "key", "count", "open", "last"});
  }
  Result<std::string> silences() {
    VARPULIS_TRY(const data::Map answer, server_.ask("GET", "/api/v1/silences"));
    return listing(data::objects_member(answer, "silences"), "active silences",
                   {"id", "rule", "key", "pipeline_id", "expires_at", "created_by", "comment"});
  }

  Result<std::string> change_state() {
    const std::string& action = invocation_.positionals.front();
    std::string target = "alert-rules";
    if (invocation_.has("group")) target = "alert-groups/" + api_client::path_part(invocation_.text("group"));
    else if (!invocation_.has("rule")) target = "alerts/" + api_client::path_part(invocation_.positionals.back());
    VARPULIS_TRY(const data::Map answer,
                 server_.ask("POST", fmt::format("/api/v1/{}/{}", target, action), body().text()));
    const std::int64_t changed = data::number_member(answer, "changed");
    if (changed == 0)
      return outcome(answer, fmt::format("nothing to {}: no matching alert is {}", action,
                                         action == "resolve" ? "unresolved" : "open"));
    return outcome(answer, fmt::format("{}d {} {}", action, changed, changed == 1 ? "alert" : "alerts"));
  }
  Result<std::string> silence() {
    const std::int64_t seconds = (invocation_.duration_ns("duration") - 1) / ns_per_s + 1;
    const std::string request = body().set("duration", fmt::format("{}s", seconds)).text();
    VARPULIS_TRY(const data::Map answer, server_.ask("POST", "/api/v1/silences", request));
    return outcome(answer, fmt::format("created silence {}, which expires at {}", alert_cell(answer, "id"),
                                       alert_cell(answer, "expires_at")));
  }
  Result<std::string> unsilence() {
    const std::string& id = invocation_.positionals.back();
    VARPULIS_TRY(const data::Map answer, server_.ask("DELETE", "/api/v1/silences/" + api_client::path_part(id)));
    return outcome(answer, "deleted silence " + one_line(id));
  }

 private:
  [[nodiscard]] JsonObject body() const {
    JsonObject json;
    for (const std::string_view name : {"rule", "key", "pipeline", "comment"}) {
      if (invocation_.has(name)) json.set(name, invocation_.text(name));
    }
    return json;
  }

  Result<std::vector<data::Map>> search(std::string_view path, std::string_view member) {
    constexpr std::size_t page_max = 200;
    std::string filter;
    for (const std::string_view name : {"rule", "key", "state", "severity", "group"}) {
      if (invocation_.has(name)) filter += fmt::format("&{}={}", name, api_client::path_part(invocation_.text(name)));
    }
    if (invocation_.has("pipeline")) {
      VARPULIS_TRY(const Pipeline pipeline, api_client::find_pipeline(server_, invocation_.text("pipeline")));
      filter += "&pipeline=" + api_client::path_part(pipeline.id);
    }
    const auto limit = static_cast<std::size_t>(invocation_.integer("limit"));
    std::vector<data::Map> found;
    for (std::string cursor; found.size() < limit;) {
      const std::size_t wanted = std::min(page_max, limit - found.size());
      VARPULIS_TRY(const data::Map page,
                   server_.ask("GET", fmt::format("{}?limit={}{}{}", path, wanted, filter, cursor)));
      std::ranges::move(data::objects_member(page, member), std::back_inserter(found));
      const data::Value* const next = page.find("next");
      if (next == nullptr || next->is_absent()) return found;
      cursor = "&before=" + api_client::path_part(data::display(*next));
    }
    session_.error.write(
        fmt::format("note: only the newest {} are shown. Hint: raise --limit or add a filter\n", limit));
    return found;
  }

  [[nodiscard]] std::string listing(const std::vector<data::Map>& objects, std::string_view plural,
                                    const std::vector<std::string>& members) const {
    if (invocation_.has("json")) return data::json_lines_of(objects);
    if (objects.empty()) return fmt::format("no {} found\n", plural);
    std::vector<TableColumn> columns;
    columns.reserve(members.size());
    for (const std::string& member : members) {
      columns.push_back({.heading = member});
      for (const data::Map& object : objects) columns.back().cells.push_back(alert_cell(object, member));
    }
    return text_table(columns);
  }

  std::string outcome(const data::Map& answer, const std::string& sentence) {
    if (const std::int64_t pending = data::number_member(answer, "pending_workers"); pending > 0)
      session_.error.write(fmt::format(
          "warning: {} of the workers did not confirm the change yet. Hint: check `varpulis cluster status`\n",
          pending));
    return (invocation_.has("json") ? data::json_text_of(data::Value::map(answer)) : sentence) + '\n';
  }

  const Invocation& invocation_;
  Session& session_;
  api_client::Client& server_;
};

/// One valid way to call an action.
struct AlertsForm {
  std::string_view action;
  Result<std::string> (AlertRequests::*run)();
  std::vector<std::string_view> required = {}, allowed = {};  // options, and "ID" for the argument
};

std::vector<AlertsForm> alerts_forms() {
  std::vector<AlertsForm> forms{
      {"list", &AlertRequests::list, {}, {"pipeline", "rule", "key", "state", "severity", "group", "limit"}},
      {"groups", &AlertRequests::groups, {}, {"pipeline", "rule", "key", "state", "severity", "limit"}},
      {"silence", &AlertRequests::silence, {"rule", "duration"}, {"pipeline", "key", "comment"}},
      {"silences", &AlertRequests::silences, {}, {}},
      {"unsilence", &AlertRequests::unsilence, {"ID"}, {}}};
  for (const std::string_view action : {"acknowledge", "resolve"}) {
    forms.push_back({action, &AlertRequests::change_state, {"ID"}, {"comment"}});
    forms.push_back({action, &AlertRequests::change_state, {"group"}, {"comment"}});
    forms.push_back({action, &AlertRequests::change_state, {"rule"}, {"pipeline", "key", "comment"}});
  }
  return forms;
}

std::string alerts_argument_name(std::string_view name) { return fmt::format("{}{}", name == "ID" ? "" : "--", name); }

/// An ignored filter would change more alerts than intended, so each argument must apply.
Result<AlertsForm> choose_alerts_form(const Invocation& invocation) {
  const std::string& action = invocation.positionals.front();
  const auto has = [&](std::string_view name) {
    return name == "ID" ? invocation.positionals.size() > 1 : invocation.has(name);
  };
  std::vector<std::string> missing;
  for (AlertsForm& form : alerts_forms()) {
    if (form.action != action) continue;
    if (const auto lacking = std::ranges::find_if_not(form.required, has); lacking != form.required.end()) {
      missing.push_back(alerts_argument_name(*lacking));
      continue;
    }
    for (const std::string_view name :
         {"ID", "pipeline", "rule", "key", "state", "severity", "group", "limit", "duration", "comment"}) {
      if (!has(name) || std::ranges::count(form.required, name) + std::ranges::count(form.allowed, name) > 0) continue;
      const std::string target = form.required.empty() ? "" : " " + alerts_argument_name(form.required.front());
      return Error(ErrorCode::invalid_argument, fmt::format("{} does not apply to `alerts {}{}`. Hint: remove it",
                                                            alerts_argument_name(name), action, target));
    }
    return std::move(form);
  }
  return Error(ErrorCode::invalid_argument,
               fmt::format("`alerts {}` requires {}. Hint: `varpulis alerts --help` has examples", action,
                           fmt::join(missing, " or ")));
}

Result<int> run_alerts(const Invocation& invocation, Session& session) {
  const Result<AlertsForm> form = choose_alerts_form(invocation);
  if (!form) return usage_error(session, form.error().message());
  if (invocation.has("duration") && invocation.duration_ns("duration") <= 0)
    return usage_error(session, fmt::format("--duration must be positive, got {}. Hint: use a value such as 2h",
                                            invocation.text("duration")));
  for (const std::string_view name : {"rule", "key", "pipeline", "group"}) {
    // An unset shell variable must not select everything.
    if (invocation.has(name) && invocation.text(name).empty())
      return usage_error(session, fmt::format("--{} is empty. Hint: pass a value, or omit the option", name));
  }
  VARPULIS_TRY(const Remote remote, open_remote(invocation, session));
  AlertRequests alert_requests(invocation, session, *remote.server);
  VARPULIS_TRY(const std::string text, std::invoke(form->run, alert_requests));
  return print_result(session, text);
}

}  // namespace

Command alerts_command() {
  return {
      .name = "alerts",
      .summary = "List, acknowledge, resolve and silence the alerts on a server",
      .description =
          "The alerts of one rule and key form a group. acknowledge and resolve take one alert (ID), a group (--group) "
          "or the alerts of a rule (--rule).\n\nAlerts raised during a silence are stored but not sent. silence "
          "creates "
          "one, silences lists the active ones, and unsilence deletes one.",
      .examples = {{"see what needs attention", "varpulis alerts groups --state open"},
                   {"list the most severe alerts", "varpulis alerts list --severity critical,high"},
                   {"acknowledge all alerts of a rule",
                    "varpulis alerts acknowledge --rule Hot --comment investigating"},
                   {"resolve the alerts of one machine", "varpulis alerts resolve --rule Hot --key press-1"},
                   {"stop notifications during maintenance",
                    "varpulis alerts silence --rule Hot --key press-1 --duration 2h"}},
      .positionals = {{.name = "ACTION",
                       .kind = ValueKind::choice,
                       .summary = "Action to perform",
                       .required = true,
                       .choices = {"list", "groups", "acknowledge", "resolve", "silence", "silences", "unsilence"}},
                      {.name = "ID",
                       .kind = ValueKind::text,
                       .summary = "Id of an alert, or of a silence for unsilence"}},
      .options = with_remote_options(
          {text_option("rule", "NAME", "Select the alerts of this rule"),
           text_option("key", "KEY", "Select the alerts with this key"),
           text_option("pipeline", "NAME", "Select the alerts of the pipeline with this name or id"),
           text_option("group", "ID", "Select the alerts of this group"),
           text_option("state", "LIST",
                       "For list and groups: any of open, acknowledged and resolved, separated by commas"),
           text_option("severity", "LIST",
                       "For list and groups: any of critical, high, medium, low and info, separated by commas"),
           integer_option("limit", "N", "For list and groups: maximum number of rows")
               .or_default("50")
               .within(1, 100'000),
           duration_option("duration", "For silence: time until it expires"),
           text_option("comment", "TEXT", "Comment to store with the change"),
           {.name = "json", .summary = "Print JSON Lines"}}),
      .failure = "the request to the server failed",
      .run = &run_alerts};
}

}  // namespace varpulis::app
