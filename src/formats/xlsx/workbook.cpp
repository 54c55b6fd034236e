#include "formats/xlsx/workbook.h"

#include <map>

#include "formats/xlsx/zip_archive.h"

namespace varpulis::formats::xlsx {
namespace {

/// The part that a relationship refers to. `directory` is empty or ends with a slash.
std::string resolved_part(std::string_view directory, std::string_view target) {
  if (target.starts_with('/')) return std::string(target.substr(1));
  for (; target.starts_with("../") && !directory.empty(); target.remove_prefix(3)) {
    directory.remove_suffix(1);
    directory = directory.substr(0, directory.rfind('/') + 1);
  }
  return fmt::format("{}{}", directory, target);
}

class WorkbookReader {
 public:
  explicit WorkbookReader(codec::RandomAccessPtr file) : file_(std::move(file)) {}

  Result<Workbook> read() {
    VARPULIS_CHECK(parse_tags("xl/_rels/workbook.xml.rels", &WorkbookReader::add_relation));
    VARPULIS_CHECK(parse_tags("xl/workbook.xml", &WorkbookReader::add_sheet));
    if (!styles_part_.empty()) VARPULIS_CHECK(parse_tags(styles_part_, &WorkbookReader::add_style));
    const auto add_string = [this](std::string_view text) { return charge(book_.strings.emplace_back(text).size()); };
    if (!strings_part_.empty()) VARPULIS_CHECK(parse_part(file_, strings_part_, {.value = add_string}));
    return std::move(book_);
  }

 private:
  Result<void> parse_tags(const std::string& name, void (WorkbookReader::*add)(const XmlTag&)) {
    const auto start = [this, add](const XmlTag& tag) {
      (this->*add)(tag);
      return charge(tag["name"].size() + tag["Id"].size() + tag["Target"].size());
    };
    return parse_part(file_, name, {.start = start});
  }

  Result<void> charge(std::size_t bytes) {
    constexpr std::size_t shared_bytes_max = 512U << 20U;
    bytes_ += bytes + sizeof(std::string);
    if (bytes_ <= shared_bytes_max) return {};
    return Error(ErrorCode::limit_exceeded,
                 fmt::format("the strings of the workbook exceed the limit of {} MB. Hint: save the sheet as CSV",
                             shared_bytes_max >> 20U));
  }

  void add_relation(const XmlTag& tag) {
    const std::string_view type = tag["Type"];
    const std::string part = resolved_part("xl/", tag["Target"]);
    if (type.ends_with("/worksheet")) sheet_parts_.emplace(tag["Id"], part);
    if (type.ends_with("/styles")) styles_part_ = part;
    if (type.ends_with("/sharedStrings")) strings_part_ = part;
  }

  void add_sheet(const XmlTag& tag) {
    if (tag["date1904"] == "1" || tag["date1904"] == "true") book_.counts_from_1904 = true;
    if (tag["fullCalcOnLoad"] == "1" || tag["fullCalcOnLoad"] == "true") book_.needs_calculation = true;
    if (tag.name != "sheet") return;
    if (const auto part = sheet_parts_.extract(std::string(tag["id"])))
      book_.sheets.push_back(
          {std::string(tag["name"]), part.mapped(), tag["state"] == "hidden" || tag["state"] == "veryHidden"});
  }

  void add_style(const XmlTag& tag) {
    const std::size_t id = index_of(tag["numFmtId"]);
    if (tag.name == "numFmt") custom_styles_.emplace(id, style_of_code(tag["formatCode"]));
    if (tag.name.ends_with("Xfs")) is_in_cell_styles_ = tag.name == "cellXfs";
    if (tag.name == "xf" && is_in_cell_styles_)
      book_.styles.push_back(custom_styles_.contains(id) ? custom_styles_[id] : style_of_builtin(id));
  }

  codec::RandomAccessPtr file_;
  Workbook book_;
  std::map<std::string, std::string> sheet_parts_;  // by relation id
  std::string styles_part_, strings_part_;
  std::map<std::size_t, CellStyle> custom_styles_;
  bool is_in_cell_styles_ = false;
  std::size_t bytes_ = 0;
};

}  // namespace

Result<Workbook> read_workbook(const codec::RandomAccessPtr& file) { return WorkbookReader(file).read(); }

Result<std::set<std::string>> table_parts(const codec::RandomAccessPtr& file, const std::string& sheet) {
  static constexpr std::size_t tables_max = 1024;
  const std::string directory = sheet.substr(0, sheet.rfind('/') + 1);
  std::set<std::string> parts;
  const auto add = [&](const XmlTag& tag) -> Result<void> {
    if (tag["Type"].ends_with("/table")) parts.insert(resolved_part(directory, tag["Target"]));
    if (parts.size() <= tables_max) return {};
    return Error(ErrorCode::limit_exceeded,
                 fmt::format("the sheet exceeds the limit of {} tables. Hint: save the sheet as CSV", tables_max));
  };
  VARPULIS_CHECK(
      parse_part(file, fmt::format("{}_rels/{}.rels", directory, sheet.substr(directory.size())), {.start = add}));
  return parts;
}

Result<void> parse_part(const codec::RandomAccessPtr& file, const std::string& name, XmlPart::Handlers handlers) {
  VARPULIS_TRY(std::unique_ptr<codec::ByteSource> bytes, open_zip_member(file, name));
  for (XmlPart part(std::move(bytes), std::move(handlers)); !part.at_end();) VARPULIS_CHECK(part.parse_piece());
  return {};
}

}  // namespace varpulis::formats::xlsx
