#include <zlib.h>

#include "formats/xlsx/sheet.h"

namespace {

std::string little_endian(std::uint64_t number, std::size_t bytes) {
  return {reinterpret_cast<const char*>(&number), bytes};
}

/// Checksums would stop mutations before the XML, so the lines of the input become the members of a valid archive.
std::string archive_of_lines(std::string_view lines) {
  std::string members, directory;
  for (const std::string_view name : {"xl/_rels/workbook.xml.rels", "xl/workbook.xml", "xl/a", "xl/b", "xl/c"}) {
    const std::string_view part = lines.substr(0, lines.find('\n'));
    lines.remove_prefix(std::min(lines.size(), part.size() + 1));
    const std::string header =
        std::string(10, '\0') + little_endian(crc32_z(0, reinterpret_cast<const Bytef*>(part.data()), part.size()), 4) +
        little_endian(part.size(), 4) + little_endian(part.size(), 4) + little_endian(name.size(), 4);
    directory.append("PK\1\2")
        .append(2, '\0')
        .append(header)
        .append(10, '\0')
        .append(little_endian(members.size(), 4))
        .append(name);
    members.append("PK\3\4").append(header).append(name).append(part);
  }
  return members + directory + "PK\5\6" + little_endian(0, 4) + little_endian(5, 2) + little_endian(5, 2) +
         little_endian(directory.size(), 4) + little_endian(members.size(), 6);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* bytes, std::size_t size) {
  const std::string input(reinterpret_cast<const char*>(bytes), size);
  std::string note, piece(4096, '\0');
  const auto sheet = varpulis::formats::xlsx::sheet_as_csv(
      varpulis::codec::random_access_to_memory(input.starts_with("PK") ? input : archive_of_lines(input)), "",
      varpulis::codec::Conversion::typed, note);
  for (bool has_more = sheet.ok(); has_more;) {
    const auto count = (*sheet)->read(piece.data(), piece.size());
    has_more = count && *count > 0;
  }
  return 0;
}
