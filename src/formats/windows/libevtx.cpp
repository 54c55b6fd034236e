#include "formats/windows/libevtx.h"

#include <array>
#include <filesystem>
#include <tuple>

#include "codec/limits.h"
#include "codec/utf8.h"
#include "formats/windows/event.h"
#include "os/dynamic_library.h"
#include "os/file_system.h"
#include "os/path.h"
#include "os/temporary_folder.h"

namespace varpulis::formats::windows {
namespace {

/// Declared here so that building needs no header. All return 1 on success; the last argument, for details, is optional.
struct Libevtx {
  using Handle = std::intptr_t*;
  using PathCharacter = std::filesystem::path::value_type;
  static constexpr int read_access = 1;

  int (*file_initialize)(Handle*, Handle*) = nullptr;
  int (*file_open)(Handle, const PathCharacter*, int, Handle*) = nullptr;
  int (*file_free)(Handle*, Handle*) = nullptr;
  int (*get_record)(Handle, int, Handle*, Handle*) = nullptr;
  int (*get_xml)(Handle, char*, std::size_t, Handle*) = nullptr;
  int (*record_free)(Handle*, Handle*) = nullptr;

  bool bind(const os::DynamicLibrary& library) {
    const auto find = [&library]<typename Function>(Function*& function, const char* name) {
      function = reinterpret_cast<Function*>(library.find(name));
      return function != nullptr;
    };
    return find(file_initialize, "libevtx_file_initialize") && find(file_free, "libevtx_file_free") &&
           find(file_open, std::is_same_v<PathCharacter, char> ? "libevtx_file_open" : "libevtx_file_open_wide") &&
           find(get_record, "libevtx_file_get_record_by_index") &&
           find(get_xml, "libevtx_record_get_utf8_xml_string") && find(record_free, "libevtx_record_free");
  }
};

const std::optional<Libevtx>& loaded_libevtx() {
  static const std::optional<Libevtx> loaded = []() -> std::optional<Libevtx> {
    // On Windows, any user may create /usr/local/lib.
    const auto names = os::native_syntax == os::PathSyntax::windows
                           ? std::array{"libevtx.dll", "libevtx-1.dll"}
                           : std::array{"/usr/local/lib/libevtx.1.dylib", "libevtx.so.1"};
    for (const char* const name : names) {
      const Result<os::DynamicLibrary> library = os::DynamicLibrary::load(name);
      if (Libevtx functions; library && functions.bind(*library)) return functions;
    }
    return std::nullopt;
  }();
  return loaded;
}

Result<void> write_chunk_file(const std::string& path, std::string_view bytes) {
  auto [file, error] = os::create_private_file(path);
  if (!error) error = file.write_at(0, bytes);
  return error ? os::file_error("write", path, error) : Result<void>();
}

bool has_utf16_character(std::string_view bytes, char32_t code) {
  const auto unit = [](char32_t value) {
    return std::string{static_cast<char>(value), static_cast<char>(value >> 8U)};
  };
  const std::string encoded =
      code < 0x10000 ? unit(code) : unit(0xd800 + ((code - 0x10000) >> 10U)) + unit(0xdc00 + (code & 0x3ffU));
  return code <= 0x10ffff && bytes.find(encoded) != std::string_view::npos;
}

/// Version 20181227 decodes each surrogate pair, such as an emoji, to a code point that is 0x3FF too low. The binary
/// record shows whether the installed version does.
std::string with_correct_surrogates(std::string_view xml, std::string_view record) {
  static constexpr char32_t deficit = 0x3ff;
  if (codec::is_ascii(xml) || !codec::is_utf8(xml)) return std::string(xml);
  std::string corrected;
  bool is_affected = false;
  for (std::size_t i = 0; i < xml.size(); ++i) {
    const auto lead = static_cast<unsigned char>(xml[i]);
    if (lead < 0xef) {
      corrected += xml[i];
      continue;
    }
    char32_t code = lead & 0x0fU;
    for (int rest = lead == 0xef ? 2 : 3; rest > 0; --rest)
      code = code << 6U | (static_cast<char32_t>(xml[++i]) & 0x3fU);
    const bool is_shifted = code + deficit >= 0x10000 && has_utf16_character(record, code + deficit);
    is_affected = is_affected || (is_shifted && !has_utf16_character(record, code));
    codec::append_utf8(corrected, is_shifted ? code + deficit : code);
  }
  return is_affected ? corrected : std::string(xml);
}

/// A string that only looks like a padded number is in the binary record as UTF-16, and stays as it is.
std::string without_hex_padding(std::string xml, std::string_view record) {
  for (std::size_t at = xml.find(">0x0"); at != std::string::npos; at = xml.find(">0x0", at + 1)) {
    const std::string_view text = std::string_view(xml).substr(at + 1, xml.find('<', at) - at - 1);
    const std::size_t zeros = hex_padding(text);
    if (zeros == 0) continue;
    std::string utf16;
    for (const char c : text) utf16.append({c, '\0'});
    if (record.find(utf16) == std::string_view::npos) xml.erase(at + 3, zeros);
  }
  return xml;
}

void render_evtx_records(const Libevtx& library, Libevtx::Handle file, const EvtxChunk& chunk,
                         std::vector<std::string>& records) {
  // Asking for the size would render each record twice.
  std::string buffer(codec::EventLimits().payload_bytes_max, '\0');
  for (std::size_t i = 0; i < chunk.spans.size(); ++i) {
    Libevtx::Handle record = nullptr;
    if (!chunk.spans[i].is_record || library.get_record(file, static_cast<int>(i), &record, nullptr) != 1) continue;
    if (library.get_xml(record, buffer.data(), buffer.size(), nullptr) == 1) {
      const std::string_view xml = std::string_view(buffer).substr(0, buffer.find('\0'));
      const std::string_view bytes =
          std::string_view(chunk.file).substr(evtx_header_bytes + chunk.spans[i].offset, chunk.spans[i].size);
      records[i] = without_hex_padding(with_correct_surrogates(xml, bytes), bytes);
    }
    std::ignore = library.record_free(&record, nullptr);
  }
}

}  // namespace

Result<void> check_libevtx() {
  if (loaded_libevtx()) return {};
  return Error(ErrorCode::unavailable,
               "cannot load libevtx, which .evtx files require. Hint: install the package libevtx1 (on Windows, put "
               "libevtx.dll beside varpulis.exe), or export the log with `wevtutil qe FILE /lf:true /uni:true`");
}

Result<std::vector<std::string>> render_evtx_chunk(const EvtxChunk& chunk) {
  std::vector<std::string> records(chunk.spans.size());
  if (records.empty()) return records;
  // Only some builds of the library can read from memory.
  std::error_code error;
  const std::string parent = os::with_slashes(std::filesystem::temp_directory_path(error).string());
  if (error)
    return Error(ErrorCode::io, fmt::format("cannot use the temporary directory: {}. Hint: set TMPDIR to a writable "
                                            "directory",
                                            error.message()));
  VARPULIS_TRY(const os::TemporaryFolder folder, os::TemporaryFolder::make(parent));
  const std::filesystem::path path = (std::filesystem::path(folder.path()) / "chunk.evtx").make_preferred();
  VARPULIS_CHECK(write_chunk_file(os::with_slashes(path.string()), chunk.file));
  const Libevtx& library = *loaded_libevtx();
  Libevtx::Handle file = nullptr;
  if (library.file_initialize(&file, nullptr) == 1 &&
      library.file_open(file, path.c_str(), Libevtx::read_access, nullptr) == 1)
    render_evtx_records(library, file, chunk, records);
  std::ignore = library.file_free(&file, nullptr);
  return records;
}

}  // namespace varpulis::formats::windows
