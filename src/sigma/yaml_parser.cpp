// Builds trees from the events of libyaml.
#include <fmt/format.h>

#include <map>
#include <set>

#define YAML_DECLARE_STATIC  // otherwise the header declares DLL imports on Windows
#include <yaml.h>

#include "base/out_of_memory.h"
#include "base/split.h"
#include "sigma/refusal.h"
#include "sigma/translate.h"
#include "sigma/yaml.h"

namespace varpulis::sigma {
namespace {

std::string yaml_string(const yaml_char_t* text) { return text == nullptr ? "" : reinterpret_cast<const char*>(text); }

/// Text copied from a web page has no-break spaces where YAML needs spaces. It may then parse with another meaning.
bool has_no_break_separator(std::string_view plain) {
  return plain.starts_with("\xc2\xa0") || plain.starts_with("-\xc2\xa0") ||
         plain.find(":\xc2\xa0") != std::string_view::npos;
}

/// For a syntax error in the line with this index.
std::string_view yaml_syntax_hint(std::string_view text, std::size_t index) {
  std::size_t at = 0;
  for (std::string_view line : split_at(text, '\n')) {
    if (at++ != index) continue;
    while (line.starts_with(' ')) line.remove_prefix(1);
    if (line.starts_with('\t')) return "indent with spaces instead of tabs";
    if (line.starts_with("```")) return "remove the Markdown code fence";
  }
  return "check the indentation, and put values with special characters in single quotes";
}

class YamlParser {
 public:
  /// The text outlives the parser.
  explicit YamlParser(std::span<const char> text) : text_(text.data(), text.size()) {
    if (yaml_parser_initialize(&parser_) == 0) allocation_failed();
    yaml_parser_set_input_string(&parser_, reinterpret_cast<const unsigned char*>(text.data()), text.size());
  }
  YamlParser(const YamlParser&) = delete;
  YamlParser& operator=(const YamlParser&) = delete;
  ~YamlParser() {
    yaml_event_delete(&event_);
    yaml_parser_delete(&parser_);
  }

  Result<std::vector<Yaml>> documents() {
    std::vector<Yaml> all;
    while (event_.type != YAML_STREAM_END_EVENT) {
      const bool has_begun = event_.type == YAML_DOCUMENT_START_EVENT;
      VARPULIS_CHECK(next());
      if (!has_begun) continue;
      anchors_.clear();
      VARPULIS_CHECK(read(all.emplace_back(), 0));
      if (all.back().is_null()) all.pop_back();
    }
    return all;
  }

 private:
  Error fail(std::string_view fault, std::string_view hint) const {
    const yaml_mark_t& mark = parser_.error == YAML_NO_ERROR ? event_.start_mark : parser_.problem_mark;
    if (parser_.error == YAML_READER_ERROR)
      return refusal(fmt::format("invalid YAML at byte {}: {{}}", parser_.problem_offset), fault,
                     "save the file as UTF-8 text");
    return refusal(fmt::format("invalid YAML in line {}: {{}}", mark.line + 1), fault, hint);
  }

  Result<void> next() {
    yaml_event_delete(&event_);
    if (yaml_parser_parse(&parser_, &event_) != 0) return {};
    if (parser_.error == YAML_MEMORY_ERROR) allocation_failed();
    return fail(parser_.problem == nullptr ? "invalid syntax" : parser_.problem,
                yaml_syntax_hint(text_, parser_.problem_mark.line));
  }

  Result<void> check_depth(std::size_t depth) const {
    if (depth <= yaml_depth_max) return {};
    return fail(fmt::format("more than {} levels of nesting", yaml_depth_max), "flatten the document");
  }

  Result<void> charge_copy(const Yaml& node, std::size_t depth) {
    VARPULIS_CHECK(check_depth(depth));
    for (const Yaml& item : node.items) VARPULIS_CHECK(charge_copy(item, depth + 1));
    return copies_.charge(node.key.size() + node.text.size());
  }

