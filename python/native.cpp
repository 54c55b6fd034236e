// varpulis._native: the C API as Python objects. It only converts arguments, releases the GIL and polls for signals.
#include <nanobind/nanobind.h>
#include <nanobind/stl/optional.h>
#include <nanobind/stl/string.h>
#include <nanobind/stl/tuple.h>
#include <nanobind/stl/vector.h>

#include <atomic>
#include <chrono>
#include <memory>
#include <thread>

#include "varpulis/varpulis_c.h"

namespace nb = nanobind;

namespace {

using Options = std::vector<std::string>;
/// A stream capsule, bytes or None; the path or name; the options.
using Input = std::tuple<nb::object, nb::bytes, Options>;

constexpr const char* stream_capsule = "arrow_array_stream";

template <typename T, void (*Free)(T*)>
struct Handle {
  Handle() = default;
  Handle(Handle&& other) noexcept : pointer(std::exchange(other.pointer, nullptr)) {}
  ~Handle() { Free(pointer); }
  T* pointer = nullptr;
};
using Program = Handle<varpulis_program, varpulis_program_free>;
using Engine = Handle<varpulis_engine, varpulis_engine_free>;
using Outputs = Handle<varpulis_outputs, varpulis_outputs_free>;

struct Buffer : varpulis_buffer {
  Buffer() : varpulis_buffer{} {}
  Buffer(const Buffer&) = delete;
  ~Buffer() { varpulis_buffer_free(this); }
  [[nodiscard]] nb::bytes bytes() const { return nb::bytes(data, size); }
};

std::vector<const char*> pointers_to(const Options& options) {
  std::vector<const char*> pointers(options.size() + 1, nullptr);
  for (std::size_t i = 0; i < options.size(); ++i) pointers[i] = options[i].c_str();
  return pointers;
}

std::atomic<int> active_calls = 0;
std::atomic<bool> is_exiting = false;

/// Daemon threads must leave the library before its static objects are destroyed. One may be blocked on input.
void wait_for_active_calls() {
  is_exiting = true;
  for (int ms = 0; ms < 2000 && active_calls > 0; ++ms) std::this_thread::sleep_for(std::chrono::milliseconds(1));
}

varpulis_status without_gil(auto function, auto... arguments) {
  ++active_calls;
  PyThreadState* const thread = PyEval_SaveThread();
  const varpulis_status status = function(arguments...);
  --active_calls;
  PyEval_RestoreThread(thread);
  return status;
}

int poll_exit(void* /*context*/) { return is_exiting ? 1 : 0; }

void check(varpulis_status status) {
  if (PyErr_Occurred() != nullptr) throw nb::python_error();  // from a signal handler
  if (status == VARPULIS_OK) return;
  const nb::bytes message(varpulis_last_error());
  nb::module_::import_("varpulis._errors").attr("raise_status")(status, message);
}

void call(auto function, auto... arguments) { check(without_gil(function, arguments...)); }

template <typename Owner, auto Function>
nb::bytes bytes_of(const Owner& owner) {
  Buffer buffer;
  call(Function, owner.pointer, &buffer);
  return buffer.bytes();
}

/// Acquiring the GIL for every batch would wait for the other threads each time.
int poll_signals(void* /*context*/) {
  static thread_local std::chrono::steady_clock::time_point next;
  const auto now = std::chrono::steady_clock::now();
  if (now < next) return 0;
  next = now + std::chrono::milliseconds(50);
  const nb::gil_scoped_acquire gil;
  return PyErr_CheckSignals();
}

nb::tuple compile(const nb::bytes& source, const Options& options) {
  Program program;
  Buffer report;
  const varpulis_status status = without_gil(varpulis_compile, source.c_str(), source.size(),
                                             pointers_to(options).data(), &program.pointer, &report);
  if (status == VARPULIS_COMPILE_ERROR) return nb::make_tuple(nb::none(), report.bytes());
  check(status);
  return nb::make_tuple(std::move(program), report.bytes());
}

Engine new_engine(const Program& program, const Options& options, const std::optional<nb::bytes>& state) {
  Engine engine;
  call(varpulis_engine_new, program.pointer, pointers_to(options).data(), state ? state->c_str() : nullptr,
       state ? state->size() : 0, &engine.pointer);
  return engine;
}

void feed(const Engine& engine, const std::vector<Input>& inputs, const Options& options, bool polls_signals) {
  std::vector<varpulis_input> converted;
  std::vector<std::vector<const char*>> option_pointers;
  for (const auto& [content, path, input_options] : inputs) {
    varpulis_input& input = converted.emplace_back();
    input.path = path.c_str();
    input.options = option_pointers.emplace_back(pointers_to(input_options)).data();
    if (nb::isinstance<nb::bytes>(content)) {
      input.data = nb::borrow<nb::bytes>(content).c_str();
      input.size = nb::len(content);
    } else if (!content.is_none()) {
      if (PyCapsule_IsValid(content.ptr(), stream_capsule) == 0)
        throw nb::type_error("__arrow_c_stream__ did not return an Arrow stream capsule");
      input.stream = static_cast<ArrowArrayStream*>(PyCapsule_GetPointer(content.ptr(), stream_capsule));
    }
  }
  check(varpulis_engine_set_interrupt(engine.pointer, polls_signals ? &poll_signals : &poll_exit, nullptr));
  call(varpulis_engine_feed, engine.pointer, converted.data(), converted.size(), pointers_to(options).data());
}

Outputs take_outputs(const Engine& engine) {
  Outputs outputs;
  call(varpulis_engine_take_outputs, engine.pointer, &outputs.pointer);
  return outputs;
}

nb::tuple json_lines(const Outputs& outputs, const std::optional<std::string>& type, bool is_typed) {
  Buffer lines;
  std::uint64_t non_finite = 0;
  call(varpulis_outputs_json, outputs.pointer, type ? type->c_str() : nullptr, is_typed ? 1 : 0, &lines, &non_finite);
  return nb::make_tuple(lines.bytes(), non_finite);
}

nb::tuple arrow_stream(const Outputs& outputs, const std::string& type) {
  auto* const stream = new ArrowArrayStream();
  const nb::capsule capsule(stream, stream_capsule, [](void* pointer) noexcept {
    const std::unique_ptr<ArrowArrayStream> owned(static_cast<ArrowArrayStream*>(pointer));
    if (owned->release != nullptr) owned->release(owned.get());
  });
  std::uint64_t non_finite = 0;
  call(varpulis_outputs_arrow, outputs.pointer, type.c_str(), stream, &non_finite);
  return nb::make_tuple(capsule, non_finite);
}

}  // namespace

