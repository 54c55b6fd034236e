#include "formats/json/json_layout.h"

#include "codec/json_scanner.h"
#include "codec/utf8.h"

namespace varpulis::codec {
namespace {

class LayoutLearner {
 public:
  LayoutLearner(JsonLayout& layout, std::string_view line, bool opens_data, LineValues& values)
      : layout_(layout),
        values_(values),
        opens_data_(opens_data),
        behind_value_(line.data()),
        is_wide_(line.size() > wide_bytes) {
    scanner_.at = line.data();
  }

  /// The object at the scanner, whose name is the last of `path_`.
  [[nodiscard]] bool object(bool is_in_data) {
    std::vector<std::string_view> names;
    do {
      ++scanner_.at;
      scanner_.skip_space();
      if (*scanner_.at != '"') return false;
      const char* const name = scanner_.at + 1;
      const char* const quote = find_text_end(name);
      if (quote[0] != '"' || quote[1] != ':') return false;
      if (std::ranges::count(names, std::string_view(name, quote)) > 0) return false;
      if (!member(names.emplace_back(name, quote), is_in_data)) return false;
      scanner_.skip_space();
    } while (*scanner_.at == ',');
    return *scanner_.at++ == '}';
  }
  [[nodiscard]] const char* behind_value() const { return behind_value_; }

 private:
  static constexpr std::size_t wide_bytes =
      768;  // the index is faster for nested records above it: it skips unread objects

  [[nodiscard]] bool member(std::string_view name, bool is_in_data) {
    const char* const quote = name.data() + name.size();
    scanner_.at = quote + 2;
    scanner_.skip_space();
    const std::uint32_t mark = layout_.last_mark++;
    if (opens_data_ && !is_in_data && path_.empty() && name == "data") return *scanner_.at == '{' && object(true);
    if (!path_.empty() && name.starts_with('$')) return false;  // an annotation, or a typed value of MongoDB
    if (path_.empty()) continues_ = false;
    path_.push_back(name);
    const bool is_learnt = has_members() ? !is_wide_ && path_.size() <= JsonLayout::depth_max && object(is_in_data)
                                         : value(quote, mark, is_in_data);
    path_.pop_back();
    return is_learnt;
  }

  [[nodiscard]] bool has_members() {
    if (*scanner_.at != '{') return false;
    const char* const begin = scanner_.at++;
    scanner_.skip_space();
    return *std::exchange(scanner_.at, begin) != '}';
  }

  [[nodiscard]] bool value(const char* quote, std::uint32_t mark, bool is_in_data) {
    const char* const begin = scanner_.at;
    const std::string_view before(behind_value_, begin);
    if (layout_.members.size() == LineValues::count_max || !is_ascii(before) || !scanner_.skip_value()) return false;
    const std::string_view text(begin, scanner_.at);
    if (text.find("\":") != std::string_view::npos) return false;  // names within the value would be taken for members
    values_.spans[layout_.members.size()] = {
        .begin = begin, .size = static_cast<std::uint32_t>(text.size()), .shape = shape_of(begin, scanner_.at)};
    layout_.members.push_back({.before = ExpectedBytes(before),
                               .quote = static_cast<std::uint32_t>(quote - behind_value_),
                               .mark = mark,
                               .name = std::string(path_.front()),
                               .path = {path_.begin() + 1, path_.end()},
                               .is_in_data = is_in_data,
                               .continues = std::exchange(continues_, true),
                               .use = {}});
    layout_.frame += before;
    behind_value_ = scanner_.at;
    return true;
  }

  JsonLayout& layout_;
  LineValues& values_;
  bool opens_data_;
  const EventLimits limits_;
  ReadCounts counts_;
  JsonScanner scanner_{limits_, counts_};
  const char* behind_value_;  // or the beginning of the line
  bool is_wide_;
  std::vector<std::string_view> path_;
  bool continues_ = false;
};

}  // namespace

bool JsonLayout::learn(std::string_view line, bool opens_data, LineValues& values) {
  static constexpr std::size_t behind_max = 16;
  if (!line.starts_with('{') || !line.ends_with('\n')) return false;
  members.clear();
  frame.clear();
  last_mark = 0;
  values.has_others = false;
  LayoutLearner learner(*this, line, opens_data, values);
  if (!learner.object(false)) return false;
  const std::string_view rest(learner.behind_value(), line.data() + line.size());
  behind = ExpectedBytes(rest);
  frame += rest;
  return rest.size() <= behind_max && is_ascii(rest) && rest.find('\n') == rest.size() - 1;
}

}  // namespace varpulis::codec
