#include "varpulis/varpulis_c.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace {

using testing::HasSubstr;

std::string consume(varpulis_buffer buffer) {
  std::string text(buffer.data, buffer.size);
  varpulis_buffer_free(&buffer);
  return text;
}

class CApi : public testing::Test {
 protected:
  void TearDown() override { varpulis_engine_free(engine_); }

  varpulis_status start(const std::string& source, const std::string& state = {}) {
    varpulis_program* program = nullptr;
    EXPECT_EQ(varpulis_compile(source.data(), source.size(), nullptr, &program, nullptr), VARPULIS_OK)
        << varpulis_last_error();
    varpulis_engine_free(engine_);
    const varpulis_status status =
        varpulis_engine_new(program, nullptr, state.empty() ? nullptr : state.data(), state.size(), &engine_);
    varpulis_program_free(program);
    return status;
  }
  varpulis_status feed(const std::string& json, const char* option = nullptr) {
    const char* const options[] = {"event-type=T", option, nullptr};
    return varpulis_engine_feed_json(engine_, json.data(), json.size(), options);
  }
  std::string take_json(int typed = 0) {
    varpulis_outputs* outputs = nullptr;
    varpulis_buffer lines;
    varpulis_engine_take_outputs(engine_, &outputs);
    EXPECT_EQ(varpulis_outputs_json(outputs, nullptr, typed, &lines, nullptr), VARPULIS_OK);
    varpulis_outputs_free(outputs);
    return consume(lines);
  }
  ArrowArrayStream take_arrow() {
    varpulis_outputs* outputs = nullptr;
    ArrowArrayStream stream;
    varpulis_engine_take_outputs(engine_, &outputs);
    EXPECT_EQ(varpulis_outputs_arrow(outputs, "Unknown", &stream, nullptr), VARPULIS_NOT_FOUND);
    EXPECT_EQ(varpulis_outputs_arrow(outputs, "S", &stream, nullptr), VARPULIS_OK);
    varpulis_outputs_free(outputs);
    return stream;
  }

  varpulis_engine* engine_ = nullptr;
};

TEST_F(CApi, a_compile_error_has_diagnostics) {
  const std::string source = "stream S = T .wher(v > 1)";
  varpulis_program* program = nullptr;
  varpulis_buffer report;
  EXPECT_EQ(varpulis_compile(source.data(), source.size(), nullptr, &program, &report), VARPULIS_COMPILE_ERROR);
  EXPECT_EQ(program, nullptr);
  EXPECT_THAT(varpulis_last_error(), HasSubstr("<program>:1:"));
  EXPECT_THAT(consume(report), HasSubstr(R"("severity": "error")"));
}

TEST_F(CApi, a_restored_deadline_fires_when_time_advances) {
  const std::string source = "stream S = T as a -> NOT U .within(1m) .emit(v: a.v)";
  start(source);
  ASSERT_EQ(feed(R"({"timestamp": "1970-01-01T00:00:01Z", "v": 7})"), VARPULIS_OK);
  varpulis_buffer state;
  ASSERT_EQ(varpulis_engine_save(engine_, &state), VARPULIS_OK);
  EXPECT_EQ(start(source, "not a state"), VARPULIS_INVALID_DATA);
  ASSERT_EQ(start(source, consume(state)), VARPULIS_OK);
  varpulis_engine_advance_time(engine_, 59'000'000'000);
  EXPECT_EQ(take_json(), "");
  varpulis_engine_advance_time(engine_, 600'000'000'000);
  EXPECT_THAT(take_json(), testing::AllOf(HasSubstr("1970-01-01T00:01:01Z"), HasSubstr(R"("v": 7)")));
}

TEST_F(CApi, values_keep_their_types_through_typed_json_and_arrow) {
  const std::string line =
      R"({"event_type": "S", "timestamp": {"$vpl.timestamp": 5}, "a": {"$vpl.duration": 3}, )"
      R"("b": {"$vpl.float": "-inf"}, "c": [{"d": {"$vpl.timestamp": -1}}], "e": "longer than twelve bytes", "f": null})"
      "\n";
  std::string lines;
  for (int i = 0; i < 20; ++i) lines += line;
  start("stream S = T .emit(a: a, b: b, c: c, e: e, f: f)");
  const char* const options[] = {"event-type=T", "type-field=none", "format=typed-json", nullptr};
  ASSERT_EQ(varpulis_engine_feed_json(engine_, lines.data(), lines.size(), options), VARPULIS_OK);
  ArrowArrayStream stream = take_arrow();
  const char* const of_table[] = {"event-type=T", nullptr};
  ASSERT_EQ(varpulis_engine_feed_arrow(engine_, &stream, of_table), VARPULIS_OK);
  EXPECT_EQ(take_json(1), lines);
  EXPECT_EQ(varpulis_engine_feed_arrow(engine_, &stream, of_table), VARPULIS_INVALID_ARGUMENT);
}

TEST_F(CApi, misuse_is_an_error_and_releases_the_stream) {
  EXPECT_EQ(feed("{}"), VARPULIS_INVALID_ARGUMENT);
  start("stream S = T .emit(v: v)");
  EXPECT_EQ(varpulis_engine_save(engine_, nullptr), VARPULIS_INVALID_ARGUMENT);
  for (const char* option : {"time-feild=t", "time-unit=days", "strict=no", "time-field"})
    EXPECT_EQ(feed("{}", option), VARPULIS_INVALID_ARGUMENT) << option;
  EXPECT_EQ(feed("{\"v\": 1}\n{\"v\": }\n", "strict"), VARPULIS_INVALID_DATA);
  EXPECT_THAT(take_json(), HasSubstr(R"("v": 1)"));
  ASSERT_EQ(varpulis_engine_finish(engine_), VARPULIS_OK);
  ArrowArrayStream stream = take_arrow();
  EXPECT_EQ(varpulis_engine_feed_arrow(engine_, &stream, nullptr), VARPULIS_INVALID_STATE);
  EXPECT_EQ(stream.release, nullptr);
}

TEST_F(CApi, a_callback_can_interrupt_but_not_reenter) {
  start("stream S = T .emit(v: v)");
  const auto reenter = [](void* engine) {
    return varpulis_engine_finish(static_cast<varpulis_engine*>(engine)) == VARPULIS_INVALID_STATE ? 1 : 0;
  };
  varpulis_engine_set_interrupt(engine_, reenter, engine_);
  EXPECT_EQ(feed(R"({"v": 1})"), VARPULIS_INTERRUPTED);
  varpulis_engine_set_interrupt(engine_, nullptr, nullptr);
  EXPECT_EQ(feed(R"({"v": 1})"), VARPULIS_OK);
}

TEST_F(CApi, an_exception_becomes_a_status_and_disables_the_engine) {
  start("stream S = T .emit(v: v)");
  varpulis_engine_set_interrupt(engine_, [](void*) { return std::stoi("no number"); }, nullptr);
  EXPECT_EQ(feed(R"({"v": 1})"), VARPULIS_INTERNAL_ERROR);
  EXPECT_EQ(varpulis_engine_finish(engine_), VARPULIS_INVALID_STATE);
}

}  // namespace
