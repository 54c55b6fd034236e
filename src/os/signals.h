#pragma once
// Requests from outside, and crashes.
#include <atomic>
#include <string>

namespace varpulis::os {

/// Called once, by main(). The first Ctrl-C or Signal::stop sets the returned flag, the second ends the process.
/// A closed pipe or a file size limit becomes an error of the write.
[[nodiscard]] const std::atomic<bool>& install_signal_handlers();
/// From now on Signal::reload (SIGHUP on Unix) sets the returned flag.
std::atomic<bool>& catch_reload_requests();
/// The same for requests to report statistics (SIGUSR1 on Unix).
std::atomic<bool>& catch_report_requests();

/// Runs on the crashing thread before the process ends, so it must not allocate or lock. Null removes the handler.
void set_crash_handler(void (*handler)(int termination));
/// Stands for a failed allocation where a termination is expected. No signal has this number.
constexpr int out_of_memory_termination = 255;
/// Runs the crash handler, if there is one. The caller then ends the process.
void report_crash(int termination);
/// Lets the crash handler run after a stack overflow of this thread.
void reserve_crash_stack();
/// Describes an ExitStatus::termination, for example "Segmentation fault".
[[nodiscard]] std::string termination_name(int termination);

}  // namespace varpulis::os
