#include "vpl/attached_files.h"

#include <fmt/format.h>

#include "base/base64.h"

namespace varpulis::vpl {
namespace {

// Each line begins with its own line break, so removing the lines restores the program exactly.
constexpr std::string_view attachment_prefix = "\n#file";
constexpr Base64Form attachment_form = {.strictness = Base64Form::Strictness::exact};

void begin_attachment(std::string& text, std::string_view path, bool is_fallback) {
  text.append(attachment_prefix).append(is_fallback ? "?" : "|");
  append_base64(text, path);
  text += ' ';
}

}  // namespace

std::size_t AttachedFiles::File::size() const {
  const std::size_t digits = encoded.find_last_not_of('=') + 1;
  return digits * 3 / 4;
}

AttachedFiles::AttachedFiles(std::string_view text) : program_(text) {
  for (std::size_t begin = text.rfind('\n'); begin != std::string_view::npos; begin = program_.rfind('\n')) {
    std::string_view line = program_.substr(begin);
    if (!line.starts_with(attachment_prefix)) return;
    line.remove_prefix(attachment_prefix.size());
    const std::size_t blank = line.find(' ');
    if ((!line.starts_with('|') && !line.starts_with('?')) || blank == std::string_view::npos) return;
    std::optional<std::string> path = from_base64(line.substr(1, blank - 1), attachment_form);
    if (!path || line.find(' ', blank + 1) != std::string_view::npos) return;
    files.try_emplace(std::move(*path), File{.encoded = line.substr(blank + 1), .is_fallback = line.front() == '?'});
    program_ = program_.substr(0, begin);
  }
}

Result<std::string> AttachedFiles::content_of(const std::string& path) const {
  std::optional<std::string> content = from_base64(files.at(path).encoded, attachment_form);
  if (content) return std::move(*content);
  return Error(ErrorCode::invalid_data,
               fmt::format("the uploaded copy of {} is corrupt. Hint: upload the file again", path));
}

std::size_t AttachedFiles::bytes() const {
  std::size_t total = 0;
  for (const auto& [path, file] : files) total += file.size();
  return total;
}

void AttachedFiles::inherit(const AttachedFiles& earlier) {
  for (const auto& [path, file] : earlier.files) {
    if (program_.find(path) != std::string_view::npos) files.try_emplace(path, file);
  }
}

std::string AttachedFiles::text() const {
  std::string all(program_);
  for (const auto& [path, file] : files) {
    begin_attachment(all, path, file.is_fallback);
    all += file.encoded;
  }
  return all;
}

void AttachedFiles::append(std::string& text, std::string_view path, std::string_view content, bool is_fallback) {
  begin_attachment(text, path, is_fallback);
  append_base64(text, content);
}

}  // namespace varpulis::vpl
