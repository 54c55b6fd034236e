#include <gtest/gtest.h>

#include "varpulis/varpulis.h"

namespace varpulis {
namespace {

TEST(Handlers, an_alert_has_its_severity) {
  const Program::Result compiled = Program::compile(R"(
      stream Field = T .alert(message: "a") .emit(severity: "high")
      stream Argument = T .emit(severity: "high") .alert(message: "b", severity: "low")
      stream Neither = T .alert(message: "c"))");
  ASSERT_TRUE(compiled.program.has_value());
  std::vector<std::string> alerts;
  Handlers handlers;
  handlers.alert = [&](std::string_view stream, std::string_view message, std::string_view severity) {
    alerts.push_back(fmt::format("{} {} {}", stream, message, severity));
  };
  Engine engine(*compiled.program, handlers);
  engine.feed({.type = "T", .time_ns = 0, .fields = {{"v", 1}}});
  engine.finish();
  EXPECT_EQ(alerts, (std::vector<std::string>{"Field a high", "Argument b low", "Neither c medium"}));
}

}  // namespace
}  // namespace varpulis
