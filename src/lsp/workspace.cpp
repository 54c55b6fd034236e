#include "lsp/workspace.h"

#include <algorithm>

#include "os/path.h"

namespace varpulis::lsp {
namespace {

constexpr std::string_view file_scheme = "file://";

int hex_digit(char digit) {
  if (digit >= '0' && digit <= '9') return digit - '0';
  const char lower = static_cast<char>(digit | 0x20);
  return lower >= 'a' && lower <= 'f' ? lower - 'a' + 10 : -1;
}

/// Lines end as the parser wants it, and every place keeps its offset.
std::string with_plain_lines(std::string text) {
  for (std::size_t at = text.find("\r\n"); at != std::string::npos; at = text.find("\r\n", at + 2)) text[at] = ' ';
  return text;
}

}  // namespace

std::string path_of(const std::string& uri) {
  if (!uri.starts_with(file_scheme)) return uri;
  std::string path;
  for (std::size_t i = file_scheme.size(); i < uri.size(); ++i) {
    const int high = uri[i] == '%' && i + 2 < uri.size() ? hex_digit(uri[i + 1]) : -1, low = high < 0 ? -1 : hex_digit(uri[i + 2]);
    path += low < 0 ? uri[i] : static_cast<char>(high * 16 + low);
    if (low >= 0) i += 2;
  }
  if (os::native_syntax == os::PathSyntax::posix) return path;
  if (path.starts_with('/') && path.find(':') == 2) return path.substr(1);  // file:///C:/a
  return os::has_root(path) ? path : "//" + path;                           // file://server/share
}

std::string uri_of_path(const std::string& path) {
  if (!os::has_root(path)) return path;
  // A drive needs another slash, and a share brings its own two.
  std::string uri(!path.starts_with('/') ? "file:///" : os::root_length(path) > 1 ? "file:" : file_scheme);
  for (const char each : path) {
    const bool is_plain = (each >= 'a' && each <= 'z') || (each >= 'A' && each <= 'Z') || (each >= '0' && each <= '9') || std::string_view("/-._~").find(each) != std::string_view::npos;
    uri += is_plain ? std::string(1, each) : fmt::format("%{:02X}", static_cast<unsigned char>(each));
  }
  return uri;
}

std::string ProgramView::uri_of(std::uint32_t file) const { return file == 0 ? uri : uri_of_path(compilation.sources.name(file)); }

Range ProgramView::range(SourceSpan at) const {
  if (at.file == 0) return document.range(at);
  return Document(std::string(compilation.sources.text(at.file))).range(at);
}

const Names& ProgramView::names() const {
  if (!known_names) known_names.emplace(compilation, notes);
  return *known_names;
}

void Workspace::changed() {
  // Any of them may import what has changed.
  for (auto& [uri, open] : open_) {
    open.view.reset();
    open.results.clear();
    open.of_tests = {};
    changed_[uri] = true;
  }
}

void Workspace::open(const std::string& uri, std::string text, std::int64_t version) {
  open_.insert_or_assign(uri, Open{.document = Document(std::move(text)), .version = version, .view = nullptr});
  changed();
}

void Workspace::close(const std::string& uri) {
  open_.erase(uri);
  changed();
  changed_.erase(uri);
}

Document* Workspace::edit(const std::string& uri, std::int64_t version) {
  const auto found = open_.find(uri);
  if (found == open_.end()) return nullptr;
  changed();
  found->second.version = version;
  return &found->second.document;
}

std::int64_t Workspace::version(const std::string& uri) const {
  const auto found = open_.find(uri);
  return found == open_.end() ? 0 : found->second.version;
}

const Document* Workspace::document(const std::string& uri) const {
  const auto found = open_.find(uri);
  return found == open_.end() ? nullptr : &found->second.document;
}

engine::Compilation Workspace::compile(const std::string& path, std::string text, sema::Notes& notes) const {
  engine::CompileOptions options;
  options.purpose = sema::Purpose::check;
  options.notes = &notes;
  options.outside = host_.outside;
  options.read_file = [this](const std::string& imported) -> Result<std::string> {
    for (const auto& [address, shown] : open_) {  // editors differ in which characters they escape
      if (path_of(address) == imported) return with_plain_lines(shown.document.text());
    }
    return host_.read_file(imported);
  };
  return engine::compile(path, with_plain_lines(std::move(text)), host_.catalog, options);
}

const ProgramView* Workspace::program(const std::string& uri) {
  const auto found = open_.find(uri);
  if (found == open_.end()) return nullptr;
  Open& open = found->second;
  if (open.view == nullptr) {
    open.view = std::make_unique<ProgramView>(ProgramView{.uri = uri, .path = path_of(uri), .document = open.document, .compilation = {}, .notes = {}});
    open.view->compilation = compile(open.view->path, open.document.text(), open.view->notes);
  }
  return open.view.get();
}

void Workspace::keep(const std::string& uri, SampleResults results) {
  if (const auto found = open_.find(uri); found != open_.end()) found->second.results = std::move(results);
}

void Workspace::keep(const std::string& uri, TestFindings findings) {
  open_.at(uri).of_tests = std::move(findings);
  changed_[uri] = true;
}

const SampleResults& Workspace::results(const std::string& uri) const {
  static const SampleResults none;
  const auto found = open_.find(uri);
  return found == open_.end() ? none : found->second.results;
}

sema::Notes Workspace::notes_at(const std::string& uri, const std::string& text, std::uint32_t offset) const {
  sema::Notes notes;
  notes.place = SourceSpan{.file = 0, .begin = offset, .end = offset};
  static_cast<void>(compile(path_of(uri), text, notes));
  return notes;
}

std::vector<std::string> Workspace::take_changed() {
  std::vector<std::string> uris;
  for (const auto& [uri, is_changed] : std::exchange(changed_, {})) uris.push_back(uri);
  return uris;
}

}  // namespace varpulis::lsp
