#include "letters/letters.h"

#include <map>

#include "os/file_system.h"

namespace varpulis::letters {
namespace {

constexpr std::size_t block_bytes = std::size_t{1} << 20U;

Result<void> io_result(std::string_view what, const std::string& path, std::error_code error) {
  return error ? Error(ErrorCode::io, os::file_error(what, path, error).message()) : Result<void>();
}

Result<void> sync_letters_directory(const std::string& path) {
  const std::error_code error = os::sync_parent_directory(path);
  return os::is_missing(error) ? Result<void>() : io_result("sync the directory of", path, error);
}

/// Calls `see` with each line. Without `with_last`, an unterminated last line is only returned: it may still be written.
Result<std::string> read_lines(const os::File& file, const std::string& path, bool with_last,
                               const std::function<Result<void>(std::string_view line)>& see) {
  std::string text;
  for (;;) {
    const std::size_t before = text.size();
    text.resize(before + block_bytes);
    const auto [count, error] = file.read({text.data() + before, block_bytes});
    VARPULIS_CHECK(io_result("read", path, error));
    text.resize(before + count);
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
  Successor(const std::string& path, const os::File& old) : path_(path), own_path_(path + ".new") {
    file_ = os::File::open(own_path_, {os::Access::write, os::Create::or_truncate, os::Visibility::owner_only});
    const auto [before, error] = old.status();
    // Where this is not allowed, it belongs to the user who takes letters out.
    if (!file_.error) file_.error = error;
    if (!file_.error && !file_.value.copy_owner(before)) file_.error = file_.value.copy_permissions(before);
  }
  ~Successor() {
    if (!is_there_) os::remove_file(own_path_);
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
    VARPULIS_CHECK(io_result("write", own_path_, file_.value.sync()));
    VARPULIS_CHECK(io_result("replace", path_, os::rename_file(own_path_, path_)));
    is_there_ = true;
    return sync_letters_directory(path_);
  }

 private:
  Result<void> write() {
    VARPULIS_CHECK(io_result("write", own_path_, file_.error ? file_.error : file_.value.write(text_)));
    text_.clear();
    return {};
  }

  const std::string& path_;
  std::string own_path_;
  os::Attempt<os::File> file_;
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
  const auto [file, error] = os::File::open(path_);
  if (os::is_missing(error)) return std::string();
  VARPULIS_CHECK(io_result("open", path_, error));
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
    auto [file, error] =
        os::File::open(path_, {.access = os::Access::read_write, .create = os::Create::if_missing, .appends = true});
    VARPULIS_CHECK(io_result("open", path_, error));
    if (!file.lock_as(path_)) continue;
    auto [before, unread] = file.status();
    char last = '\n';
    if (before.size > 0) unread = file.read_at(before.size - 1, {&last, 1}).error;
    VARPULIS_CHECK(io_result("read", path_, unread));
    if (last != '\n') error = file.write("\n");
    if (!error) error = file.write(lines);
    if (error) VARPULIS_CHECK(io_result("truncate", path_, file.truncate(before.size)));
    return io_result("write", path_, error);
  }
}

Result<void> Letters::sync() const {
  const auto [file, error] = os::File::open(path_);
  if (!os::is_missing(error)) VARPULIS_CHECK(io_result("sync", path_, error ? error : file.sync()));
  return sync_letters_directory(path_);
}

std::uint64_t Letters::bytes() const { return os::status(path_).value.size; }

Result<std::uint64_t> Letters::remove_lines(const LineTest& goes) const {
  for (;;) {
    const auto [file, error] = os::File::open(path_);
    if (os::is_missing(error)) return std::uint64_t{0};
    VARPULIS_CHECK(io_result("open", path_, error));
    if (!file.lock_as(path_)) continue;  // another process has just replaced it
    Successor successor(path_, file);
    std::uint64_t gone = 0, kept = 0;
    VARPULIS_CHECK(read_lines(file, path_, true, [&](std::string_view line) -> Result<void> {
      const bool does_go = goes(line);
      ++(does_go ? gone : kept);
      return does_go ? Result<void>() : successor.add(line);
    }));
    if (gone == 0) return gone;
    VARPULIS_CHECK(kept > 0 ? successor.replace() : io_result("remove", path_, os::remove_file(path_)));
    if (kept == 0) VARPULIS_CHECK(sync_letters_directory(path_));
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
