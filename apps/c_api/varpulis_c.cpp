// The boundary: checks pointers and engine states, and turns results and exceptions into status codes.
#include "varpulis/varpulis_c.h"

#include <atomic>
#include <exception>
#include <system_error>

#include "apps/c_api/engine_run.h"
#include "apps/c_api/last_error.h"
#include "apps/c_api/option_list.h"
#include "client/loadable_part.h"
#include "os/thread_storage.h"

namespace c_api = varpulis::c_api;

// NOLINTBEGIN(readability-identifier-naming)
struct varpulis_program : c_api::CompiledProgram {};
struct varpulis_outputs : c_api::Outputs {};
struct varpulis_engine : c_api::EngineRun {
  using EngineRun::EngineRun;
  std::atomic<bool> is_in_call = false;
  bool has_failed = false;
};
// NOLINTEND(readability-identifier-naming)

namespace {

using c_api::OptionScope;
using varpulis::ErrorCode;
using Outcome = varpulis::Result<void>;

varpulis_status fail_with(varpulis_status status, std::string_view message) noexcept {
  c_api::set_last_error(message);
  return status;
}

varpulis_status status_of(ErrorCode code) {
  switch (code) {
    case ErrorCode::invalid_argument: return VARPULIS_INVALID_ARGUMENT;
    case ErrorCode::not_found: return VARPULIS_NOT_FOUND;
    case ErrorCode::io:
    case ErrorCode::unavailable:
    case ErrorCode::permission_denied: return VARPULIS_IO_ERROR;
    case ErrorCode::cancelled: return VARPULIS_INTERRUPTED;
    case ErrorCode::internal: return VARPULIS_INTERNAL_ERROR;
    default: return VARPULIS_INVALID_DATA;
  }
}

varpulis_status fail_with_null() {
  return fail_with(VARPULIS_INVALID_ARGUMENT, "a required pointer is null. Hint: check the status of earlier calls");
}

/// `work` returns an Outcome or nothing.
template <typename Work>
varpulis_status guarded_call(std::initializer_list<const void*> required, const Work& work) noexcept {
  if (std::ranges::count(required, nullptr) > 0) return fail_with_null();
  varpulis::os::allocate_thread_storage();
  try {
    if constexpr (std::is_void_v<decltype(work())>) work();
    else if (const Outcome outcome = work(); !outcome)
      return fail_with(status_of(outcome.error().code()), outcome.error().message());
    return VARPULIS_OK;
  } catch (const std::bad_alloc&) {
    return fail_with(VARPULIS_OUT_OF_MEMORY, "out of memory. Hint: feed the input in parts");
  } catch (const std::system_error& error) {
    if (error.code() != std::errc::resource_unavailable_try_again)
      return fail_with(VARPULIS_INTERNAL_ERROR, error.what());
    return fail_with(VARPULIS_OUT_OF_MEMORY,
                     "out of memory or threads: cannot start a thread. Hint: use fewer workers");
  } catch (const std::exception& error) { return fail_with(VARPULIS_INTERNAL_ERROR, error.what()); } catch (...) {
    return fail_with(VARPULIS_INTERNAL_ERROR, "unknown exception. Hint: callbacks must not throw");
  }
}

enum class AfterFinish : bool { rejected, allowed };

template <typename Work>
varpulis_status engine_call(varpulis_engine* engine, AfterFinish rule, std::initializer_list<const void*> required,
                            const Work& work) noexcept {
  if (engine == nullptr) return fail_with_null();
  if (engine->is_in_call.exchange(true))
    return fail_with(VARPULIS_INVALID_STATE,
                     "the engine is in another call. Hint: use one engine per thread, or a lock");
  varpulis_status status = VARPULIS_INVALID_STATE;
  if (engine->has_failed) fail_with(status, "the engine failed in an earlier call. Hint: create a new engine");
  else if (rule == AfterFinish::rejected && engine->is_finished())
    fail_with(
        status,
        "the engine is finished. Hint: create a new engine; to continue later, save the state instead of finishing");
  else status = guarded_call(required, work);
  engine->has_failed |= status == VARPULIS_OUT_OF_MEMORY || status == VARPULIS_INTERNAL_ERROR;
  engine->is_in_call = false;
  return status;
}

/// Clears an output parameter, so that the caller can free it after a failure.
template <typename T>
T* cleared(T* result) {
  if (result != nullptr) *result = {};
  return result;
}

varpulis_buffer buffer_of(const std::string& bytes) {
  const varpulis_buffer buffer{new char[bytes.size() + 1], bytes.size()};
  std::memcpy(buffer.data, bytes.c_str(), bytes.size() + 1);
  return buffer;
}

}  // namespace

const char* varpulis_version() { return VARPULIS_VERSION; }
const char* varpulis_last_error() { return c_api::last_error(); }

varpulis_status varpulis_set_plugin_directory(const char* directory) {
  return guarded_call({directory}, [&] { varpulis::client::set_part_folder(directory); });
}

void varpulis_buffer_free(varpulis_buffer* buffer) {
  if (buffer != nullptr) delete[] std::exchange(*buffer, {}).data;
}
void varpulis_program_free(varpulis_program* program) { delete program; }
void varpulis_engine_free(varpulis_engine* engine) { delete engine; }
void varpulis_outputs_free(varpulis_outputs* outputs) { delete outputs; }

