#include "input/foreign_file.h"

namespace varpulis::codec {
namespace {

constexpr std::string_view workbook = "an Excel workbook cannot be read as text. Hint: use the format xlsx";
constexpr std::string_view binary_table =
    "a Parquet, Arrow or Avro file cannot be read as text. Hint: do not specify a format";
constexpr std::string_view packed =
    "file archives are not supported. Hint: extract the archive and pass the files it contains";
constexpr std::string_view other_compression =
    "unsupported compression format. Hint: decompress the file first, or use gzip or zstd";

struct Kind {
  std::string_view beginning;
  std::string_view advice;
};
using namespace std::string_view_literals;
constexpr Kind kinds[] = {
    {"\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1",
     ".xls and password-protected workbooks are not supported. Hint: save the file as .xlsx without a password"},
    {"PAR1\x15", binary_table},
    {"ARROW1\0\0"sv, binary_table},
    {"Obj\x01", binary_table},
    {"%PDF-", "PDF files are not supported. Hint: export the original data as CSV or JSON Lines"},
    {"SQLite format 3\0"sv,
     "an SQLite database cannot be read as an event file. Hint: export a table with sqlite3 -header -csv FILE 'select "
     "* "
     "from ...'"},
    {"ElfFile\0"sv, "a Windows event log cannot be read as text. Hint: pass it as an event file, without a format"},
    {"\xd4\xc3\xb2\xa1",
     "packet captures are not supported. Hint: export the packets as CSV or JSON, for example with tshark"},
    {"\x0a\x0d\x0d\x0a",
     "packet captures are not supported. Hint: export the packets as CSV or JSON, for example with tshark"},
    {"\xfd"
     "7zXZ\0"sv,
     other_compression},
    {"BZh91AY&SY", other_compression},
    {"\x04\x22\x4d\x18", other_compression},
    {"7z\xbc\xaf\x27\x1c", packed},
    {"Rar!\x1a", packed},
};

}  // namespace

std::string_view foreign_file(std::string_view beginning) {
  if (beginning.starts_with("PK\x03\x04")) {
    // The names of the files in a zip archive stand in it as they are.
    const auto has = [beginning](std::string_view name) { return beginning.find(name) != std::string_view::npos; };
    if (has("opendocument.spreadsheet")) return "LibreOffice workbooks are not supported. Hint: save the sheet as CSV";
    return has("xl/") || has("[Content_Types].xml") ? workbook : packed;
  }
  for (const Kind& kind : kinds) {
    if (beginning.starts_with(kind.beginning)) return kind.advice;
  }
  static constexpr std::size_t tar_mark_offset = 257;
  if (beginning.size() > tar_mark_offset && beginning.substr(tar_mark_offset).starts_with("ustar")) return packed;
  return {};
}

}  // namespace varpulis::codec
