#include "letters/letters.h"

#include <cerrno>
#include <cstring>
#include <map>

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "codec/file_lock.h"

namespace varpulis::letters {
namespace {

constexpr std::size_t block_bytes = std::size_t{1} << 20U;

class Descriptor {
 public:
  explicit Descriptor(int number) : number_(number) {}
  ~Descriptor() {
    if (number_ >= 0) ::close(number_);
  }
  Descriptor(const Descriptor&) = delete;
  Descriptor& operator=(const Descriptor&) = delete;
  [[nodiscard]] int number() const { return number_; }
  [[nodiscard]] bool is_open() const { return number_ >= 0; }

 private:
  int number_;
};

Error failed(std::string_view what, const std::string& path) { return {ErrorCode::io, fmt::format("cannot {} {}: {}", what, path, std::strerror(errno))}; }

void sync_directory_of(const std::string& path) {
  const std::string folder = path.substr(0, path.rfind('/') + 1);
  const Descriptor opened(::open(folder.empty() ? "." : folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (opened.is_open()) static_cast<void>(::fsync(opened.number()));
}

bool write_text(const Descriptor& file, std::string_view text) {
  while (!text.empty()) {
    const ssize_t count = ::write(file.number(), text.data(), text.size());
    if (count < 0 && errno != EINTR) return false;
    text.remove_prefix(static_cast<std::size_t>(std::max<ssize_t>(count, 0)));
  }
  return true;
}

/// Calls `see` with each line. Without `with_last`, an unterminated last line is only returned: it may still be written.
Result<std::string> read_lines(const Descriptor& file, const std::string& path, bool with_last,
                               const std::function<Result<void>(std::string_view line)>& see) {
  std::string text;
  for (;;) {
    const std::size_t before = text.size();
    text.resize(before + block_bytes);
    const ssize_t count = ::read(file.number(), text.data() + before, block_bytes);
    if (count < 0 && errno != EINTR) return failed("read", path);
    text.resize(before + static_cast<std::size_t>(std::max<ssize_t>(count, 0)));
    if (count == 0) break;
    std::size_t begin = 0;
    for (std::size_t end = text.find('\n', before); end != std::string::npos; begin = end + 1, end = text.find('\n', begin)) {
      if (end > begin) VARPULIS_CHECK(see(std::string_view(text).substr(begin, end - begin)));
    }
    text.erase(0, begin);
  }
  if (with_last && !text.empty()) VARPULIS_CHECK(see(text));
  return text;
}

/// What replaces the file, until it does.
class Successor {
 public:
  Successor(const std::string& path, const Descriptor& old) : path_(path), own_path_(path + ".new"), file_(::open(own_path_.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, S_IRUSR | S_IWUSR)) {
    struct stat before {};
    if (!file_.is_open() || ::fstat(old.number(), &before) != 0) return;
    // Where this is not allowed, it belongs to the user who takes letters out.
    if (::fchown(file_.number(), before.st_uid, before.st_gid) == 0) static_cast<void>(::fchmod(file_.number(), before.st_mode & 07777U));
  }
  ~Successor() {
    if (!is_there_) ::unlink(own_path_.c_str());
  }
  Successor(const Successor&) = delete;
  Successor& operator=(const Successor&) = delete;

  [[nodiscard]] Result<void> add(std::string_view line) {
    text_ += line;
    text_ += '\n';
    return text_.size() < block_bytes ? Result<void>() : write();
  }
  [[nodiscard]] Result<void> replace() {
    VARPULIS_CHECK(write());
    if (::fsync(file_.number()) != 0) return failed("write", own_path_);
    if (::rename(own_path_.c_str(), path_.c_str()) != 0) return failed("replace", path_);
    is_there_ = true;
    sync_directory_of(path_);
    return {};
  }

 private:
  Result<void> write() {
    if (!file_.is_open()) return failed("write", own_path_);
    if (!write_text(file_, text_)) return failed("write", own_path_);
    text_.clear();
    return {};
  }

  const std::string& path_;
  std::string own_path_;
  Descriptor file_;
  std::string text_;
  bool is_there_ = false;
};

}  // namespace

std::vector<std::string_view> lines_of(std::string_view text) {
  std::vector<std::string_view> lines;
  for (; !text.empty(); text.remove_prefix(std::min(text.size(), lines.back().size() + 1)))
    lines.push_back(text.substr(0, text.find('\n')));
  return lines;
}

Result<std::string> Letters::scan(const std::function<void(std::string_view line)>& visit) const {
  const Descriptor file(::open(path_.c_str(), O_RDONLY | O_CLOEXEC));
  if (!file.is_open() && errno == ENOENT) return std::string();
  if (!file.is_open()) return failed("open", path_);
  return read_lines(file, path_, false, [&visit](std::string_view line) {
    visit(line);
    return Result<void>();
  });
}

Result<Letters::Page> Letters::read(const Filter& filter, std::size_t offset, std::size_t letters_max) const {
  return read_with({}, filter, offset, letters_max);
}

Result<Letters::Page> Letters::read_with(std::string_view more, const Filter& filter, std::size_t offset,
                                         std::size_t letters_max) const {
  Page page;
  const bool takes_all = filter.is_empty();
  const auto visit = [&](std::string_view line) {
    const bool is_shown = page.total >= offset && page.letters.size() < letters_max;
    if (!is_shown && takes_all) {
      ++page.total;
      return;
    }
    Letter letter = letter_of(line);
    if (!filter.takes(letter)) return;
    ++page.total;
    if (is_shown) page.letters.push_back(std::move(letter));
  };
  VARPULIS_CHECK(scan(visit));
  for (const std::string_view line : lines_of(more)) visit(line);
  return page;
}

Result<void> Letters::append(std::string_view lines) const {
  if (lines.empty()) return {};
  for (;;) {
    const Descriptor file(::open(path_.c_str(), O_RDWR | O_APPEND | O_CREAT | O_CLOEXEC, 0666));
    if (!file.is_open()) return failed("open", path_);
    if (!codec::lock_file(file.number(), path_)) continue;
    const off_t size = ::lseek(file.number(), 0, SEEK_END);
    char last = '\n';
    if (size < 0 || (size > 0 && ::pread(file.number(), &last, 1, size - 1) < 0)) return failed("read", path_);
    if ((last == '\n' || write_text(file, "\n")) && write_text(file, lines)) return {};
    const Error error = failed("write", path_);
    return ::ftruncate(file.number(), size) == 0 ? error : failed("truncate", path_);
  }
}

Result<void> Letters::sync() const {
  const Descriptor file(::open(path_.c_str(), O_RDONLY | O_CLOEXEC));
  if (file.is_open() ? ::fsync(file.number()) != 0 : errno != ENOENT) return failed("sync", path_);
  sync_directory_of(path_);
  return {};
}

std::uint64_t Letters::bytes() const {
  struct stat status{};
  return ::stat(path_.c_str(), &status) == 0 ? static_cast<std::uint64_t>(status.st_size) : 0;
}

Result<std::uint64_t> Letters::remove_lines(const LineTest& goes) const {
  for (;;) {
    const Descriptor file(::open(path_.c_str(), O_RDONLY | O_CLOEXEC));
    if (!file.is_open() && errno == ENOENT) return std::uint64_t{0};
    if (!file.is_open()) return failed("open", path_);
    if (!codec::lock_file(file.number(), path_)) continue;  // another process has just replaced it
    Successor successor(path_, file);
    std::uint64_t gone = 0, kept = 0;
    VARPULIS_CHECK(read_lines(file, path_, true, [&](std::string_view line) -> Result<void> {
      const bool does_go = goes(line);
      ++(does_go ? gone : kept);
      return does_go ? Result<void>() : successor.add(line);
    }));
    if (gone == 0) return gone;
    if (kept > 0) VARPULIS_CHECK(successor.replace());
    else if (::unlink(path_.c_str()) != 0) return failed("remove", path_);
    else sync_directory_of(path_);
    return gone;
  }
}

Result<std::uint64_t> Letters::remove(const Filter& filter) const {
  const bool takes_all = filter.is_empty();
  return remove_lines([&](std::string_view line) { return takes_all || filter.takes(letter_of(line)); });
}

Result<std::uint64_t> Letters::remove(const std::vector<std::string>& ids) const {
  if (ids.empty()) return std::uint64_t{0};
  std::map<std::string, std::size_t, std::less<>> left;
  for (const std::string& id : ids) ++left[id];
  return remove_lines([&](std::string_view line) {
    const auto found = left.find(id_of(line));
    if (found == left.end() || found->second == 0) return false;
    --found->second;
    return true;
  });
}

}  // namespace varpulis::letters
