#include "os/host.h"
#include "os/process.h"
#include "os/windows/sdk.h"

namespace varpulis::os {

ProcessId process_id() { return ::GetCurrentProcessId(); }

ProcessId parent_process_id() {
  const OwnedHandle all = own(::CreateToolhelp32Snapshot(TH32CS_SNAPPROCESS, 0));
  PROCESSENTRY32W entry{};
  entry.dwSize = sizeof entry;
  for (BOOL found = ::Process32FirstW(all.get(), &entry); found; found = ::Process32NextW(all.get(), &entry)) {
    if (entry.th32ProcessID == process_id()) return entry.th32ParentProcessID;
  }
  return 0;
}

std::string host_name() {
  wchar_t name[256];
  DWORD length = ARRAYSIZE(name);
  return ::GetComputerNameExW(ComputerNameDnsHostname, name, &length) ? to_utf8({name, length}) : "";
}

}  // namespace varpulis::os
