#include <algorithm>
#include <array>

#include "data/result_marks.h"
#include "data/text.h"
#include "detect/alert_writer.h"
#include "formats/csv/csv_format.h"

namespace varpulis::detect {
namespace {

constexpr auto timeline_fields =
    std::to_array<std::string_view>({"Computer", "EventID", "EventRecordID", "id", "author"});

bool starts_formula(std::string_view text) {
  static constexpr std::string_view blanks[] = {" ", "\"", "\u00a0", "\ufeff"};
  static constexpr std::string_view signs[] = {"=", "+", "-", "@", "＝", "＋", "－", "＠"};
  const auto is_next = [&text](std::string_view each) { return text.starts_with(each); };
  while (std::ranges::any_of(blanks, is_next)) text.remove_prefix(std::ranges::find_if(blanks, is_next)->size());
  return std::ranges::any_of(signs, is_next);
}

/// Spreadsheets that split lines at semicolons or tabs ignore the quotes, so a cell may also start inside a value.
void append_timeline_cell(std::string& out, std::string_view text) {
  std::string safe;
  while (!text.empty()) {
    const std::size_t size = std::min(text.find_first_of(";\t\r\n"), text.size() - 1) + 1;
    if (starts_formula(text)) safe += '\'';
    safe += text.substr(0, size);
    text.remove_prefix(size);
  }
  out += ',';
  if (!safe.empty()) codec::append_csv_cell(out, safe);
}

class CsvAlertWriter final : public AlertWriter {
 public:
  void write(const Alert& alert, std::string& out) override {
    write_header(out);
    out += format_time(alert.time);
    for (const std::string* text : {&alert.severity, &alert.rule, &alert.mitre, &alert.summary})
      append_timeline_cell(out, *text);
    for (const std::string_view name : timeline_fields) {
      const auto field = std::ranges::find_if(alert.fields, [name](const auto& each) { return each.first == name; });
      const bool has_value = field != alert.fields.end() && !field->second.is_absent();
      append_timeline_cell(out, has_value ? data::display(field->second) : "");
    }
    append_timeline_cell(out, alert.file);
    append_timeline_cell(out, details(alert));
    out += '\n';
  }
  void finish(std::string& out) override { write_header(out); }
  [[nodiscard]] std::uint64_t non_finite() const override { return losses_.non_finite; }

 private:
  /// Without the byte order mark, Excel does not read UTF-8.
  void write_header(std::string& out) {
    if (std::exchange(has_header_, true)) return;
    out +=
        fmt::format("\ufefftimestamp,severity,rule,mitre,summary,{},file,details\n", fmt::join(timeline_fields, ","));
  }

  /// With semicolons escaped, the JSON never needs an apostrophe, so it preserves the values.
  std::string details(const Alert& alert) {
    std::string json;
    const auto add = [&](std::string_view name, const data::Value& value) {
      if (!json.empty()) json += ", ";
      data::append_json_text(json, name);
      data::append_json(json.append(": "), value, losses_);
    };
    for (const auto& [name, value] : alert.fields) {
      const bool repeats_rule = name == "title" && data::display(value) == alert.rule;
      if (!repeats_rule && std::ranges::count(timeline_fields, name) == 0) add(name, value);
    }
    for (const data::ResultMark& mark : data::result_marks) {
      if ((alert.marks & mark.bit) != 0) add(mark.name, data::Value::boolean(true));
    }
    std::string safe = "{";
    for (std::size_t i = 0; i < json.size(); ++i) {
      if (json[i] == ';' && starts_formula(std::string_view(json).substr(i + 1))) safe += "\\u003b";
      else safe += json[i];
    }
    return safe + '}';
  }

  bool has_header_ = false;
  data::JsonLosses losses_;
};

}  // namespace

std::unique_ptr<AlertWriter> make_csv_alert_writer() { return std::make_unique<CsvAlertWriter>(); }

}  // namespace varpulis::detect
