// The text: the number of the rules and a blank; the times and a line feed; from rules 4 on a list of words, each with its size and a colon in
// front, and a line feed; the decoder's verdict. The words: `log`, `turned`, `found`; `field` with the field, `type` with type and field, `line`
// with five digits for the members of LogTimeForm. From rules 5 on also `cri`, `multiline`, and `end` with an offset.
// `delta` is followed by the ID of a table and a path in it. `typed` marks the conversion of a workbook or Avro file.
// `layouts` marks an input whose format was detected for the built-in Sigma mappings.
#include "input/input_verdict.h"

#include <charconv>

namespace varpulis::codec {
namespace {

void append_sized(std::string& text, std::initializer_list<std::string_view> words) {
  for (const std::string_view word : words) text += fmt::format("{}:{}", word.size(), word);
}

/// Empty at the end of the list.
std::string_view take_sized(std::string_view& text) {
  std::size_t size = 0;
  const auto [colon, error] = std::from_chars(text.data(), text.data() + text.size(), size);
  if (error != std::errc()) return {};
  text.remove_prefix(std::min(text.size(), static_cast<std::size_t>(colon - text.data()) + 1));
  const std::string_view word = text.substr(0, size);
  text.remove_prefix(word.size());
  return word;
}

std::optional<LogTimeForm> form_of_digits(std::string_view digits) {
  if (digits.size() != 5) return std::nullopt;
  return LogTimeForm{.kind = static_cast<LogTimeForm::Kind>(digits[0] - '0'),
                     .place = static_cast<std::uint8_t>(digits[1] - '0'),
                     .has_meridiem = digits[2] == '1',
                     .has_zone = digits[3] == '1',
                     .has_year = digits[4] == '1'};
}

void take_words(std::string_view& text, InputVerdict& verdict) {
  FoundTimes found;
  bool has_found = false;
  for (std::string_view word = take_sized(text); !word.empty(); word = take_sized(text)) {
    verdict.is_log |= word == "log";
    verdict.is_turned |= word == "turned";
    verdict.is_container_log |= word == "cri";
    verdict.is_multiline |= word == "multiline";
    verdict.detects_layouts |= word == "layouts";
    verdict.is_typed |= word == "typed";
    if (word == "end") {
      const std::string_view offset = take_sized(text);
      std::from_chars(offset.data(), offset.data() + offset.size(), verdict.record_ends.emplace_back());
    }
    if (word == "delta") {
      verdict.table_id = take_sized(text);
      verdict.path_in_table = take_sized(text);
    }
    has_found |= word == "found";
    if (word == "field") found.field = take_sized(text);
    if (word == "line") found.in_line = form_of_digits(take_sized(text));
    if (word != "type") continue;
    const std::string_view type = take_sized(text);
    found.by_type.emplace_back(type, take_sized(text));
  }
  if (has_found) verdict.found = std::move(found);
  if (text.starts_with('\n')) text.remove_prefix(1);
}

}  // namespace

std::string to_text(const InputVerdict& verdict) {
  std::string text = fmt::format("{} {}\n", static_cast<int>(verdict.rules), verdict.times);
  if (verdict.rules < InputVerdict::Rules::finds_times) return text + verdict.of_decoder;
  if (verdict.is_log) append_sized(text, {"log"});
  if (verdict.is_turned) append_sized(text, {"turned"});
  if (verdict.is_container_log) append_sized(text, {"cri"});
  if (verdict.is_multiline) append_sized(text, {"multiline"});
  if (verdict.detects_layouts) append_sized(text, {"layouts"});
  if (verdict.is_typed) append_sized(text, {"typed"});
  for (const std::uint64_t offset : verdict.record_ends) append_sized(text, {"end", std::to_string(offset)});
  if (!verdict.path_in_table.empty()) append_sized(text, {"delta", verdict.table_id, verdict.path_in_table});
  if (verdict.found) {
    append_sized(text, {"found"});
    if (!verdict.found->field.empty()) append_sized(text, {"field", verdict.found->field});
    for (const auto& [type, field] : verdict.found->by_type) append_sized(text, {"type", type, field});
    if (const std::optional<LogTimeForm>& form = verdict.found->in_line) {
      append_sized(text, {"line", fmt::format("{}{}{:d}{:d}{:d}", static_cast<int>(form->kind), form->place,
                                              form->has_meridiem, form->has_zone, form->has_year)});
    }
  }
  return text + '\n' + verdict.of_decoder;
}

InputVerdict input_verdict(std::string_view text) {
  using Rules = InputVerdict::Rules;
  InputVerdict verdict;
  const bool has_rules = text.size() >= 2 && text[0] >= '1' && text[0] <= '5' && text[1] == ' ';
  verdict.rules = has_rules ? static_cast<Rules>(text[0] - '0') : Rules::of_0_1;
  text.remove_prefix(std::min<std::size_t>(text.size(), 2));
  if (const std::size_t end = text.find('\n'); end != std::string_view::npos) {
    verdict.times = text.substr(0, end);
    text.remove_prefix(end + 1);
  }
  if (verdict.rules >= Rules::finds_times) take_words(text, verdict);
  else verdict.found.emplace();
  verdict.of_decoder = text;
  return verdict;
}

}  // namespace varpulis::codec
