// How the programs of a tenant are, and the page that shows it to people.
#include <algorithm>
#include <ranges>

#include "alerts/alert_store.h"
#include "engine/statistics_json.h"
#include "server/awaited.h"
#include "server/cluster/condition.h"
#include "server/health/coverage_issue.h"
#include "server/health/issue_list.h"
#include "server/overview.h"
#include "server/overview_json.h"
#include "server/request_text.h"
#include "server/routes/handlers.h"
#include "server/services.h"
#include "server/shown_source.h"

namespace varpulis::server {
namespace {

hosting::Recent recent_of(Services& services, const AssessedProgram& view) {
  auto recent = awaited<Result<hosting::Recent>>(
      [&](const auto& done) { services.worker.call(hosting::RecentCall{view.program->id}, done); });
  return recent ? std::move(*recent) : hosting::Recent();
}

JsonObject description(const Services& services, const AssessedProgram& view, const hosting::Recent& recent,
                       const Shown& shown) {
  JsonObject text;
  text.set("id", view.program->id).set("name", view.program->name).set("health", name(view.judgement.health)).set("status", view.judgement.status);
  add_cause(text, view.judgement.cause).set("sums", json_of(view.sums));
  IssueList issues;
  issues.add(view);
  issues.write(text);
  if (services.cluster != nullptr) add_placement(*services.cluster, view.program->id, text);
  if (view.known.numbers) {
    text.set("numbers_of", date_text(view.known.date));
    add_time(text, time_reached(view.known.numbers->engine));
    if (const auto coverage = coverage_of(*view.known.numbers)) text.set("coverage", coverage->json());
  }
  return text.set_json("alerts", alerts_json(recent.alerts, recent.results, shown))
      .set_json("results", results_json(recent.results, shown));
}

/// Of all pipelines, not only those of the page.
void add_coverage_summaries(JsonObject& to, std::span<const AssessedProgram> views) {
  JsonList list;
  bool has_any = false;
  for (const AssessedProgram& view : views) {
    const auto coverage = view.known.numbers ? coverage_of(*view.known.numbers) : std::nullopt;
    if (!coverage) continue;
    list.add(JsonObject()
                 .set("pipeline", view.program->name)
                 .set("summary", fmt::format("{}", fmt::join(coverage->lines(), "; "))));
    has_any = true;
  }
  if (has_any) to.set("coverage", list);
}

/// Divides the issues of all pipelines into faults and open alerts.
void add_faults_and_alerts(JsonObject& to, std::span<const AssessedProgram> views, const std::string& tenant,
                           std::span<const HealthIssue> of_tenant) {
  const auto is_alert = [](const HealthIssue& issue) {
    return issue.cause.code == "open_alerts" || issue.cause.code == "critical_alerts";
  };
  IssueList issues;
  issues.add(tenant, of_tenant);
  std::vector<JudgedProgram> judged;
  judged.reserve(views.size());
  std::uint64_t open = 0, critical = 0;
  for (const AssessedProgram& view : views) {
    for (const HealthIssue& issue : view.judgement.issues) {
      if (is_alert(issue)) open += issue.count;
      if (issue.cause.code == "critical_alerts") critical += issue.count;
    }
    AssessedProgram faulty{.program = view.program, .known = {}, .judgement = view.judgement};
    std::erase_if(faulty.judgement.issues, is_alert);
    issues.add(faulty);
    judged.push_back({.name = view.program->name, .judgement = std::move(faulty.judgement)});
  }
  JsonObject faults = JsonObject().set("summary", summary(judged, of_tenant));
  to.set("faults", issues.write(faults)).set("open_alerts", JsonObject().set("count", open).set("critical", critical));
}

}  // namespace

std::string overview_text(Services& services, const std::string& tenant, const Page& page) {
  std::vector<AssessedProgram> views = assess_programs(services, services.directory.programs(tenant));
  std::ranges::stable_sort(views, {}, [](const AssessedProgram& view) { return view.judgement.health; });
  std::ranges::stable_sort(views, std::greater(), [](const AssessedProgram& view) { return view.judgement.level(); });
  const std::vector<HealthIssue> of_tenant = TenantAssessor(services).issues(tenant);
  IssueList issues;
  issues.add(tenant, of_tenant);
  Sums sums;
  std::vector<JudgedProgram> judged;
  for (const AssessedProgram& view : views) {
    sums += view.sums;
    issues.add(view);
    judged.push_back({.name = view.program->name, .judgement = view.judgement});
  }
  JsonList list;
  for (const AssessedProgram& view : page.cut(views))
    list.add(description(services, view, recent_of(services, view), {}));
  JsonObject text;
  text.set("summary", summary(judged, of_tenant))
      .set("time", date_text(services.clock.date()))
      .set("sums", json_of(sums));
  issues.write(text).set("alerts_revision", services.alerts->revision(tenant));
  add_faults_and_alerts(text, views, tenant, of_tenant);
  add_coverage_summaries(text, views);
  if (const std::int64_t newest = services.alerts->newest(tenant); newest > 0)
    text.set("newest_alert", alerts::alert_id(tenant, newest));
  return text.set_json("programs", list.text())
      .set("total", views.size())
      .set_json("pagination", page.text(views.size()))
      .text();
}

std::string program_overview_text(Services& services, const std::shared_ptr<const tenancy::Program>& program,
                                  const Page& page, bool with_secrets) {
  const AssessedProgram view = assess_programs(services, {program}).front();
  constexpr Shown all{.lines_max = hosting::ResultFeed::lines_kept_max, .bytes_max = hosting::ResultFeed::lines_kept_max * hosting::ResultFeed::line_bytes_max};
  JsonObject text;
  const hosting::Recent recent = recent_of(services, view);
  text.set("program", description(services, view, recent, all));
  add_listed_source(text, services, *program, with_secrets);
  const hosting::Numbers none{};
  const hosting::Numbers& numbers = view.known.numbers ? *view.known.numbers : none;
  const engine::Statistics streams{.streams = page.cut(numbers.engine.streams)};
  text.set_json("streams", engine::streams_json(streams))
      .set_json("pagination", page.text(numbers.engine.streams.size()));
  text.set_json("sources", sources_json(numbers).text()).set_json("sinks", sinks_json(numbers.sinks).text());
  JsonList notes;
  for (const std::string& note : std::views::reverse(recent.notes)) notes.add(note);
  return text.set_json("notes", notes.text()).text();
}

void show_overview(Services& services, const CallPtr& call) {
  const Result<Page> page = Page::of(*call);
  if (!page) return call->refuse(400, "invalid_limit", page.error().message());
  call->answer(200, overview_text(services, call->caller.tenant, *page));
}

void show_program_overview(Services& services, const CallPtr& call) {
  const Result<Page> page = Page::of(*call);
  if (!page) return call->refuse(400, "invalid_limit", page.error().message());
  if (const auto program = program_of(services, *call))
    call->answer(200, program_overview_text(services, program, *page, sees_secrets(*call, program->id)));
}

/// The address is relative, as those of the page are: a proxy may serve it below a path.
void go_to_page(Services& /*services*/, const CallPtr& call) { call->answer(303, "{}", "Location: ../\r\n"); }

void show_page(Services& services, const CallPtr& call) {
  if (!services.console.is_empty()) return call->answer(303, "{}", "Location: console/\r\n");
  constexpr const char* notice = R"(<!DOCTYPE html>
<html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width"><title>Varpulis</title>
<h1>This build of Varpulis has no console</h1>
<p>The status of the pipelines is available as JSON at <a href="api/v1/overview">/api/v1/overview</a>.</p>
<p>To get the console, install a package or run <code>./dev console</code> in the source tree.
See the install guide, <code>docs/guide/install.md</code>.</p></html>
)";
  call->client->answer(*call, {.status = 200,
                               .body = notice,
                               .headers = "Content-Security-Policy: default-src 'none'; frame-ancestors 'none'\r\n"
                                          "X-Content-Type-Options: nosniff\r\nCache-Control: no-cache\r\n",
                               .content_type = "text/html; charset=utf-8"});
}

}  // namespace varpulis::server
