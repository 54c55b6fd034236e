#include "os/sandbox.h"

#include "os/windows/native.h"

namespace varpulis::os {
namespace {

/// A process of low integrity cannot modify ordinary files, registry keys or other processes.
bool lower_integrity() {
  HANDLE handle = nullptr;
  if (!::OpenProcessToken(::GetCurrentProcess(), TOKEN_ADJUST_DEFAULT, &handle)) return false;
  const OwnedHandle token = own(handle);
  SID low{SID_REVISION, 1, {SECURITY_MANDATORY_LABEL_AUTHORITY}, {SECURITY_MANDATORY_LOW_RID}};
  TOKEN_MANDATORY_LABEL label{{&low, SE_GROUP_INTEGRITY}};
  return ::SetTokenInformation(token.get(), TokenIntegrityLevel, &label, sizeof label + sizeof low);
}

}  // namespace

// output_of() passes on only the standard streams, and ties this process to its parent.
bool enter_sandbox(const SandboxLimits& limits) {
  JOBOBJECT_EXTENDED_LIMIT_INFORMATION job{};
  job.BasicLimitInformation.LimitFlags = JOB_OBJECT_LIMIT_PROCESS_MEMORY | JOB_OBJECT_LIMIT_PROCESS_TIME |
                                         JOB_OBJECT_LIMIT_ACTIVE_PROCESS | JOB_OBJECT_LIMIT_DIE_ON_UNHANDLED_EXCEPTION;
  job.BasicLimitInformation.PerProcessUserTimeLimit.QuadPart = static_cast<LONGLONG>(limits.cpu_seconds) * 10'000'000;
  job.BasicLimitInformation.ActiveProcessLimit = 1;
  job.ProcessMemoryLimit = limits.memory_bytes;
  // With its only handle closed, the job's limits cannot be changed.
  return !make_job(::GetCurrentProcess(), job).error && lower_integrity();
}

}  // namespace varpulis::os
