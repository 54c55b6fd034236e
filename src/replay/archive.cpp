#include "replay/archive.h"

#include <zlib.h>

#include <algorithm>
#include <charconv>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <functional>
#include <vector>

#include "base/assert.h"
#include "base/out_of_memory.h"
#include "codec/byte_source.h"
#include "input/compression.h"
#include "os/path.h"
#include "os/text_file.h"

namespace varpulis::replay {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t block_bytes = 512, piece_bytes = 256 * 1024;

/// The header of a file, in the form `ustar`.
struct Header {
  char name[100], mode[8], user[8], group[8], size[12], time[12], checksum[8], type, link[100], magic[6], version[2], user_name[32], group_name[32], device[16], prefix[155], rest[12];
};
static_assert(sizeof(Header) == block_bytes);

template <std::size_t size>
void put_octal(char (&field)[size], std::uint64_t number) {
  const std::string digits = fmt::format("{:0{}o}", number, size - 1);
  VARPULIS_ASSERT(digits.size() < size);
  std::memcpy(field, digits.c_str(), size);
}

std::uint32_t checksum_of(Header header) {
  std::memset(header.checksum, ' ', sizeof header.checksum);
  std::uint32_t sum = 0;
  unsigned char bytes[block_bytes];
  std::memcpy(bytes, &header, sizeof bytes);
  for (const unsigned char byte : bytes) sum += byte;
  return sum;
}

std::string_view text_of(const char* field, std::size_t size) { return {field, std::find(field, field + size, '\0')}; }

std::uint64_t octal(std::string_view field) {
  std::uint64_t number = 0;
  field.remove_prefix(std::min(field.find_first_not_of(' '), field.size()));
  std::from_chars(field.data(), field.data() + field.size(), number, 8);
  return number;
}

class Gzip {
 public:
  explicit Gzip(const std::function<void(std::string_view)>& write) : write_(write) {
    constexpr int gzip = 16, memory = 8;
    const int initialized =
        deflateInit2(&stream_, Z_DEFAULT_COMPRESSION, Z_DEFLATED, MAX_WBITS + gzip, memory, Z_DEFAULT_STRATEGY);
    if (initialized == Z_MEM_ERROR) allocation_failed();
    VARPULIS_ASSERT(initialized == Z_OK);
  }
  Gzip(const Gzip&) = delete;
  Gzip& operator=(const Gzip&) = delete;
  ~Gzip() { deflateEnd(&stream_); }
  void add(std::string_view bytes, bool is_last = false) {
    stream_.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(bytes.data()));
    stream_.avail_in = static_cast<uInt>(bytes.size());
    char out[64 * 1024];
    do {
      stream_.next_out = reinterpret_cast<Bytef*>(out);
      stream_.avail_out = sizeof out;
      deflate(&stream_, is_last ? Z_FINISH : Z_NO_FLUSH);
      write_({out, sizeof out - stream_.avail_out});
    } while (stream_.avail_out == 0);
  }

 private:
  const std::function<void(std::string_view)>& write_;
  z_stream stream_{};
};

struct File {
  std::string path, name;
  std::uint64_t size = 0;
};

Result<void> add_file(const File& file, Gzip& to) {
  Header header{};
  std::memcpy(header.name, file.name.data(), file.name.size());
  put_octal(header.mode, 0600);
  put_octal(header.user, 0);
  put_octal(header.group, 0);
  put_octal(header.size, file.size);
  put_octal(header.time, 0);
  header.type = '0';
  std::memcpy(header.magic, "ustar", sizeof header.magic);
  std::memcpy(header.version, "00", sizeof header.version);
  const std::string sum = fmt::format("{:06o}", checksum_of(header));
  std::memcpy(header.checksum, sum.c_str(), sum.size() + 1);
  header.checksum[sizeof header.checksum - 1] = ' ';
  to.add({reinterpret_cast<const char*>(&header), sizeof header});
  std::ifstream from(fs::path(file.path), std::ios::binary);
  std::string piece(piece_bytes, '\0');
  std::uint64_t left = file.size;
  while (left > 0 && from.read(piece.data(), static_cast<std::streamsize>(std::min<std::uint64_t>(left, piece.size())))) {
    to.add(std::string_view(piece).substr(0, static_cast<std::size_t>(from.gcount())));
    left -= static_cast<std::uint64_t>(from.gcount());
  }
  if (left > 0)
    return Error(ErrorCode::io,
                 fmt::format("cannot read all of {}. Hint: check that the file is readable and is not being modified, "
                             "then retry",
                             file.path));
  to.add(std::string((block_bytes - file.size % block_bytes) % block_bytes, '\0'));
  return {};
}

