// Input that can be waited for only by reading it on another thread: a console, which echoes and edits a line only
// during a read, and the pipes of Wine's host.
#include <future>
#include <thread>

#include "os/windows/native.h"

namespace varpulis::os {
namespace {

/// A line, or keys in KeyMode. Empty: the user ended the input with Ctrl-D, or with Ctrl-Z and Enter.
Attempt<std::string> read_typed_text(HANDLE console) {
  constexpr wchar_t ctrl_d = 4;
  DWORD mode = 0;
  const bool reads_lines = ::GetConsoleMode(console, &mode) && (mode & ENABLE_LINE_INPUT) != 0;
  CONSOLE_READCONSOLE_CONTROL control{.nLength = sizeof control, .dwCtrlWakeupMask = 1U << ctrl_d};
  std::wstring typed;
  // Ctrl-C ends a read without any text.
  while (typed.empty() || IS_HIGH_SURROGATE(typed.back())) {
    wchar_t block[4096];
    DWORD count = 0;
    if (!::ReadConsoleW(console, block, ARRAYSIZE(block), &count, reads_lines ? &control : nullptr))
      return {.error = last_error()};
    typed.append(block, count);
  }
  if (reads_lines) std::erase(typed, ctrl_d);
  if (typed.ends_with(L"\r\n")) typed.erase(typed.size() - 2, 1);
  return {typed == L"\x1a\n" ? std::string() : to_utf8(typed)};
}

Attempt<std::string> read_piped_bytes(HANDLE pipe) {
  char block[64 * 1024];
  const auto [count, error] = read_once(pipe, std::nullopt, block);
  return {std::string(block, count), error};
}

/// One thread at a time reads standard input.
struct BackgroundInput {
  void request(const OpenFile& file) {
    if (pending.valid()) return;
    std::packaged_task<Attempt<std::string>(HANDLE)> task(file.is_console ? &read_typed_text : &read_piped_bytes);
    pending = task.get_future();
    std::thread(std::move(task), file.handle).detach();
    pending.wait_for(std::chrono::milliseconds(20));  // so that a timeout of 0 sees what has already arrived
  }

  std::future<Attempt<std::string>> pending;
  std::string unread;
};
BackgroundInput background;

}  // namespace

bool wait_for_background_input(const OpenFile& file, int timeout_ms) {
  if (!background.unread.empty()) return true;
  background.request(file);
  const std::chrono::milliseconds interval(timeout_ms < 0 ? 50 : timeout_ms);
  while (background.pending.wait_for(interval) != std::future_status::ready) {
    if (timeout_ms >= 0 || stop_requested) return false;
  }
  return true;
}

Attempt<std::size_t> read_background_input(const OpenFile& file, std::span<char> into) {
  if (background.unread.empty()) {
    background.request(file);
    auto [text, error] = background.pending.get();
    if (error) return {.error = error};
    background.unread = std::move(text);
  }
  const std::size_t count = background.unread.copy(into.data(), into.size());
  background.unread.erase(0, count);
  return {count};
}

}  // namespace varpulis::os
