#include <gtest/gtest.h>

#include "engine/compile.h"
#include "engine/silent_sink.h"
#include "engine/testing/every_extension.h"
#include "state/saved_state.h"

namespace varpulis::engine {
namespace {

TEST(CorruptState, is_reported_with_one_remedy) {
  const Compilation compiled = compile("main.vpl", "stream S = T .emit()\n", testing::every_extension(), {});
  ASSERT_NE(compiled.plan, nullptr);
  std::string without_sections;
  state::SavedStateWriter writer([&](std::string_view piece) { without_sections += piece; });
  writer.finish();
  for (const std::string& corrupt : {without_sections, std::string("not a snapshot")}) {
    SilentSink discarded;
    Engine fresh(compiled.plan, {}, discarded);
    const auto loaded = fresh.load(corrupt);
    ASSERT_FALSE(loaded.ok());
    const std::string& message = loaded.error().message();
    EXPECT_TRUE(message.ends_with("use a new state directory, or delete and redeploy the pipeline")) << message;
    EXPECT_EQ(message.find("Hint:"), message.rfind("Hint:")) << message;
  }
}

}  // namespace
}  // namespace varpulis::engine
