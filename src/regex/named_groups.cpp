#include "regex/named_groups.h"

#include <re2/re2.h>

namespace varpulis::regex {
namespace {

constexpr std::int64_t program_bytes_max = 8 << 20;  // RE2's budget for one pattern and its automata

/// `(?<name>` as `(?P<name>`, except where the brackets are characters to be matched.
std::string with_old_names(std::string_view pattern) {
  std::string out;
  bool is_in_class = false;
  for (std::size_t i = 0; i < pattern.size(); ++i) {
    const char c = pattern[i];
    out += c;
    if (c == '\\' && i + 1 < pattern.size()) {
      out += pattern[++i];
    } else if (is_in_class) {
      is_in_class = c != ']';
    } else if (c == '[') {
      is_in_class = true;
      // A bracket directly behind the opening one, or behind its `^`, is a character.
      if (pattern.substr(i + 1).starts_with('^')) out += pattern[++i];
      if (pattern.substr(i + 1).starts_with(']')) out += pattern[++i];
    } else if (const std::string_view rest = pattern.substr(i);
               rest.starts_with("(?<") && rest.size() > 3 && rest[3] != '=' && rest[3] != '!') {
      out += "?P";
      ++i;
    }
  }
  return out;
}

}  // namespace

std::shared_ptr<const re2::RE2> compile(std::string_view pattern) {
  re2::RE2::Options options;
  options.set_log_errors(false);
  options.set_max_mem(program_bytes_max);
  return std::make_shared<const re2::RE2>(with_old_names(pattern), options);
}

NamedGroups::NamedGroups(std::string_view pattern) : expression_(compile(pattern)) {
  if (!expression_->ok()) {
    error_ = "invalid regular expression: " + expression_->error();
    return;
  }
  for (const auto& [number, name] : expression_->CapturingGroupNames()) {
    numbers_.push_back(number);
    names_.push_back(name);
  }
  if (names_.empty()) error_ = "the regular expression has no named group: enclose the text to capture in (?<name>...)";
}

bool NamedGroups::match(std::string_view text, std::span<std::string_view> groups) const {
  std::vector<re2::StringPiece> found(static_cast<std::size_t>(numbers_.back()) + 1);
  if (!expression_->Match(re2::StringPiece(text.data(), text.size()), 0, text.size(), re2::RE2::UNANCHORED, found.data(),
                          static_cast<int>(found.size())))
    return false;
  for (std::size_t i = 0; i < numbers_.size(); ++i) {
    const re2::StringPiece& group = found[static_cast<std::size_t>(numbers_[i])];
    groups[i] = {group.data(), group.size()};
  }
  return true;
}

}  // namespace varpulis::regex
