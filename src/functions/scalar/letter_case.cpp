// lower and upper: case mapping of texts.
#include "functions/case_mapping.h"

#include "data/text.h"
#include "data/value_limits.h"
#include "functions/kernel.h"

namespace varpulis::functions {
namespace {

struct Upper {
  static void append(std::string& out, std::string_view text) { append_upper(out, text); }
  static bool ascii(char* to, std::string_view text) { return upper_ascii(to, text); }
};

struct Lower {
  static void append(std::string& out, std::string_view text) { append_lower(out, text); }
  static bool ascii(char* to, std::string_view text) { return lower_ascii(to, text); }
};

/// Greek has two lowercase forms of one capital.
struct Folded {
  static bool ascii(char* to, std::string_view text) { return lower_ascii(to, text); }
  static void append(std::string& out, std::string_view text) {
    constexpr std::string_view final_sigma = "ς";
    std::size_t at = out.size();
    append_lower(out, text);
    while ((at = out.find(final_sigma, at)) != std::string::npos) out.replace(at, final_sigma.size(), "σ");
  }
};

template <typename Case>
Value call(Arguments arguments, const CallContext&) {
  if (arguments[0].kind() != Kind::text) return {};
  std::string result;
  Case::append(result, arguments[0].as_text());
  return Value::text(result);
}

template <typename Case>
ColumnPtr columns(ColumnArguments arguments, std::size_t rows) {
  const Column& text = *arguments[0];
  if (text.kind != ColumnKind::text) return nullptr;
  ColumnDraft result = draft(ColumnKind::text, arguments, rows);
  auto arena = std::make_shared<data::TextArena>();
  std::string mapped;
  std::uint64_t bytes = 0;
  for (std::size_t row = 0; row < rows; ++row) {
    const std::string_view from = text.texts[row].view();
    bytes += from.size();
    if (bytes > data::computed_bytes_max) return nullptr;  // row by row, the evaluator can split the batch
    std::array<char, data::TextView::inline_max> inline_text{};
    char* const to = from.size() <= inline_text.size() ? inline_text.data() : arena->allocate(from.size());
    if (Case::ascii(to, from)) {
      result->texts[row] = data::TextView({to, from.size()});
      continue;
    }
    mapped.clear();
    Case::append(mapped, from);
    if (mapped.size() > from.size()) result->texts[row] = arena->add(mapped);
    else result->texts[row] = data::TextView({to, mapped.copy(to, mapped.size())});
  }
  if (!arena->empty()) result->owners.push_back(std::move(arena));
  return finish(std::move(result));
}

Value casefolded(const Value& value) {
  if (value.is_absent()) return value;
  if (value.kind() == Kind::array) {
    Array elements;
    for (const Value& element : value.as_array()) elements.push_back(casefolded(element));
    return Value::array(std::move(elements));
  }
  if (value.kind() == Kind::map) {
    Map entries;
    for (const auto& [key, entry] : value.as_map().entries()) entries.set(key, casefolded(entry));
    return Value::map(std::move(entries));
  }
  std::string result;
  Folded::append(result, data::display(value));
  return Value::text(result);
}

Value call_casefold(Arguments arguments, const CallContext&) {
  if (arguments[0].is_absent()) return {};
  if (arguments[0].kind() < Kind::array) return casefolded(arguments[0]);
  // The result shares nothing, so it really has the size that is counted.
  const data::ValueSize size = data::size_of(arguments[0]);
  return data::is_within_limits(size) ? data::if_within_limits(casefolded(arguments[0])) : data::exceeding(size);
}

template <typename Case>
FunctionDescriptor describe(std::string_view name, std::vector<std::string_view> aliases, std::string_view summary, std::string_view example,
                            std::string_view example_result) {
  return {
      .name = name,
      .aliases = std::move(aliases),
      .parameters = {{.name = "text", .summary = "A string."}},
      .result = "string",
      .summary = summary,
      .details =
          "Applies Unicode's simple, locale-independent case mapping to Latin (including Latin-1, Extended-A, "
          "Vietnamese and Romanian), "
          "Greek, Cyrillic and Armenian letters. Other characters are unchanged, including the sharp s, which has no "
          "single uppercase "
          "character. No value for anything but a string.",
      .example = example,
      .example_result = example_result,
      .category = "text",
      .call = &call<Case>,
      .columns = &columns<Case>,
  };
}

}  // namespace

FunctionDescriptor lower_function() {
  return describe<Lower>("lower", {"lowercase", "to_lower"}, "Converts a string to lowercase.", "lower(\"ÉTÉ 7\")",
                         "été 7");
}

FunctionDescriptor casefold_function() {
  return {
      .name = "casefold",
      .parameters = {{.name = "x", .summary = "Any value."}},
      .result = "string, array or map",
      .summary = "Converts any value to lowercase strings, for case-insensitive matching.",
      .details =
          "Applies lower to the display form of a scalar, and to each value in an array or a map. The Greek final "
          "sigma becomes the ordinary one. No value for null.",
      .example = "casefold(\"CMD.exe\")",
      .example_result = "cmd.exe",
      .category = "text",
      .call = &call_casefold,
      .columns = &columns<Folded>,
  };
}

FunctionDescriptor upper_function() {
  return describe<Upper>("upper", {"uppercase", "to_upper"}, "Converts a string to uppercase.", "upper(\"ok 7\")",
                         "OK 7");
}

}  // namespace varpulis::functions
