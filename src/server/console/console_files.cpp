#include "server/console/console_files.h"

#include <charconv>
#include <filesystem>

#include "codec/byte_source.h"
#include "formats/shared/compression/compressed_text.h"
#include "input/compression.h"
#include "os/text_file.h"

namespace varpulis::server {
namespace {

constexpr std::string_view console_entry = "index.html";
constexpr std::string_view hashed_folder = "assets/";  // its files change their names with their contents

// Components and the editor write styles as they run; no script may stand in a page.
constexpr std::string_view console_headers =
    "Content-Security-Policy: default-src 'none'; script-src 'self'; style-src 'self' 'unsafe-inline'; "
    "img-src 'self' data:; font-src 'self'; connect-src 'self'; worker-src 'self'; base-uri 'none'; "
    "form-action 'self'; frame-ancestors 'none'\r\n"
    "X-Content-Type-Options: nosniff\r\nReferrer-Policy: same-origin\r\nVary: Accept-Encoding\r\n";

std::string_view media_type_of(std::string_view path) {
  static constexpr std::pair<std::string_view, std::string_view> types[] = {{".html", "text/html; charset=utf-8"},
                                                                            {".js", "text/javascript; charset=utf-8"},
                                                                            {".css", "text/css; charset=utf-8"},
                                                                            {".txt", "text/plain; charset=utf-8"},
                                                                            {".json", "application/json"},
                                                                            {".svg", "image/svg+xml"},
                                                                            {".png", "image/png"},
                                                                            {".ico", "image/x-icon"},
                                                                            {".ttf", "font/ttf"},
                                                                            {".woff2", "font/woff2"}};
  for (const auto& [ending, type] : types) {
    if (path.ends_with(ending)) return type;
  }
  return "application/octet-stream";
}

std::string_view take_archive_line(std::string_view& archive) {
  const std::string_view line = archive.substr(0, archive.find('\n'));
  archive.remove_prefix(std::min(archive.size(), line.size() + 1));
  return line;
}

}  // namespace

Result<void> ConsoleFiles::read_archive(std::string_view archive) {
  while (!archive.empty()) {
    const std::string_view path = take_archive_line(archive), number = take_archive_line(archive);
    std::size_t bytes = 0;
    if (std::from_chars(number.data(), number.data() + number.size(), bytes).ec != std::errc() ||
        bytes > archive.size())
      return Error(ErrorCode::invalid_data,
                   "the console embedded in this executable is corrupt. Hint: reinstall or rebuild Varpulis");
    files_[std::string(path)].gzip = archive.substr(0, bytes);
    archive.remove_prefix(bytes);
  }
  return {};
}

Result<void> ConsoleFiles::read_folder(const std::string& folder) {
  namespace fs = std::filesystem;
  std::error_code failure;
  if (!fs::is_regular_file(fs::path(folder) / console_entry, failure)) {
    return Error(
        ErrorCode::not_found,
        fmt::format("directory {} contains no {}. Hint: `./dev console --build` writes the console to build/console",
                    folder, console_entry));
  }
  std::uint64_t bytes = 0;
  for (fs::recursive_directory_iterator entry(folder, failure); !failure && entry != fs::end(entry);
       entry.increment(failure)) {
    // Everybody may ask for these files, so that a link must not lead to others.
    std::error_code ignored;
    if (!fs::is_regular_file(entry->symlink_status(ignored))) continue;
    bytes += entry->file_size(ignored);
    if (bytes > folder_bytes_max) {
      return Error(
          ErrorCode::limit_exceeded,
          fmt::format(
              "directory {} exceeds {} MB. Hint: point --console-dir at a directory that contains only the console",
              folder, folder_bytes_max >> 20U));
    }
    VARPULIS_TRY(const std::string text, os::read_file(entry->path().string()));
    File& file = files_[entry->path().lexically_relative(folder).generic_string()];
    file.own_gzip = codec::gzip_of(text);
    file.gzip = file.own_gzip;
  }
  if (failure)
    return Error(ErrorCode::io,
                 fmt::format("cannot read {}: {}. Hint: check that --console-dir is a readable directory", folder,
                             failure.message()));
  return {};
}

Result<net::HttpAnswer> ConsoleFiles::answer(std::string_view path, bool takes_gzip) {
  const bool is_hashed = path.starts_with(hashed_folder);
  auto found = files_.find(path);
  if (found == files_.end() && !is_hashed) found = files_.find(console_entry);
  if (found == files_.end())
    return Error(ErrorCode::not_found,
                 "console file not found; the console may have been upgraded. Hint: reload the page");
  net::HttpAnswer answer{.status = 200,
                         .headers = fmt::format("{}Cache-Control: {}\r\n{}", console_headers,
                                                is_hashed ? "public, max-age=31536000, immutable" : "no-cache",
                                                takes_gzip ? "Content-Encoding: gzip\r\n" : ""),
                         .content_type = media_type_of(found->first)};
  VARPULIS_TRY(answer.body, takes_gzip ? std::string(found->second.gzip) : plain_of(found->second));
  return answer;
}

Result<std::string> ConsoleFiles::plain_of(File& file) {
  const MutexLock lock(mutex_);
  if (!file.plain.empty()) return file.plain;
  VARPULIS_TRY(const std::unique_ptr<codec::ByteSource> source,
               codec::decompressed(codec::memory_source(std::string(file.gzip))));
  std::string text, piece(std::size_t{64} << 10U, '\0');
  for (std::size_t bytes = 1; bytes > 0;) {
    VARPULIS_TRY(bytes, source->read(piece.data(), piece.size()));
    text.append(piece, 0, bytes);
  }
  return file.plain = std::move(text);
}

}  // namespace varpulis::server
