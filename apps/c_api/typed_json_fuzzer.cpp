// Any bytes are read as typed JSON, and whatever they yield is exported in every form.
#include <cstdlib>
#include <string_view>

#include "varpulis/varpulis_c.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  static const varpulis_program* const program = [] {
    constexpr std::string_view source = "stream S = T .emit()";
    varpulis_program* compiled = nullptr;
    varpulis_compile(source.data(), source.size(), nullptr, &compiled, nullptr);
    return compiled;
  }();
  const char* const options[] = {"format=typed-json", "event-type=T", nullptr};
  varpulis_engine* engine = nullptr;
  varpulis_outputs* outputs = nullptr;
  varpulis_engine_new(program, nullptr, nullptr, 0, &engine);
  varpulis_engine_feed_json(engine, reinterpret_cast<const char*>(data), size, options);
  if (varpulis_engine_take_outputs(engine, &outputs) != VARPULIS_OK) std::abort();
  varpulis_engine_free(engine);
  for (const int typed : {0, 1}) {
    varpulis_buffer lines;
    if (varpulis_outputs_json(outputs, nullptr, typed, &lines, nullptr) != VARPULIS_OK) std::abort();
    varpulis_buffer_free(&lines);
  }
  ArrowArrayStream stream;
  if (varpulis_outputs_arrow(outputs, "S", &stream, nullptr) == VARPULIS_OK) stream.release(&stream);
  varpulis_outputs_free(outputs);
  return 0;
}
