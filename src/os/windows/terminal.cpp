#include "os/terminal.h"

#include <bit>

#include "base/mutex.h"
#include "os/windows/native.h"

namespace varpulis::os {
namespace {

/// The length without an incomplete last character.
std::size_t complete_utf8_length(std::string_view text) {
  for (std::size_t back = 1; back <= std::min<std::size_t>(3, text.size()); ++back) {
    const auto length = static_cast<std::size_t>(std::countl_one(static_cast<unsigned char>(text[text.size() - back])));
    if (length != 1) return length > back ? text.size() - back : text.size();
  }
  return text.size();
}

}  // namespace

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
