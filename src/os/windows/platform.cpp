#include "os/platform.h"

#include <mutex>

#include <fcntl.h>
#include <io.h>

#include "base/time_zone_directory.h"
#include "os/file_system.h"
#include "os/path.h"
#include "os/process.h"
#include "os/windows/native.h"

namespace varpulis::os {

const Platform platform{.has_service_manager = true};

std::vector<std::string> start_program(int /*argc*/, char** /*argv*/) {
  ::SetErrorMode(SEM_FAILCRITICALERRORS | SEM_NOOPENFILEERRORBOX);  // a dialog would block an unattended process
  for (const int stream : {0, 1, 2}) ::_setmode(stream, _O_BINARY);
  for (HANDLE output : {native(standard_output()).handle, native(standard_error()).handle}) {
    if (DWORD mode = 0; ::GetConsoleMode(output, &mode))
      ::SetConsoleMode(output, mode | ENABLE_PROCESSED_OUTPUT | ENABLE_VIRTUAL_TERMINAL_PROCESSING);
  }
  // Libraries know only TMP.
  if (const auto directory = environment_value("TMPDIR"))
    ::SetEnvironmentVariableW(L"TMP", native_path(*directory).c_str());
  int count = 0;
  wchar_t** const wide = ::CommandLineToArgvW(::GetCommandLineW(), &count);
  const LocalMemory memory(wide);
  std::vector<std::string> arguments;
  arguments.reserve(static_cast<std::size_t>(count));
  for (int i = 0; i < count; ++i) arguments.push_back(to_utf8(wide[i]));
  return arguments;
}

std::optional<std::string> environment_value(const std::string& name) {
  const std::wstring wide = to_utf16(name);
  const auto query = [&wide](wchar_t* text, DWORD size) { return ::GetEnvironmentVariableW(wide.c_str(), text, size); };
  if (query(nullptr, 0) > 0) return to_utf8(query_text(query));
  if (name == "HOME") return environment_value("USERPROFILE");
  if (name != "TMPDIR") return std::nullopt;
  std::string path =
      with_slashes(to_utf8(query_text([](wchar_t* text, DWORD size) { return ::GetTempPathW(size, text); })));
  if (path.size() > root_length(path)) path.pop_back();  // the trailing separator
  return path;
}

std::vector<std::string> environment() {
  std::vector<std::string> variables;
  wchar_t* const block = ::GetEnvironmentStringsW();
  for (const wchar_t* each = block; each != nullptr && *each != 0; each += std::wcslen(each) + 1)
    variables.push_back(to_utf8(each));
  ::FreeEnvironmentStringsW(block);
  return variables;
}

void locate_time_zones() {
  static std::once_flag located;
  std::call_once(located, [] {
    HMODULE module = nullptr;  // the executable, or the DLL that embeds the engine
    ::GetModuleHandleExW(GET_MODULE_HANDLE_EX_FLAG_FROM_ADDRESS | GET_MODULE_HANDLE_EX_FLAG_UNCHANGED_REFCOUNT,
                         reinterpret_cast<const wchar_t*>(&located), &module);
    const std::string directory = module_directory(module);
    const std::string beside = directory + "/zoneinfo", shared = directory + "/../share/varpulis/zoneinfo";
    set_time_zone_directory(!exists(beside) && exists(shared) ? shared : beside);
  });
}

}  // namespace varpulis::os
