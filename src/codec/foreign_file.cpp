#include "codec/foreign_file.h"

namespace varpulis::codec {
namespace {

constexpr std::string_view workbook = "this is an Excel workbook, not a text: save it as CSV there and take that file";
constexpr std::string_view packed = "this is an archive of files: unpack it and take the files in it";
constexpr std::string_view other_compression =
    "this file is compressed in a way that is not read here: unpack it first, or use gzip or zstd";

struct Kind {
  std::string_view beginning;
  std::string_view advice;
};
using namespace std::string_view_literals;
constexpr Kind kinds[] = {
    {"\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1", workbook},
    {"%PDF-", "this is a PDF file, not a text: export the data as CSV or JSON Lines where it comes from"},
    {"SQLite format 3\0"sv, "this is an SQLite database: export a table with sqlite3 -header -csv FILE 'select * from ...'"},
    {"PAR1\x15", "this is a Parquet file, not a text: export it as CSV or JSON Lines"},
    {"ARROW1\0\0"sv, "this is an Arrow file, not a text: export it as CSV or JSON Lines"},
    {"Obj\x01", "this is an Avro file, not a text: export it as CSV or JSON Lines"},
    {"ElfFile\0"sv, "this is a Windows event log: export its events as CSV or JSON Lines"},
    {"\xd4\xc3\xb2\xa1", "this is a capture of packets: export it as CSV or JSON, for example with tshark"},
    {"\x0a\x0d\x0d\x0a", "this is a capture of packets: export it as CSV or JSON, for example with tshark"},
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
    if (has("opendocument.spreadsheet"))
      return "this is a LibreOffice workbook, not a text: save it as CSV there and take that file";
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