bool is_plain(std::string_view name) {
  const auto fits = [](char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' || c == '_' || c == '.' || c == '/'; };
  return os::stays_inside(name) && name.find("..") == std::string_view::npos && std::ranges::all_of(name, fits);
}

/// Reads as many bytes as asked for.
Result<void> read_whole(codec::ByteSource& source, char* to, std::size_t size) {
  while (size > 0) {
    VARPULIS_TRY(const std::size_t count, source.read(to, size));
    if (count == 0) return Error(ErrorCode::invalid_data, "the archive is truncated. Hint: copy or export it again");
    to += count;
    size -= count;
  }
  return {};
}

Result<void> unpack(codec::ByteSource& source, const std::string& folder) {
  for (;;) {
    Header header{};
    VARPULIS_CHECK(read_whole(source, reinterpret_cast<char*>(&header), sizeof header));
    if (header.name[0] == '\0') return {};  // the end
    if (octal(text_of(header.checksum, sizeof header.checksum)) != checksum_of(header))
      return Error(ErrorCode::invalid_data,
                   "the file is corrupt or is not "
                   "an archive. Hint: use a file written by `varpulis replay --export`");
    if (header.type == '5') continue;
    const std::string_view name = text_of(header.name, sizeof header.name);
    if ((header.type != '0' && header.type != '\0') || header.prefix[0] != '\0' || !is_plain(name) || name.find('/') == std::string_view::npos) {
      return Error(
          ErrorCode::invalid_data,
          fmt::format("archive entry `{}` does not belong to a recording. Hint: use a file written by `varpulis "
                      "replay --export`",
                      name));
    }
    const std::string path = fmt::format("{}{}", folder, name.substr(name.find('/')));
    std::error_code error;
    fs::create_directories(fs::path(path).parent_path(), error);
    std::ofstream to(fs::path(path), std::ios::binary);
    std::string piece(piece_bytes, '\0');
    const std::uint64_t size = octal(text_of(header.size, sizeof header.size));
    for (std::uint64_t left = size; left > 0;) {
      const auto count = static_cast<std::size_t>(std::min<std::uint64_t>(left, piece.size()));
      VARPULIS_CHECK(read_whole(source, piece.data(), count));
      to.write(piece.data(), static_cast<std::streamsize>(count));
      left -= count;
    }
    if (!to.flush())
      return Error(ErrorCode::io, fmt::format("cannot write {}. Hint: check free disk space and permissions", path));
    VARPULIS_CHECK(read_whole(source, piece.data(), (block_bytes - size % block_bytes) % block_bytes));
  }
}

}  // namespace

Result<void> pack(const std::string& folder, std::string_view name, const std::string& path) {
  std::vector<File> files;
  std::error_code error;
  for (const fs::directory_entry& entry : fs::recursive_directory_iterator(folder, error)) {
    if (!entry.is_regular_file()) continue;
    const std::string inside = entry.path().lexically_relative(folder).generic_string();
    files.push_back({.path = entry.path().string(), .name = fmt::format("{}/{}", name, inside), .size = entry.file_size()});
    VARPULIS_ASSERT(is_plain(files.back().name) && files.back().name.size() < sizeof(Header::name));
  }
  if (error)
    return Error(ErrorCode::io, fmt::format("cannot read the temporary directory {} to create the archive: {}. Hint: "
                                            "set TMPDIR to a directory that you can read and write, and export again",
                                            folder, error.message()));
  std::ranges::sort(files, {}, &File::name);
  Result<void> outcome;
  const os::TextPieces pieces = [&](const std::function<void(std::string_view)>& write) {
    Gzip archive(write);
    for (const File& file : files) {
      if (outcome) outcome = add_file(file, archive);
    }
    archive.add(std::string(2 * block_bytes, '\0'), true);
  };
  Result<void> written = os::write_file(path, pieces, os::Visibility::owner_only);
  return outcome ? written : outcome;
}

Result<void> unpack(const std::string& path, const std::string& folder) {
  VARPULIS_TRY(std::unique_ptr<codec::ByteSource> file, codec::open_file(path));
  VARPULIS_TRY(const std::unique_ptr<codec::ByteSource> source, codec::decompressed(std::move(file)));
  const Result<void> done = unpack(*source, folder);
  return done ? done : Error(done.error().code(), fmt::format("cannot unpack {}: {}", path, done.error().message()));
}

}  // namespace varpulis::replay
