#include "sema/secret_places.h"

#include <gtest/gtest.h>

#include "catalog/secret.h"
#include "sema/testing/analysis.h"

namespace varpulis::sema {
namespace {

std::string shown(std::string_view program) { return without_secrets(program, testing::full_catalog()); }

TEST(Secrets, are_found_in_raw_strings) {
  EXPECT_EQ(shown(R"(connector M = mqtt(url: r"mqtt://me:a\b\@h", password: r"x\"))"),
            R"(connector M = mqtt(url: r"mqtt://me:***@h", password: r"***"))");
}

TEST(Secrets, are_parts_of_values) {
  const auto shown_value = [](std::string_view parameter, std::string_view value) { return catalog::without_secrets(nullptr, parameter, value); };
  EXPECT_EQ(shown_value("password", "geheim"), "***");
  EXPECT_EQ(shown_value("sasl_password", "geheim"), "***");
  EXPECT_EQ(shown_value("password", "${env:PASSWORD}"), "${env:PASSWORD}");
  EXPECT_EQ(shown_value("password", "a${env:PASSWORD}"), "***");
  EXPECT_EQ(shown_value("key_file", "plant.key"), "plant.key");
  EXPECT_EQ(shown_value("ssl_key_location", "plant.key"), "plant.key");
  EXPECT_EQ(shown_value("url", "mqtt://me:geheim@broker:1883/x"), "mqtt://me:***@broker:1883/x");
  EXPECT_EQ(shown_value("url", "mqtt://me:${env:PASSWORD}@broker"), "mqtt://me:${env:PASSWORD}@broker");
  EXPECT_EQ(shown_value("url", "nats://geheim@broker"), "nats://***@broker");
  EXPECT_EQ(shown_value("url", "http://host/a@b?id=1&api_key=geheim&x=2#y"), "http://host/a@b?id=1&api_key=***&x=2#y");
  EXPECT_EQ(shown_value("servers", "nats://a:one@h,nats://b:two@i"), "nats://a:***@h,nats://b:***@i");
  EXPECT_EQ(shown_value("headers", "Accept: text\nAuthorization: Bearer geheim\nX-Api-Key: geheim\n"), "Accept: text\nAuthorization: ***\nX-Api-Key: ***\n");
  EXPECT_EQ(shown_value("headers", "Authorization: Bearer ${env:TOKEN}"), "Authorization: Bearer ${env:TOKEN}");
  EXPECT_EQ(shown_value("query", "select 'key: x'"), "select 'key: x'");
}

TEST(Secrets, are_found_in_programs) {
  EXPECT_EQ(shown("connector Bus = mqtt(host: \"broker\", username: \"me\", password: \"geheim\")"), "connector Bus = mqtt(host: \"broker\", username: \"me\", password: \"***\")");
  EXPECT_EQ(shown("connector Bus = mqtt(password: geheim, port: 1)"), "connector Bus = mqtt(password: \"***\", port: 1)");
  EXPECT_EQ(shown("connector Bus = mqtt(password: \"ge\" + \"heim\")"), "connector Bus = mqtt(password: \"***\" + \"***\")");
  EXPECT_EQ(shown("connector Bus = mqtt(url: \"mqtt://me:ge\" + \"heim@broker\")"), "connector Bus = mqtt(url: \"mqtt://me:***\" + \"***@broker\")");
  EXPECT_EQ(shown("connector A = http(headers: \"Accept: x\\nAuthorization: Bearer a\\\"b\\n\")"), "connector A = http(headers: \"Accept: x\\nAuthorization: ***\\n\")");
  EXPECT_EQ(shown("stream S = T .enrich(http(url: \"http://h\", token: \"geheim\"), key: id)"), "stream S = T .enrich(http(url: \"http://h\", token: \"***\"), key: id)");
  EXPECT_EQ(shown("stream S = T .emit(a: a) .to(Bus, password: \"geheim\")"), "stream S = T .emit(a: a) .to(Bus, password: \"***\")");
}

TEST(Secrets, are_not_what_the_program_computes) {
  for (const std::string_view program : {"stream S = T .where(key == \"a\") .emit(token: \"b\", key: \"c\")", "connector C = file(path: \"customers.csv\", key: \"card\")",
                                         "stream S = T .enrich(C, key: \"card\")", "const password = \"x\""}) {
    EXPECT_EQ(shown(program), program);
  }
}

TEST(Secrets, are_hidden_where_findings_show_lines) {
  vpl::SourceMap sources;
  sources.add("a.vpl", "connector B = mqtt(password: \"gehüim\", prot: 1");  // not closed
  hide_secrets(sources, testing::full_catalog());
  EXPECT_EQ(sources.line(0, 1), "connector B = mqtt(password: \"*******\", prot: 1");
  EXPECT_EQ(sources.text(0), "connector B = mqtt(password: \"gehüim\", prot: 1");
}

}  // namespace
}  // namespace varpulis::sema