varpulis_status varpulis_compile(const char* source, size_t size, const char* const* options,
                                 varpulis_program** program, varpulis_buffer* report) {
  cleared(report);
  c_api::CompiledProgram compiled;
  const varpulis_status status = guarded_call({source, cleared(program)}, [&]() -> Outcome {
    VARPULIS_TRY(const auto settings, c_api::parse_options(OptionScope::compile, options));
    compiled = c_api::compile_program({source, size}, settings);
    if (report != nullptr)
      *report = buffer_of(varpulis::JsonObject()
                              .set_json("diagnostics", compiled.diagnostics_json)
                              .set("text", compiled.diagnostics_text)
                              .set_json("usage", compiled.usage_json)
                              .text());
    if (compiled.plan) *program = new varpulis_program{compiled};
    return {};
  });
  return status == VARPULIS_OK && !compiled.plan ? fail_with(VARPULIS_COMPILE_ERROR, compiled.diagnostics_text)
                                                 : status;
}

varpulis_status varpulis_engine_new(const varpulis_program* program, const char* const* options, const char* state,
                                    size_t state_size, varpulis_engine** engine) {
  return guarded_call({program, cleared(engine)}, [&]() -> Outcome {
    VARPULIS_TRY(const auto settings, c_api::parse_options(OptionScope::engine, options));
    auto created = std::make_unique<varpulis_engine>(*program, settings);
    if (state != nullptr) VARPULIS_CHECK(created->load({state, state_size}));
    *engine = created.release();
    return {};
  });
}

varpulis_status varpulis_engine_set_interrupt(varpulis_engine* engine, int (*should_stop)(void*), void* context) {
  return engine_call(engine, AfterFinish::allowed, {}, [&] {
    engine->should_stop = [=] { return should_stop != nullptr && should_stop(context) != 0; };
  });
}

varpulis_status varpulis_engine_feed(varpulis_engine* engine, const varpulis_input* inputs, size_t count,
                                     const char* const* options) {
  if (inputs == nullptr && count > 0) return fail_with_null();
  const varpulis_status status = engine_call(engine, AfterFinish::rejected, {}, [&]() -> Outcome {
    VARPULIS_TRY(const auto settings, c_api::parse_options(OptionScope::feed, options));
    return engine->feed({inputs, count}, settings);
  });
  for (const varpulis_input& input : std::span(inputs, count)) {
    if (input.stream != nullptr && input.stream->release != nullptr) input.stream->release(input.stream);
  }
  return status;
}

varpulis_status varpulis_engine_feed_json(varpulis_engine* engine, const char* json, size_t size,
                                          const char* const* options) {
  const varpulis_input input{.data = json, .size = size, .path = "<input>.json", .options = options};
  return json == nullptr ? fail_with_null() : varpulis_engine_feed(engine, &input, 1, nullptr);
}

varpulis_status varpulis_engine_feed_arrow(varpulis_engine* engine, ArrowArrayStream* stream,
                                           const char* const* options) {
  const varpulis_input input{.stream = stream, .options = options};
  return varpulis_engine_feed(engine, &input, 1, nullptr);
}

varpulis_status varpulis_engine_advance_time(varpulis_engine* engine, int64_t time_ns) {
  return engine_call(engine, AfterFinish::rejected, {}, [&] { return engine->advance_time({time_ns}); });
}

varpulis_status varpulis_engine_finish(varpulis_engine* engine) {
  return engine_call(engine, AfterFinish::rejected, {}, [&] { engine->finish(); });
}

varpulis_status varpulis_engine_save(varpulis_engine* engine, varpulis_buffer* state) {
  return engine_call(engine, AfterFinish::rejected, {cleared(state)}, [&] { *state = buffer_of(engine->save()); });
}

varpulis_status varpulis_engine_take_outputs(varpulis_engine* engine, varpulis_outputs** outputs) {
  return engine_call(engine, AfterFinish::allowed, {cleared(outputs)},
                     [&] { *outputs = new varpulis_outputs{engine->take_outputs()}; });
}

varpulis_status varpulis_engine_take_messages(varpulis_engine* engine, varpulis_buffer* json) {
  return engine_call(engine, AfterFinish::allowed, {cleared(json)},
                     [&] { *json = buffer_of(engine->take_messages()); });
}

varpulis_status varpulis_engine_summary(varpulis_engine* engine, varpulis_buffer* json) {
  return engine_call(engine, AfterFinish::allowed, {cleared(json)}, [&] { *json = buffer_of(engine->summary()); });
}

varpulis_status varpulis_outputs_types(const varpulis_outputs* outputs, varpulis_buffer* json) {
  return guarded_call({outputs, cleared(json)}, [&] { *json = buffer_of(outputs->types_json()); });
}

varpulis_status varpulis_outputs_json(const varpulis_outputs* outputs, const char* type, int typed,
                                      varpulis_buffer* lines, uint64_t* non_finite) {
  return guarded_call({outputs, cleared(lines)}, [&]() -> Outcome {
    std::uint64_t count = 0;
    VARPULIS_TRY(const std::string text, outputs->json_lines(type, typed != 0, count));
    *lines = buffer_of(text);
    if (non_finite != nullptr) *non_finite = count;
    return {};
  });
}

varpulis_status varpulis_outputs_arrow(const varpulis_outputs* outputs, const char* type, ArrowArrayStream* stream,
                                       uint64_t* non_finite) {
  return guarded_call({outputs, type, cleared(stream)}, [&]() -> Outcome {
    std::uint64_t count = 0;
    VARPULIS_TRY(*stream, outputs->arrow(type, count));
    if (non_finite != nullptr) *non_finite = count;
    return {};
  });
}

varpulis_status varpulis_outputs_matches(const varpulis_outputs* outputs, varpulis_buffer* json) {
  return guarded_call({outputs, cleared(json)}, [&] { *json = buffer_of(outputs->matches_json()); });
}
