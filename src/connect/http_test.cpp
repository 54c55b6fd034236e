#include <gtest/gtest.h>

#include "connect/http_events.h"
#include "connect/http_sink.h"
#include "connect/http_source.h"
#include "connect/server_sent_events.h"
#include "connect/taken_requests.h"
#include "net/http_client.h"

namespace varpulis::connect {
namespace {

catalog::ConnectorSettings settings_with(std::vector<std::pair<std::string, data::Value>> parameters) {
  return {.connector = "Hook", .type = "http", .parameters = std::move(parameters)};
}

/// Opening makes no socket: that is left to start().
std::string refusal_of(std::vector<std::pair<std::string, data::Value>> parameters) {
  const auto source = open_http_source({settings_with(std::move(parameters))}, {});
  return source ? std::string() : source.error().message();
}

TEST(WebHook, is_for_this_machine_unless_a_key_is_asked_for) {
  const auto text = [](std::string_view word) { return data::Value::text(word); };
  EXPECT_EQ(refusal_of({}), "");
  EXPECT_EQ(refusal_of({{"bind", text("localhost")}}), "");
  EXPECT_EQ(refusal_of({{"bind", text("::1")}}), "");
  for (const std::string_view address : {"0.0.0.0", "::", "192.0.2.1"}) {
    EXPECT_NE(refusal_of({{"bind", text(address)}}).find("add `api_key: \"...\"`"), std::string::npos) << address;
    EXPECT_EQ(refusal_of({{"bind", text(address)}, {"api_key", text("word")}}), "");
    EXPECT_EQ(refusal_of({{"bind", text(address)}, {"username", text("a")}, {"password", text("b")}}), "");
  }
  EXPECT_NE(refusal_of({{"bind", text("example.com")}}).find("invalid listen address"), std::string::npos);
}

TEST(HttpEvents, are_objects_one_after_the_other_or_in_lists) {
  const auto events = [](std::string body, bool is_text = false) {
    const Result<std::vector<std::string_view>> found = events_of_body(body, is_text);
    return found ? fmt::format("{}", fmt::join(*found, "|")) : found.error().message();
  };
  EXPECT_EQ(events("{\"a\": 1}"), "{\"a\": 1}");
  EXPECT_EQ(events("\xEF\xBB\xBF {\"a\":\n1}\r\n{}\n"), "{\"a\": 1}|{}");
  EXPECT_EQ(events("[{\"a\": \"]\"}, {}]\n[]\n{\"b\": [2]}"), "{\"a\": \"]\"}|{}|{\"b\": [2]}");
  EXPECT_EQ(events("1\n\n two\n", true), "1| two");
  EXPECT_EQ(events("[{}, 2]"), "event 2: not a JSON object");
  EXPECT_EQ(events("[{} {}]"), "event 2: expected `,` or `]` before this event");
  EXPECT_EQ(events("[{},"), "event 2: not a JSON object");
  EXPECT_EQ(events(std::string("{}\0{}", 5)), "event 2: not a JSON object");
  EXPECT_EQ(events("1"),
            "the request body is not a JSON object or an array of objects. Hint: send each event as a JSON object");
}

TEST(TakenRequests, outlive_the_run_and_are_as_many_as_there_are_places) {
  TakenRequests requests;
  std::map<std::string, std::string> places;
  const auto add = [&](std::size_t i) {
    const catalog::SourcePlace place = requests.add(fmt::format("key {}", i), {.last = i, .count = i, .fingerprint = "f"});
    places[place.part] = place.text;
  };
  for (std::size_t i = 1; i <= TakenRequests::kept + 3; ++i) add(i);
  EXPECT_EQ(places.size(), TakenRequests::kept);
  TakenRequests later;
  std::vector<catalog::SourcePlace> found = {{.part = "", .text = ""}};
  for (const auto& [part, text] : places) found.push_back({.part = part, .text = text});
  later.restore(found);
  for (const TakenRequests* each : {&requests, &later}) {
    EXPECT_EQ(each->find("key 3"), nullptr);
    ASSERT_NE(each->find("key 4"), nullptr);
    EXPECT_EQ(each->find("key 4")->count, 4U);
  }
  EXPECT_EQ(later.find("key 4")->last, 0U);
  EXPECT_EQ(later.add("new", {}).part, requests.add("new", {}).part);
}

TEST(ServerSentEvents, end_with_an_empty_line) {
  const std::string text = "\xEF\xBB\xBF: a remark\r\ndata: 1\r\nid: a\r\n\r\nevent:Hot\ndata\ndata:  x\nretry: 50\nretry: soon\nother: 1\n\nid: b\n\rdata: lost";
  for (const std::size_t piece : {text.size(), std::size_t{1}, std::size_t{7}}) {
    ServerSentEvents reader;
    std::string buffer;
    std::vector<ServerSentEvent> events;
    for (std::size_t at = 0; at < text.size(); at += piece) {
      buffer += text.substr(at, piece);
      reader.read(buffer, events);
    }
    ASSERT_EQ(events.size(), 2U);
    EXPECT_EQ(events[0].name + "|" + events[0].data, "|1");
    EXPECT_EQ(events[1].name + "|" + events[1].data, "Hot|\n x");
    EXPECT_EQ(reader.last_id, "b");
    EXPECT_EQ(reader.retry, std::chrono::milliseconds(50));
  }
}

TEST(HttpUrl, has_its_parts) {
  const auto url = net::HttpUrl::parse("https://me:a%40b@[::1]:8443/a b?c#d");
  ASSERT_TRUE(url.ok());
  EXPECT_EQ(url->server.text(), "[::1]:8443");
  EXPECT_TRUE(url->server.tls.has_value());
  EXPECT_EQ(url->host, "[::1]:8443");
  EXPECT_EQ(url->target, "/a%20b?c");
  EXPECT_EQ(url->user + " " + std::string(url->password.reveal()), "me a@b");
  EXPECT_EQ(net::HttpUrl::parse("http://host")->target, "/");
  EXPECT_EQ(net::HttpUrl::parse("http://host?a")->target, "/?a");
  for (const std::string_view wrong : {"host", "ftp://host", "http://", "http://host:0", "http://ho st/", "http://host:1x"}) EXPECT_FALSE(net::HttpUrl::parse(wrong).ok()) << wrong;
}

TEST(HttpSink, is_named_without_its_address) {
  const auto name = [](std::string_view url) { return target_of_http(settings_with({{"url", data::Value::text(url)}})); };
  EXPECT_EQ(name("http://host/secret").find("secret"), std::string::npos);
  EXPECT_EQ(name("http://host/a"), name("http://host/a"));
  EXPECT_NE(name("http://host/a"), name("http://host/b"));
}

}  // namespace
}  // namespace varpulis::connect
