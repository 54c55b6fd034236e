// How the programs of a tenant are, and the page that shows it to people.
#include <algorithm>

#include "engine/statistics_json.h"
#include "server/overview.h"
#include "server/overview_json.h"
#include "server/page/page.h"
#include "server/request_text.h"
#include "server/routes/handlers.h"
#include "server/services.h"
#include "server/session_cookie.h"

namespace varpulis::server {
namespace {

struct View {
  std::shared_ptr<const tenancy::Program> program;
  std::shared_ptr<hosting::Program> running;  // null: it does not run here
  KnownNumbers::Known known;
  Judgement judgement;
  Sums sums;
};

std::string failure_of(const View& view) {
  if (view.program->is_stopped) return view.program->reason;
  if (view.running || !view.program->reason.empty()) return Programs::failure_of(*view.program, view.running.get());
  return "the server could not take it up, and said why when it started";
}

/// In the order of the programs.
std::vector<View> look_at(Services& services, const std::vector<std::shared_ptr<const tenancy::Program>>& programs) {
  std::vector<View> views;
  std::vector<std::shared_ptr<hosting::Program>> running;
  for (const std::shared_ptr<const tenancy::Program>& program : programs) {
    View& view = views.emplace_back();
    view.program = program;
    view.running = services.host.find(program->id);
    if (view.running) running.push_back(view.running);
  }
  std::vector<KnownNumbers::Known> known = services.numbers.ask(running);
  auto next = known.begin();
  for (View& view : views) {
    if (view.running) view.known = std::move(*next++);
    const std::string failure = failure_of(view);
    view.judgement = judge({.name = view.program->name,
                            .state = view.running ? view.running->state() : hosting::Program::State::stopped,
                            .failure = failure,
                            .numbers = view.known.numbers.get(),
                            .unanswered = view.known.unanswered,
                            .stalls = view.known.stalls},
                           services.clock.date());
    if (view.known.numbers) view.sums = sums_of(*view.known.numbers);
    const std::string letters = services.host.dead_letters_of(view.program->id);
    view.sums.dead_letters = letters.empty() ? view.sums.refused_rows + view.sums.bad_records : services.letter_counts.in(letters);
  }
  return views;
}

JsonObject description(const View& view, const Shown& shown) {
  JsonObject text;
  text.set("id", view.program->id).set("name", view.program->name).set("health", name(view.judgement.health)).set("status", view.judgement.status);
  text.set("sums", json_of(view.sums));
  if (view.known.numbers) {
    text.set("numbers_of", date_text(view.known.date));
    add_time(text, time_reached(view.known.numbers->engine));
  }
  std::deque<std::string> alerts, results;
  if (view.running) {
    alerts = view.running->results().last(hosting::Results::Kind::alert);
    results = view.running->results().last(hosting::Results::Kind::events);
  }
  return text.set_json("alerts", alerts_json(alerts, results, shown)).set_json("results", results_json(results, shown));
}

}  // namespace

void show_overview(Services& services, const CallPtr& call) {
  const Result<Page> page = Page::of(*call);
  if (!page) return call->refuse(400, "invalid_limit", page.error().message());
  std::vector<View> views = look_at(services, services.directory.programs(call->caller.tenant));
  std::ranges::stable_sort(views, {}, [](const View& view) { return view.judgement.health; });
  Sums sums;
  std::vector<JudgedProgram> judged;
  for (const View& view : views) {
    sums += view.sums;
    judged.push_back({.name = view.program->name, .judgement = view.judgement});
  }
  JsonList list;
  for (const View& view : page->cut(views)) list.add(description(view, {}));
  JsonObject text;
  text.set("summary", summary(judged)).set("time", date_text(services.clock.date())).set("sums", json_of(sums));
  call->answer(200, text.set_json("programs", list.text()).set("total", views.size()).set_json("pagination", page->text(views.size())).text());
}

void show_program_overview(Services& services, const CallPtr& call) {
  const Result<Page> page = Page::of(*call);
  if (!page) return call->refuse(400, "invalid_limit", page.error().message());
  const std::shared_ptr<const tenancy::Program> program = program_of(services, *call);
  if (!program) return;
  const View view = look_at(services, {program}).front();
  constexpr Shown all{.lines_max = hosting::ResultFeed::lines_kept_max, .bytes_max = hosting::ResultFeed::lines_kept_max * hosting::ResultFeed::line_bytes_max};
  JsonObject text;
  text.set("program", description(view, all)).set("source", program->source);
  const hosting::Program::Numbers none{};
  const hosting::Program::Numbers& numbers = view.known.numbers ? *view.known.numbers : none;
  const engine::Statistics streams{.streams = page->cut(numbers.engine.streams)};
  text.set_json("streams", engine::streams_json(streams)).set_json("pagination", page->text(numbers.engine.streams.size()));
  text.set_json("sources", sources_json(numbers.input).text()).set_json("sinks", sinks_json(numbers.sinks).text());
  JsonList notes;
  if (view.running) {
    const std::deque<std::string> told = view.running->results().last(hosting::Results::Kind::note);
    for (auto note = told.rbegin(); note != told.rend(); ++note) notes.add(*note);
  }
  call->answer(200, text.set_json("notes", notes.text()).text());
}

/// The address is relative, as those of the page are: a proxy may serve it below a path.
void go_to_page(Services& /*services*/, const CallPtr& call) { call->answer(303, "{}", "Location: ../\r\n"); }

void show_page(Services& services, const CallPtr& call) {
  Visitor visitor = Visitor::anybody;
  if (services.anonymous_tenant.empty()) visitor = services.sign_in->use(cookie_of(call->cookies, session_cookie)) ? Visitor::signed_in : Visitor::unknown;
  call->client->answer(*call, page_for_people(services.version, visitor));
}

}  // namespace varpulis::server
