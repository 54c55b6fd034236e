#include "os/service.h"

#include "os/signals.h"
#include "os/windows/native.h"

namespace varpulis::os {
namespace {

constexpr DWORD report_control = 128;  // the first code that a service may define
constexpr DWORD stop_wait_ms = 60'000;

/// The service manager passes no context to its entry point.
struct Service {
  std::string log;
  std::function<int()> work;
  SERVICE_STATUS_HANDLE handle = nullptr;
  std::atomic<int> exit_code = 0;
};
Service service;

void report_state(DWORD state, DWORD error = NO_ERROR) {
  constexpr DWORD controls = SERVICE_ACCEPT_STOP | SERVICE_ACCEPT_PRESHUTDOWN | SERVICE_ACCEPT_PARAMCHANGE;
  SERVICE_STATUS report{.dwServiceType = SERVICE_WIN32_OWN_PROCESS,
                        .dwCurrentState = state,
                        .dwControlsAccepted = state == SERVICE_RUNNING ? controls : 0,
                        .dwWin32ExitCode = error,
                        .dwServiceSpecificExitCode = static_cast<DWORD>(service.exit_code),
                        .dwCheckPoint = 0,
                        .dwWaitHint = state == SERVICE_STOP_PENDING ? stop_wait_ms : 0};
  ::SetServiceStatus(service.handle, &report);
}

DWORD WINAPI on_service_control(DWORD control, DWORD /*event*/, void* /*data*/, void* /*context*/) {
  switch (control) {
    case SERVICE_CONTROL_STOP:
    case SERVICE_CONTROL_PRESHUTDOWN:
      report_state(SERVICE_STOP_PENDING);
      stop_requested = true;
      break;
    case SERVICE_CONTROL_PARAMCHANGE: catch_reload_requests() = true; break;
    case report_control: catch_report_requests() = true; break;
    case SERVICE_CONTROL_INTERROGATE: break;
    default: return ERROR_CALL_NOT_IMPLEMENTED;
  }
  return NO_ERROR;
}

void WINAPI service_main(DWORD /*count*/, wchar_t** names) {
  service.handle = ::RegisterServiceCtrlHandlerExW(names[0], &on_service_control, nullptr);
  static const Attempt<File> input = File::open("NUL");
  static const Attempt<File> log =
      File::open(service.log, {.access = Access::write, .create = Create::if_missing, .appends = true});
  if (log.error) {
    service.exit_code = 1;
    return report_state(SERVICE_STOPPED, is_missing(log.error)  ? ERROR_PATH_NOT_FOUND
                                         : is_denied(log.error) ? ERROR_ACCESS_DENIED
                                                                : ERROR_OPEN_FAILED);
  }
  native(standard_input()) = native(input.value);
  native(standard_output()) = native(standard_error()) = native(log.value);
  report_state(SERVICE_RUNNING);
  service.exit_code = service.work();
  report_state(SERVICE_STOPPED, service.exit_code == 0 ? NO_ERROR : ERROR_SERVICE_SPECIFIC_ERROR);
}

}  // namespace

Result<int> run_as_service(const std::string& log, const std::function<int()>& work) {
  service.log = log;
  service.work = work;
  wchar_t any_name[] = L"";
  const SERVICE_TABLE_ENTRYW table[] = {{any_name, &service_main}, {nullptr, nullptr}};
  if (::StartServiceCtrlDispatcherW(table)) return service.exit_code.load();
  const std::error_code error = last_error();
  return Error(ErrorCode::unavailable,
               "cannot connect to the service manager: " + error.message() +
                   ". Hint: register this command with `sc.exe create`, then use `sc.exe start`");
}

}  // namespace varpulis::os
