// Programs that may not use every file, with each parameter of the catalog that names one.
#include <gtest/gtest.h>

#include "sema/testing/analysis.h"

namespace varpulis::sema {
namespace {

using catalog::ConnectorDescriptor;
using catalog::ConnectorParameter;

Outside confined() {
  Outside outside;
  outside.file = [](std::string_view path) -> Result<std::string> {
    if (path.starts_with('/')) return Error(ErrorCode::permission_denied, "not that one");
    return fmt::format("/tenant/{}", path);
  };
  return outside;
}

/// Everything that the type needs, with this value for one parameter.
std::string declaration(const ConnectorDescriptor& type, std::string_view parameter, std::string_view value) {
  std::string text = fmt::format("connector C = {}({}: \"{}\"", type.name, parameter, value);
  for (const ConnectorParameter& each : type.parameters) {
    if (each.required && each.name != parameter) text += fmt::format(", {}: \"a@example.com\"", each.name);
  }
  return text + ")\n" + (type.is_sink ? "stream S = T .emit(v: v) .to(C)" : "stream S = T.from(C) .emit(v: v)");
}

TEST(ConfinedFiles, of_every_connector_are_those_of_the_program) {
  std::size_t tried = 0;
  for (const ConnectorDescriptor* const type : testing::full_catalog().connectors()) {
    for (const ConnectorParameter& parameter : type->parameters) {
      if (parameter.with_files == nullptr) continue;
      SCOPED_TRACE(fmt::format("{}.{}", type->name, parameter.name));
      ++tried;
      const std::string_view before = type->name == "database" ? "sqlite:" : "";
      const std::string wrong = declaration(*type, parameter.name, fmt::format("{}/elsewhere/a", before));
      const testing::Analyzed refused = testing::analyze_text(wrong, Purpose::check, confined());
      ASSERT_TRUE(refused.has("E260")) << refused.summary();
      EXPECT_FALSE(testing::analyze_text(wrong).has("E260"));  // of the user who runs the process
      for (const Diagnostic& each : refused.diagnostics.all()) {
        if (each.code != "E260") continue;
        EXPECT_EQ(each.help, "not that one");
        EXPECT_EQ(each.at.begin, wrong.find('"'));
      }
      const testing::Analyzed placed = testing::analyze_text(declaration(*type, parameter.name, fmt::format("{}a/b", before)), Purpose::check, confined());
      EXPECT_FALSE(placed.has("E260")) << placed.summary();
      const auto& parameters = type->is_sink ? placed.bound.sinks.at(0).parameters : placed.bound.sources.at(0).parameters;
      const auto given = std::ranges::find(parameters, parameter.name, &std::pair<std::string, data::Value>::first);
      EXPECT_TRUE(given->second.as_text().ends_with("/tenant/a/b")) << given->second.as_text();
    }
  }
  EXPECT_GE(tried, 15U);
}

TEST(ConfinedFiles, of_every_operator_are_those_of_the_program) {
  std::size_t tried = 0;
  for (const catalog::OperatorDescriptor* const type : testing::full_catalog().operators()) {
    for (const catalog::Parameter& parameter : type->parameters) {
      if (parameter.kind == catalog::ParameterKind::connector) continue;  // its own parameters say so
      // One that takes the path of a file and does not say so.
      EXPECT_EQ(parameter.names_file, parameter.summary.find("Path") != std::string_view::npos || parameter.summary.find("file") != std::string_view::npos) << type->name << " " << parameter.name;
      if (!parameter.names_file) continue;
      ++tried;
      std::string wrong(type->example);
      const std::size_t begin = wrong.find('"', wrong.find(fmt::format("{}:", parameter.name)));
      wrong.insert(begin + 1, "/elsewhere/");
      EXPECT_TRUE(testing::analyze_text(wrong, Purpose::check, confined()).has("E260")) << wrong;
      EXPECT_FALSE(testing::analyze_text(type->example, Purpose::check, confined()).has("E260"));
    }
  }
  EXPECT_GE(tried, 1U);
}

TEST(ConfinedFiles, of_lookups_are_those_of_the_program) {
  const auto path_of = [](std::string_view connector) {
    const testing::Analyzed found = testing::analyze_text(fmt::format("stream S = T .enrich({}, key: id, fields: [name]) .emit(name: name)", connector), Purpose::check, confined());
    if (found.bound.lookups.empty()) return found.summary();
    return std::string(found.bound.lookups[0]->settings.parameters[0].second.as_text());
  };
  EXPECT_EQ(path_of("file(\"a.csv\")"), "/tenant/a.csv");
  EXPECT_TRUE(path_of("file(\"/a.csv\")").starts_with("E260 1:27 ")) << path_of("file(\"/a.csv\")");
  EXPECT_EQ(path_of("database(url: \"sqlite://a.db\", query: \"SELECT $1\")"), "sqlite:///tenant/a.db");
  EXPECT_EQ(path_of("database(url: \"postgres://db/plant\", query: \"SELECT $1\")"), "postgres://db/plant");
  for (const std::string_view url : {"sqlite:/a.db", "sqlite3/../a.db", "postgres://db/plant?sslcert=a", "mysql://db/plant?ssl-mode=REQUIRED&socket=a"}) {
    const std::string found = path_of(fmt::format("database(url: \"{}\", query: \"SELECT $1\")", url));
    EXPECT_TRUE(found.starts_with("E260 ")) << found;
  }
}

TEST(ConfinedFiles, are_not_made_where_the_process_was_started) {
  const testing::Analyzed found = testing::analyze_text("connector C = file()\nstream S = T .emit(v: v) .to(C)", Purpose::check, confined());
  EXPECT_TRUE(found.has("E260")) << found.summary();
}

TEST(ConfinedFiles, are_not_named_by_parameters_that_a_type_does_not_describe) {
  const testing::Analyzed found = testing::analyze_text("connector C = slack(webhook_url: \"https://example.com\", key_file: \"/a.pem\")\nstream S = T .emit(v: v) .to(C)", Purpose::check, confined());
  ASSERT_EQ(found.bound.sinks.size(), 1U);
  EXPECT_EQ(found.bound.sinks[0].parameters.size(), 1U);
}

}  // namespace
}  // namespace varpulis::sema
