#include "os/process.h"

#include <map>

#include "base/mutex.h"
#include "os/snapshot_process.h"
#include "os/windows/native.h"

namespace varpulis::os {
namespace {

constexpr UINT killed_status = 0xC000013A;  // as after Ctrl-C

struct Child {
  OwnedHandle process, job;
};
/// A Process stores only an id. The open handle preserves the exit code and prevents the reuse of that id.
struct Children {
  Mutex mutex;
  std::map<ProcessId, Child> by_id VARPULIS_GUARDED_BY(mutex);
};
Children children;

std::string shell_path() { return to_utf8(query_text(&::GetSystemDirectoryW)) + "\\cmd.exe"; }

/// The inverse of CommandLineToArgvW(): backslashes are special only before a quote.
std::string quoted_argument(std::string_view argument) {
  std::string text = "\"";
  std::size_t backslashes = 0;
  for (const char c : argument) {
    if (c == '"') text.append(backslashes + 1, '\\');
    backslashes = c == '\\' ? backslashes + 1 : 0;
    text += c;
  }
  return text.append(backslashes, '\\') + '"';
}

std::wstring command_line_of(const SpawnOptions& options) {
  const bool is_shell = options.program == shell_path();  // it has its own quoting rules
  std::string line = '"' + options.program + '"';
  for (const std::string& argument : options.arguments) line += ' ' + (is_shell ? argument : quoted_argument(argument));
  return to_utf16(line);
}

std::wstring environment_block(std::span<const std::string> variables) {
  // System libraries do not load without SystemRoot.
  std::wstring block = L"SystemRoot=" + query_text(&::GetSystemWindowsDirectoryW) + L'\0';
  for (const std::string& variable : variables) {
    if (::_strnicmp(variable.c_str(), "SystemRoot=", 11) != 0) block += to_utf16(variable) + L'\0';
  }
  return block;
}

OwnedHandle inheritable_copy(const File& file) {
  if (native(file).appends) ::SetFilePointer(native(file).handle, 0, nullptr, FILE_END);
  HANDLE self = ::GetCurrentProcess(), copy = nullptr;
  if (native(file).type != FILE_TYPE_UNKNOWN)
    ::DuplicateHandle(self, native(file).handle, self, &copy, 0, TRUE, DUPLICATE_SAME_ACCESS);
  return own(copy);
}

/// The child inherits only its standard streams; by default it would also inherit all sockets.
Attempt<PROCESS_INFORMATION> create_suspended(const SpawnOptions& options) {
  const OwnedHandle input = inheritable_copy(options.input != nullptr ? *options.input : standard_input());
  const OwnedHandle output = inheritable_copy(options.output != nullptr ? *options.output : standard_output());
  const OwnedHandle errors = inheritable_copy(options.error != nullptr ? *options.error : standard_error());
  std::vector<HANDLE> inherited{input.get(), output.get(), errors.get()};
  std::erase(inherited, nullptr);
  SIZE_T size = 0;
  ::InitializeProcThreadAttributeList(nullptr, 1, 0, &size);
  std::vector<char> attributes(size);
  STARTUPINFOEXW startup{};
  startup.StartupInfo.cb = sizeof startup;
  startup.StartupInfo.dwFlags = STARTF_USESTDHANDLES;
  startup.StartupInfo.hStdInput = input.get();
  startup.StartupInfo.hStdOutput = output.get();
  startup.StartupInfo.hStdError = errors.get();
  startup.lpAttributeList = reinterpret_cast<LPPROC_THREAD_ATTRIBUTE_LIST>(attributes.data());
  if (!::InitializeProcThreadAttributeList(startup.lpAttributeList, 1, 0, &size)) return {.error = last_error()};
  const BOOL inherits =
      ::UpdateProcThreadAttribute(startup.lpAttributeList, 0, PROC_THREAD_ATTRIBUTE_HANDLE_LIST, inherited.data(),
                                  inherited.size() * sizeof(HANDLE), nullptr, nullptr);
  const DWORD flags = CREATE_SUSPENDED | CREATE_UNICODE_ENVIRONMENT | EXTENDED_STARTUPINFO_PRESENT |
                      (options.is_supervised ? DETACHED_PROCESS : 0);
  Attempt<PROCESS_INFORMATION> created;
  created.error = error_unless(::CreateProcessW(
      native_path(options.program).c_str(), command_line_of(options).data(), nullptr, nullptr, inherits, flags,
      environment_block(options.environment).data(), nullptr, &startup.StartupInfo, &created.value));
  ::DeleteProcThreadAttributeList(startup.lpAttributeList);
  return created;
}

HANDLE handle_of_child(ProcessId child) {
  const MutexLock lock(children.mutex);
  const auto found = children.by_id.find(child);
  return found == children.by_id.end() ? nullptr : found->second.process.get();
}

/// Clears `child` once it has exited.
std::optional<ExitStatus> reap(ProcessId& child, DWORD timeout_ms) {
  HANDLE process = handle_of_child(child);
  if (process == nullptr || ::WaitForSingleObject(process, timeout_ms) == WAIT_TIMEOUT) return std::nullopt;
  DWORD code = MAXDWORD;
  ::GetExitCodeProcess(process, &code);
  const MutexLock lock(children.mutex);
  children.by_id.erase(std::exchange(child, 0));
  const bool is_crash = code >> 28U == 0xC;  // a system status of severity "error"
  return is_crash ? ExitStatus{.termination = static_cast<int>(code)} : ExitStatus{.code = static_cast<int>(code)};
}

Error no_snapshot_processes() {
  return {ErrorCode::unsupported, "Windows cannot copy a process. Hint: do the work in this process"};
}

}  // namespace

Attempt<OwnedHandle> make_job(HANDLE process, JOBOBJECT_EXTENDED_LIMIT_INFORMATION limits) {
  OwnedHandle job = own(::CreateJobObjectW(nullptr, nullptr));
  if (!job || !::SetInformationJobObject(job.get(), JobObjectExtendedLimitInformation, &limits, sizeof limits) ||
      !::AssignProcessToJobObject(job.get(), process))
    return {.error = last_error()};
  return {std::move(job)};
}

bool process_exists(ProcessId process) {
  if (process <= 0) return false;
  const OwnedHandle handle = own(::OpenProcess(SYNCHRONIZE, FALSE, static_cast<DWORD>(process)));
  return handle ? ::WaitForSingleObject(handle.get(), 0) == WAIT_TIMEOUT : ::GetLastError() == ERROR_ACCESS_DENIED;
}

std::string executable_directory() { return module_directory(nullptr); }
// Windows does not let an upgrade overwrite a running executable.
std::string running_executable() { return module_path(nullptr); }
std::string invoked_executable() { return module_path(nullptr); }

// Only cluster nodes ask another process to stop or reload, or replace themselves.
std::error_code send_signal(ProcessId process, Signal signal) {
  if (process <= 0) return std::make_error_code(std::errc::no_such_process);
  if (signal != Signal::kill) return windows_error(ERROR_NOT_SUPPORTED);
  const OwnedHandle handle = own(::OpenProcess(PROCESS_TERMINATE, FALSE, static_cast<DWORD>(process)));
  return error_unless(handle && ::TerminateProcess(handle.get(), killed_status));
}

std::error_code replace_process(const std::string& /*program*/, const std::vector<std::string>& /*arguments*/) {
  return windows_error(ERROR_NOT_SUPPORTED);
}

SpawnOptions shell_command(std::string command) {
  return {.program = shell_path(), .arguments = {"/d", "/s", "/c", '"' + std::move(command) + '"'}};
}

Attempt<Process> Process::spawn(const SpawnOptions& options) {
  const auto [created, error] = create_suspended(options);
  if (error) return {.error = error};
  const OwnedHandle thread = own(created.hThread);
  JOBOBJECT_EXTENDED_LIMIT_INFORMATION limits{};
  limits.BasicLimitInformation.LimitFlags = JOB_OBJECT_LIMIT_KILL_ON_JOB_CLOSE;
  Attempt<OwnedHandle> job = options.is_supervised ? make_job(created.hProcess, limits) : Attempt<OwnedHandle>();
  Process child(created.dwProcessId);
  {
    const MutexLock lock(children.mutex);
    children.by_id[child.id()] = {own(created.hProcess), std::move(job.value)};
  }
  if (job.error) return {.error = job.error};
  ::ResumeThread(thread.get());
  return {std::move(child)};
}

Process::~Process() {
  if (id_ == 0) return;
  ::TerminateProcess(handle_of_child(id_), killed_status);
  wait();
}

std::optional<ExitStatus> Process::try_wait() { return reap(id_, 0); }
ExitStatus Process::wait() { return reap(id_, INFINITE).value_or(ExitStatus{.code = -1}); }

Result<SnapshotProcess> SnapshotProcess::begin(const Work& /*work*/) { return no_snapshot_processes(); }
Result<void> SnapshotProcess::send(std::string_view /*message*/, const Receiver& /*receiver*/) {
  return no_snapshot_processes();
}
Result<std::string> SnapshotProcess::read_message() { return no_snapshot_processes(); }
Result<std::string> SnapshotProcess::receive(const Receiver& /*receiver*/) { return no_snapshot_processes(); }
std::optional<Result<void>> SnapshotProcess::result() { return wait(); }
Result<void> SnapshotProcess::wait() { return no_snapshot_processes(); }

}  // namespace varpulis::os
