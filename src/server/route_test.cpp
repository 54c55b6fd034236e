#include "server/route.h"

#include <set>

#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "os/text_file.h"
#include "server/openapi.h"
#include "server/shape.h"

namespace varpulis::server {
namespace {

TEST(Routes, have_shapes_that_can_be_read) {
  for (const NamedShape& each : named_shapes()) EXPECT_TRUE(Shape::parse(each.text).ok()) << each.name;
  for (const Route* const each : all_routes(true)) {
    const Route& route = *each;
    for (const std::string_view text : {route.query, route.takes, route.gives}) {
      const Result<Shape> shape = text.empty() ? Result<Shape>(Shape{}) : Shape::parse(text);
      EXPECT_TRUE(shape.ok()) << route.path << (shape ? "" : shape.error().message());
    }
  }
}

TEST(Routes, are_found_by_method_and_path) {
  const FoundRoute found = find_route("GET", "/api/v1/pipelines/abc/logs");
  ASSERT_NE(found.route, nullptr);
  EXPECT_EQ(found.parameters, std::vector<std::string>{"abc"});
  EXPECT_EQ(find_route("GET", "/api/v1/pipelines/").route, find_route("GET", "/api/v1/pipelines").route);
  EXPECT_EQ(find_route("PUT", "/api/v1/pipelines").allowed, "POST, GET");
  for (const std::string_view path : {"/api", "/index.html", "/api/v1/pipelines//logs", "/api/v1/pipelines/a/b/c"}) EXPECT_EQ(find_route("GET", path).route, nullptr) << path;
}

TEST(Routes, keep_their_released_paths) {
  const std::pair<std::string, std::string> renamed[] = {{"pipelines/a/dlq/mend", "pipelines/a/dlq/resubmit"},
                                                         {"moves/a/take-back", "moves/a/reclaim"},
                                                         {"trials/run", "sandbox/run"},
                                                         {"trials/whynot", "sandbox/whynot"},
                                                         {"trials/compare", "sandbox/compare"},
                                                         {"trials/test", "sandbox/test"},
                                                         {"arrivals", "moves/incoming"},
                                                         {"arrivals/state", "moves/incoming/state"},
                                                         {"arrivals/events", "moves/incoming/events"},
                                                         {"arrivals/decision", "moves/incoming/decision"},
                                                         {"departures/decision", "moves/outgoing/decision"}};
  for (const auto& [former, current] : renamed) {
    const FoundRoute by_former = find_route("POST", "/api/v1/" + former);
    const FoundRoute by_current = find_route("POST", "/api/v1/" + current);
    ASSERT_NE(by_current.route, nullptr) << current;
    EXPECT_EQ(by_former.route, by_current.route) << former;
    EXPECT_EQ(by_former.parameters, by_current.parameters) << former;
    EXPECT_EQ(routes_page().find(by_former.pattern), std::string::npos) << former;
  }
}

TEST(Routes, that_change_something_are_known_to_the_audit_log) {
  // Events and checkpoints are what programs live on. A move and a restore are noted once, not with each request.
  const std::set<std::string_view> others = {"/api/v1/pipelines/{id}/events",
                                             "/api/v1/pipelines/{id}/events-batch",
                                             "/api/v1/pipelines/{id}/backfill",
                                             "/api/v1/pipelines/{id}/checkpoint",
                                             "/api/v1/moves/incoming/state",
                                             "/api/v1/moves/incoming/alerts",
                                             "/api/v1/moves/incoming/decision",
                                             "/api/v1/moves/incoming/events",
                                             "/api/v1/restores/{id}/content",
                                             "/api/v1/pipelines/{id}/plan",
                                             "/api/v1/sandbox/infer",
                                             "/api/v1/sandbox/run",
                                             "/api/v1/sandbox/whynot",
                                             "/api/v1/sandbox/compare",
                                             "/api/v1/sandbox/backtest",
                                             "/api/v1/sandbox/test",
                                             "/api/v1/playground/session",
                                             "/api/v1/playground/run",
                                             "/api/v1/playground/validate",
                                             "/api/v1/pipelines/{id}/verify",
                                             "/api/v1/moves/outgoing/decision",
                                             "/api/v1/cluster/pipeline-groups/{id}/inject",
                                             "/api/v1/cluster/pipeline-groups/{id}/inject-batch",
                                             "/api/v1/cluster/validate",
                                             "/api/v1/cluster/chat",
                                             "/api/v1/cluster/workers/{id}/heartbeat",
                                             "/api/v1/cluster/workers/{id}/workload",
                                             "/api/v1/cluster/workers/{id}/snapshot",
                                             "/api/v1/cluster/workers/{id}/socket",
                                             "/api/v1/cluster/workers/{id}/results",
                                             "/api/v1/cluster/workers/{id}/alerts",
                                             "/api/v1/cluster/workers/{id}/alert-view",
                                             "/api/v1/cluster/workers/{id}/model",
                                             "/api/v1/cluster/backup/{id}"};
  for (const Route* const route : all_routes(true))
    EXPECT_EQ(route->action.empty(), route->method == "GET" || others.contains(route->path))
        << route->method << route->path;
}

TEST(Routes, are_described_once_each) {
  const nlohmann::json document = nlohmann::json::parse(openapi("1", true));
  std::set<std::string> operations;
  for (const auto& [path, methods] : document["paths"].items()) {
    for (const auto& [method, operation] : methods.items()) EXPECT_TRUE(operations.insert(method + " " + path).second) << path;
  }
  EXPECT_EQ(operations.size(), all_routes(true).size());
}

TEST(Routes, have_a_page_that_is_up_to_date) {
  const auto page = os::read_file("docs/reference/api.md");
  ASSERT_TRUE(page.ok());
  EXPECT_EQ(*page, routes_page()) << "write it anew: varpulis manual --format routes > docs/reference/api.md";
}

}  // namespace
}  // namespace varpulis::server