  /// Reads the node that begins at the current event, and moves past it.
  Result<void> read(Yaml& node, std::size_t depth) {
    VARPULIS_CHECK(check_depth(depth));
    if (event_.type == YAML_ALIAS_EVENT) return read_alias(node, depth);
    const auto of = [](const auto& data) { return std::pair(yaml_string(data.anchor), yaml_string(data.tag)); };
    const bool is_scalar = event_.type == YAML_SCALAR_EVENT;
    const bool is_map = event_.type == YAML_MAPPING_START_EVENT;
    const auto [anchor, tag] = is_scalar ? of(event_.data.scalar)
                               : is_map  ? of(event_.data.mapping_start)
                                         : of(event_.data.sequence_start);
    if (!tag.empty() && tag != YAML_STR_TAG)
      return fail(fmt::format("the tag `{}` is not supported", tag), "put the value in quotes");
    VARPULIS_CHECK(is_scalar ? read_scalar(node) : is_map ? read_map(node, depth) : read_list(node, depth));
    if (!anchor.empty()) {
      VARPULIS_CHECK(charge_copy(node, depth));
      anchors_[anchor] = node;
    }
    return next();
  }

  Result<void> read_alias(Yaml& node, std::size_t depth) {
    const std::string anchor = yaml_string(event_.data.alias.anchor);
    const auto found = anchors_.find(anchor);
    if (found == anchors_.end())
      return fail(fmt::format("unknown alias `*{}`", anchor), "put a value that starts with `*` in quotes");
    VARPULIS_CHECK(charge_copy(found->second, depth));
    node = found->second;
    return next();
  }

  Result<void> read_scalar(Yaml& node) const {
    node.text = yaml_string(event_.data.scalar.value);
    node.is_plain = event_.data.scalar.plain_implicit != 0;
    const std::string_view text = node.text;
    if (text.size() != event_.data.scalar.length)
      return fail("a string contains NUL", "match it with the regular expression '\\x00'");
    if (node.is_plain && has_no_break_separator(text))
      return fail(fmt::format("a no-break space (U+00A0) in `{}`", text),
                  "replace it with a space, or put the value in quotes");
    if (node.is_plain && (text.empty() || text == "null" || text == "~" || text == "Null" || text == "NULL"))
      node.text.clear();
    else node.kind = Yaml::Kind::scalar;
    return {};
  }

  Result<void> read_list(Yaml& list, std::size_t depth) {
    list.kind = Yaml::Kind::list;
    VARPULIS_CHECK(next());
    while (event_.type != YAML_SEQUENCE_END_EVENT) VARPULIS_CHECK(read(list.items.emplace_back(), depth + 1));
    return {};
  }

  Result<void> read_map(Yaml& map, std::size_t depth) {
    map.kind = Yaml::Kind::map;
    VARPULIS_CHECK(next());
    std::set<std::string> keys;
    Yaml merged;
    while (event_.type != YAML_MAPPING_END_EVENT) {
      Yaml key;
      VARPULIS_CHECK(read(key, depth + 1));
      if (key.is_map() || key.is_list()) return fail("a key is not a string", "put it in quotes");
      if (!keys.insert(key.text).second)
        return fail(fmt::format("duplicate key `{}`", key.text), "use a list of values");
      Yaml& value = key.is_plain && key.text == "<<" ? merged : map.items.emplace_back();
      VARPULIS_CHECK(read(value, depth + 1));
      value.key = std::move(key.text);
    }
    if (merged.is_null()) return {};
    for (Yaml& source : merged.is_list() ? merged.items : std::span(&merged, 1)) {
      if (!source.is_map()) return fail("the value of `<<` is not a map", "refer to the anchor of a map");
      for (Yaml& entry : source.items)
        if (keys.insert(entry.key).second) map.items.push_back(std::move(entry));
    }
    return {};
  }

  std::string_view text_;
  yaml_parser_t parser_{};
  yaml_event_t event_{};
  std::map<std::string, Yaml> anchors_;
  Budget copies_;
};

}  // namespace

Result<std::vector<Yaml>> parse_yaml(std::string_view text) {
  if (text.size() > file_bytes_max)
    return refusal("the file is larger than {} MiB", std::to_string(file_bytes_max >> 20U), "split it");
  if (text.empty()) return std::vector<Yaml>{};
  return YamlParser(text).documents();
}

}  // namespace varpulis::sigma
