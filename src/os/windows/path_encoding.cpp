// Makes std::filesystem::path read narrow strings as UTF-8. libstdc++ 12 uses this facet for that, which follows the C
// locale, and msvcrt.dll has no UTF-8 locale. These five functions replace one object file of the static library.
#include <codecvt>
#include <locale>

#include "os/windows/sdk.h"

#if _GLIBCXX_RELEASE < 13
using WideCodec = std::codecvt<wchar_t, char, std::mbstate_t>;

// Invalid bytes become U+FFFD, because an error would make the path's constructor throw.
auto WideCodec::do_in(state_type& /*state*/, const char* from, const char* from_end, const char*& from_next,
                      wchar_t* to, wchar_t* to_end, wchar_t*& to_next) const -> result {
  const std::wstring wide = varpulis::os::to_utf16({from, from_end});
  const bool fits = std::ssize(wide) <= to_end - to;
  from_next = fits ? from_end : from;
  to_next = fits ? to + wide.copy(to, wide.size()) : to;
  return fits ? ok : partial;
}

auto WideCodec::do_out(state_type& state, const wchar_t* from, const wchar_t* from_end, const wchar_t*& from_next,
                       char* to, char* to_end, char*& to_next) const -> result {
  return std::codecvt_utf8_utf16<wchar_t>().out(state, from, from_end, from_next, to, to_end, to_next);
}

int WideCodec::do_length(state_type& state, const char* from, const char* end, std::size_t count_max) const {
  return std::codecvt_utf8_utf16<wchar_t>().length(state, from, end, count_max);
}

int WideCodec::do_encoding() const noexcept { return 0; }
int WideCodec::do_max_length() const noexcept { return 4; }
#endif
