#include "live/program_files.h"

#include <algorithm>
#include <charconv>

#include "journal/crc32c.h"
#include "sema/secret_places.h"
#include "vpl/attached_files.h"

namespace varpulis::live {
namespace {

constexpr std::string_view packed_heading = "varpulis program 1\n", blank_characters = " \t\r\n";

std::size_t behind_line(std::string_view text, std::size_t at) { return std::min(text.find('\n', at), text.size() - 1) + 1; }

/// What stands from one line that is not indented to the next one: a declaration, or the beginning of one.
struct Piece {
  std::string_view text;
  std::string cleaned;  // without secrets and without the blanks at its end
  bool has_secrets = false;
};

std::vector<Piece> pieces_of(std::string_view text, const catalog::Catalog& catalog) {
  const std::string_view program = vpl::AttachedFiles(text).program();
  const std::vector<sema::SecretPlace> places = sema::secret_places(program, catalog);
  auto place = places.begin();
  std::vector<Piece> pieces;
  for (std::size_t begin = 0; begin < program.size();) {
    std::size_t end = behind_line(program, begin);
    while (end < program.size() && blank_characters.find(program[end]) != std::string_view::npos) end = behind_line(program, end);
    Piece piece{.text = program.substr(begin, end - begin)};
    std::size_t from = begin;
    for (; place != places.end() && place->begin < end; ++place) {
      if (place->begin < from) continue;  // it was met twice
      piece.has_secrets = true;
      piece.cleaned += program.substr(from, place->begin - from);
      piece.cleaned += place->is_expression ? "\"***\"" : "***";
      from = place->end;
    }
    piece.cleaned += program.substr(std::min(from, end), end - std::min(from, end));
    piece.cleaned.erase(piece.cleaned.find_last_not_of(blank_characters) + 1);
    pieces.push_back(std::move(piece));
    begin = end;
  }
  return pieces;
}

}  // namespace

std::string ProgramFiles::mark(std::string_view release) const {
  std::uint32_t mark = journal::crc32c(release);
  for (const File& file : files) mark = journal::crc32c(file.text, mark);
  return fmt::format("{:08x}", mark);
}

ProgramFiles ProgramFiles::without_secrets(const catalog::Catalog& catalog) const {
  ProgramFiles kept = *this;
  for (File& file : kept.files) {
    const std::string_view program = vpl::AttachedFiles(file.text).program();
    file.text = sema::without_secrets(program, catalog) + file.text.substr(program.size());
  }
  return kept;
}

bool ProgramFiles::is_like(const ProgramFiles& other) const {
  return std::ranges::equal(files, other.files, {}, &File::text, &File::text);
}

Result<ProgramFiles> ProgramFiles::with_secrets_of(const ProgramFiles& other, const catalog::Catalog& catalog) const {
  std::map<std::string, std::string_view> known;
  for (const File& file : other.files) {
    for (const Piece& piece : pieces_of(file.text, catalog)) {
      if (piece.has_secrets) known.emplace(piece.cleaned, piece.text);
    }
  }
  ProgramFiles complete = *this;
  for (File& file : complete.files) {
    std::string text;
    for (const Piece& piece : pieces_of(file.text, catalog)) {
      if (!piece.has_secrets) {
        text += piece.text;
        continue;
      }
      const auto found = known.find(piece.cleaned);
      if (found == known.end()) {
        return Error(ErrorCode::not_found,
                     fmt::format("secrets are not stored with the previous program version, and `{}` has changed",
                                 piece.cleaned.substr(0, piece.cleaned.find('\n'))));
      }
      text += found->second;
      if (!text.ends_with('\n')) text += '\n';
    }
    file.text = text + file.text.substr(vpl::AttachedFiles(file.text).program().size());
  }
  return complete;
}

std::string ProgramFiles::packed() const {
  std::string packed(packed_heading);
  for (const File& file : files) packed += fmt::format("{} {}\n{}\n", file.text.size(), file.name, file.text);
  return packed;
}

Result<ProgramFiles> ProgramFiles::unpacked(std::string_view packed) {
  const Error damaged(ErrorCode::invalid_data,
                      "the saved program is corrupt or was written by a newer release. Hint: upgrade Varpulis, or "
                      "restore the state directory from a backup");
  if (!packed.starts_with(packed_heading)) return damaged;
  packed.remove_prefix(packed_heading.size());
  ProgramFiles kept;
  while (!packed.empty()) {
    const std::string_view line = packed.substr(0, packed.find('\n'));
    std::size_t size = 0;
    const auto [end, error] = std::from_chars(line.data(), line.data() + line.size(), size);
    packed.remove_prefix(std::min(line.size() + 1, packed.size()));
    if (error != std::errc() || end == line.data() + line.size() || *end != ' ' || packed.size() <= size || packed[size] != '\n') return damaged;
    kept.files.push_back({.name = std::string(end + 1, line.data() + line.size()), .text = std::string(packed.substr(0, size))});
    packed.remove_prefix(size + 1);
  }
  if (kept.files.empty()) return damaged;
  return kept;
}

}  // namespace varpulis::live
