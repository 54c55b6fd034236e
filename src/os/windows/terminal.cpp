#include "os/terminal.h"

#include <bit>
#include <future>
#include <thread>

#include "base/mutex.h"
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

/// A console echoes and edits a line only during a read, so waiting for a line means reading it on another thread.
/// One thread at a time reads the console.
struct ConsoleInput {
  void request(HANDLE console) {
    if (pending.valid()) return;
    std::packaged_task<Attempt<std::string>(HANDLE)> task(&read_typed_text);
    pending = task.get_future();
    std::thread(std::move(task), console).detach();
  }

  std::future<Attempt<std::string>> pending;
  std::string unread;
};
ConsoleInput console_input;

/// The length without an incomplete last character.
std::size_t complete_utf8_length(std::string_view text) {
  for (std::size_t back = 1; back <= std::min<std::size_t>(3, text.size()); ++back) {
    const auto length = static_cast<std::size_t>(std::countl_one(static_cast<unsigned char>(text[text.size() - back])));
    if (length != 1) return length > back ? text.size() - back : text.size();
  }
  return text.size();
}

}  // namespace

bool wait_for_console(HANDLE console, int timeout_ms) {
  if (!console_input.unread.empty()) return true;
  console_input.request(console);
  const std::chrono::milliseconds interval(timeout_ms < 0 ? 50 : timeout_ms);
  while (console_input.pending.wait_for(interval) != std::future_status::ready) {
    if (timeout_ms >= 0 || stop_requested) return false;
  }
  return true;
}

Attempt<std::size_t> read_console(HANDLE console, std::span<char> into) {
  if (console_input.unread.empty()) {
    console_input.request(console);
    auto [text, error] = console_input.pending.get();
    if (error) return {.error = error};
    console_input.unread = std::move(text);
  }
  const std::size_t count = console_input.unread.copy(into.data(), into.size());
  console_input.unread.erase(0, count);
  return {count};
}

// UTF-16 does not depend on the console's code page, which the shell shares with us.
std::error_code write_console(HANDLE console, std::string_view bytes) {
  constexpr std::size_t block_bytes = 8192;
  static Mutex mutex;
  static std::string unwritten;
  const MutexLock lock(mutex);
  for (std::size_t at = 0; at < bytes.size(); at += block_bytes) {
    unwritten += bytes.substr(at, block_bytes);
    const std::size_t length = complete_utf8_length(unwritten);
    const std::wstring text = to_utf16({unwritten.data(), length});
    unwritten.erase(0, length);
    for (DWORD done = 0, count = 0; done < text.size(); done += count) {
      if (!::WriteConsoleW(console, &text[done], static_cast<DWORD>(text.size()) - done, &count, nullptr))
        return last_error();
    }
  }
  return {};
}

bool is_terminal(const File& file) { return native(file).is_console; }

std::optional<std::size_t> terminal_columns(const File& terminal) {
  CONSOLE_SCREEN_BUFFER_INFO screen{};
  if (!::GetConsoleScreenBufferInfo(native(terminal).handle, &screen)) return std::nullopt;
  return static_cast<std::size_t>(screen.srWindow.Right - screen.srWindow.Left + 1);
}

KeyMode::KeyMode(const File& terminal) {
  constexpr DWORD line_mode = ENABLE_LINE_INPUT | ENABLE_ECHO_INPUT | ENABLE_PROCESSED_INPUT;
  HANDLE console = native(terminal).handle;
  DWORD mode = 0;
  ::GetConsoleMode(console, &mode);
  restore_ = [console, mode] { ::SetConsoleMode(console, mode); };
  ::SetConsoleMode(console, (mode & ~line_mode) | ENABLE_VIRTUAL_TERMINAL_INPUT);
}

}  // namespace varpulis::os
