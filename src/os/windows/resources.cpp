#include "os/resources.h"

#include <pthread.h>

#include "os/cpu_time.h"
#include "os/free_memory.h"
#include "os/memory.h"
#include "os/processors.h"
#include "os/thread.h"
#include "os/windows/native.h"

namespace varpulis::os {
namespace {

std::optional<PROCESS_MEMORY_COUNTERS> memory_counters() {
  PROCESS_MEMORY_COUNTERS counters{};
  if (!::GetProcessMemoryInfo(::GetCurrentProcess(), &counters, sizeof counters)) return std::nullopt;
  return counters;
}

}  // namespace

ProcessUsage process_usage() {
  ProcessUsage usage;
  if (const auto memory = memory_counters()) {
    usage.resident_bytes = memory->WorkingSetSize;
    usage.peak_resident_bytes = memory->PeakWorkingSetSize;
    usage.virtual_bytes = memory->PagefileUsage;
  }
  if (FILETIME start, end, kernel, user; ::GetProcessTimes(::GetCurrentProcess(), &start, &end, &kernel, &user))
    usage.cpu_seconds = static_cast<double>(ticks_of(kernel) + ticks_of(user)) / 1e7;
  if (DWORD handles = 0; ::GetProcessHandleCount(::GetCurrentProcess(), &handles)) usage.open_files = handles;
  return usage;
}

// GetThreadTimes() advances only at timer interrupts.
std::optional<std::int64_t> thread_cpu_time() { return std::nullopt; }

// Committed memory, resident or not, is what Windows runs out of.
std::optional<std::uint64_t> private_memory_bytes() {
  const auto memory = memory_counters();
  return memory ? std::optional(memory->PagefileUsage) : std::nullopt;
}

std::optional<std::size_t> raise_open_file_limit() { return std::size_t{1} << 24U; }  // the fixed limit on handles

std::int64_t time_since_boot() {
  constexpr std::int64_t second = 1'000'000'000;
  LARGE_INTEGER count, rate;
  ::QueryPerformanceCounter(&count);
  ::QueryPerformanceFrequency(&rate);
  return count.QuadPart / rate.QuadPart * second + count.QuadPart % rate.QuadPart * second / rate.QuadPart;
}

std::uint64_t memory_limit(const std::string& /*root*/) {
  MEMORYSTATUSEX memory{};
  memory.dwLength = sizeof memory;
  return ::GlobalMemoryStatusEx(&memory) ? memory.ullTotalPhys : UINT64_MAX;
}

std::optional<std::uint64_t> free_memory(const std::string& /*root*/) { return std::nullopt; }
void keep_freed_memory(int /*block_bytes_max*/) {}
void release_freed_memory() { ::_heapmin(); }
void discard_pages(void* /*memory*/, std::size_t /*bytes*/) {}
void prefer_huge_pages(void* /*memory*/, std::size_t /*bytes*/) {}
std::size_t find_last(std::string_view text, char byte) { return text.rfind(byte); }

// In MinGW this counts the processors of the affinity mask.
std::size_t available_processors(const std::string& /*root*/) {
  return std::max(std::thread::hardware_concurrency(), 1U);
}

bool pin_thread(std::thread& thread, std::span<const std::int64_t> cores) {
  DWORD_PTR wanted = 0, allowed = 0, present = 0;
  for (const std::int64_t core : cores) {
    if (core >= 0 && core < 64) wanted |= DWORD_PTR{1} << core;
  }
  ::GetProcessAffinityMask(::GetCurrentProcess(), &allowed, &present);
  return ::SetThreadAffinityMask(::pthread_gethandle(thread.native_handle()), wanted & allowed) != 0;
}

void lower_thread_priority() { ::SetThreadPriority(::GetCurrentThread(), THREAD_PRIORITY_BELOW_NORMAL); }
ThreadId thread_id() { return ThreadId{::GetCurrentThreadId()}; }
std::optional<std::uint64_t> page_faults(ThreadId /*thread*/) { return std::nullopt; }

}  // namespace varpulis::os
