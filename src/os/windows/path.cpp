#include "os/path.h"

#include <algorithm>

#include "os/file_system.h"
#include "os/platform.h"
#include "os/windows/native.h"

namespace varpulis::os {
namespace {

std::wstring upper_case_name(std::wstring name) {
  const int size = static_cast<int>(name.size());
  ::LCMapStringW(LOCALE_INVARIANT, LCMAP_UPPERCASE, name.data(), size, name.data(), size);
  return name;
}

/// The system's own matching also tries 8.3 names, so that `*.evt` would find `a.evtx`.
bool name_matches(std::wstring_view pattern, std::wstring_view name) {
  std::size_t at = 0, after_star = 0, star_end = 0;
  for (std::size_t i = 0; i < name.size();) {
    if (at < pattern.size() && pattern[at] == L'*') {
      after_star = ++at;
      star_end = i;
    } else if (at < pattern.size() && (pattern[at] == L'?' || pattern[at] == name[i])) {
      ++at;
      ++i;
    } else if (after_star > 0) {
      at = after_star;
      i = ++star_end;
    } else {
      return false;
    }
  }
  return pattern.find_first_not_of(L'*', at) == std::wstring_view::npos;
}

/// `path` has no wildcards before `from`.
void add_matches(const std::string& path, std::size_t from, std::vector<std::string>& matches) {
  const std::size_t wildcard = path.find_first_of("*?", from);
  if (wildcard == std::string::npos) {
    if (exists(path)) matches.push_back(path);
    return;
  }
  const std::size_t begin = std::max(path.rfind('/', wildcard) + 1, root_length(path));
  const std::size_t end = std::min(path.find('/', wildcard), path.size());
  const std::wstring pattern = upper_case_name(to_utf16(path.substr(begin, end - begin)));
  for (const std::wstring& name : list_directory(path.substr(0, begin) + ".").value) {
    if ((name.starts_with(L'.') && !pattern.starts_with(L'.')) || !name_matches(pattern, upper_case_name(name)))
      continue;
    const std::string matched = path.substr(0, begin) + to_utf8(name);
    add_matches(matched + path.substr(end), matched.size(), matches);
  }
}

}  // namespace

const PathSyntax native_syntax = PathSyntax::windows;

std::wstring native_path(const std::string& path) {
  constexpr std::size_t plain_length_max = MAX_PATH - 13;  // a directory must leave room for an 8.3 name
  const std::wstring given = to_utf16(path);
  std::wstring full =
      query_text([&](wchar_t* text, DWORD size) { return ::GetFullPathNameW(given.c_str(), size, text, nullptr); });
  if (full.size() <= plain_length_max || full.starts_with(LR"(\\?\)") || full.starts_with(LR"(\\.\)")) return full;
  return full.starts_with(LR"(\\)") ? LR"(\\?\UNC)" + full.substr(1) : LR"(\\?\)" + full;
}

std::string path_of_handle(HANDLE file) {
  const auto query = [file](wchar_t* text, DWORD size) { return ::GetFinalPathNameByHandleW(file, text, size, 0); };
  return with_slashes(to_utf8(query_text(query)));
}

std::string module_path(HMODULE module) {
  const auto query = [module](wchar_t* text, DWORD size) { return ::GetModuleFileNameW(module, text, size); };
  return with_slashes(to_utf8(query_text(query)));
}

std::string module_directory(HMODULE module) {
  const std::string loaded = module_path(module), resolved = resolved_path(loaded);
  const std::string& path = resolved.empty() ? loaded : resolved;
  return path.substr(0, path.rfind('/'));
}

bool is_link(const std::string& path) {
  const DWORD attributes = ::GetFileAttributesW(native_path(path).c_str());
  if (attributes == INVALID_FILE_ATTRIBUTES || (attributes & FILE_ATTRIBUTE_REPARSE_POINT) == 0) return false;
  // Deduplicated and cloud files are reparse points too. One of an unknown kind counts as a link.
  const OwnedHandle file = open_existing(path, FILE_READ_ATTRIBUTES, FILE_FLAG_OPEN_REPARSE_POINT).value;
  FILE_ATTRIBUTE_TAG_INFO tag{};
  ::GetFileInformationByHandleEx(file.get(), FileAttributeTagInfo, &tag, sizeof tag);
  return tag.ReparseTag == 0 || IsReparseTagNameSurrogate(tag.ReparseTag);
}

bool passes_link(const std::string& path) {
  for (std::size_t end = root_length(path); end != std::string::npos;) {
    end = path.find_first_of("/\\", end + 1);
    if (is_link(path.substr(0, end))) return true;
  }
  return false;
}

std::string resolved_path(const std::string& path) {
  const auto [file, error] = open_existing(path, FILE_READ_ATTRIBUTES);
  if (error) return {};
  if (std::string resolved = path_of_handle(file.get()); !resolved.empty()) return resolved;
  const std::string absolute = with_slashes(to_utf8(native_path(path)));
  return passes_link(absolute) ? std::string() : absolute;
}

std::vector<std::string> expand_wildcards(const std::string& argument) {
  std::vector<std::string> matches;
  // The event readers expand `**` themselves.
  if (argument.find("**") == std::string::npos) add_matches(argument, root_length(argument), matches);
  std::ranges::sort(matches);
  return matches.empty() ? std::vector{argument} : matches;
}

}  // namespace varpulis::os