NB_MODULE(_native, native) {     // NOLINT(performance-unnecessary-value-param)
  nb::set_leak_warnings(false);  // notebooks and daemon threads hold objects at exit
  Py_AtExit(&wait_for_active_calls);
  native.def("version", &varpulis_version).def("compile", &compile);
  native.def("set_plugin_directory", [](const nb::bytes& path) { check(varpulis_set_plugin_directory(path.c_str())); });
  nb::class_<Program>(native, "Program").def("engine", &new_engine, nb::arg("options"), nb::arg("state").none());
  nb::class_<Engine>(native, "Engine")
      .def("feed", &feed)
      .def("advance_time",
           [](const Engine& engine, std::int64_t ns) { call(varpulis_engine_advance_time, engine.pointer, ns); })
      .def("finish", [](const Engine& engine) { call(varpulis_engine_finish, engine.pointer); })
      .def("save", &bytes_of<Engine, varpulis_engine_save>)
      .def("take_outputs", &take_outputs)
      .def("take_messages", &bytes_of<Engine, varpulis_engine_take_messages>)
      .def("summary", &bytes_of<Engine, varpulis_engine_summary>);
  nb::class_<Outputs>(native, "Outputs")
      .def("types", &bytes_of<Outputs, varpulis_outputs_types>)
      .def("matches", &bytes_of<Outputs, varpulis_outputs_matches>)
      .def("json_lines", &json_lines, nb::arg("type").none(), nb::arg("typed"))
      .def("arrow_stream", &arrow_stream);
}
