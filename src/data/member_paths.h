#pragma once
// Projection of nested members. A path such as `user.name` is listed among the fields of a Projection::Type, in a
// spelling that no program can write. If a field has paths, nothing else in it is read, and a decoder may omit the
// other members of its objects. A path ends at a value that is read whole; arrays and strings are always whole.
#include <algorithm>
#include <span>
#include <string>
#include <string_view>

namespace varpulis::data {

/// Begins a path and ends each of its names.
inline constexpr char member_path_mark = '\x1c';
/// Among the fields of a catalog::FieldUse: asks expressions to report paths instead of the fields that contain them.
inline constexpr std::string_view member_paths_request = "#paths";

[[nodiscard]] inline bool is_member_path(std::string_view name) { return name.starts_with(member_path_mark); }

/// `parent` is a field or a path.
[[nodiscard]] inline std::string member_path(const std::string& parent, const std::string& member) {
  return (is_member_path(parent) ? parent : member_path_mark + parent + member_path_mark) + member + member_path_mark;
}

[[nodiscard]] inline std::string_view field_of_member_path(std::string_view path) {
  return path.substr(1, path.find(member_path_mark, 1) - 1);
}

/// The paths that lead to or through one value. A view of the sorted fields of a projection.
class MemberPaths {
 public:
  MemberPaths() = default;
  explicit MemberPaths(std::span<const std::string> fields) {
    const auto begin = std::ranges::find_if(fields, is_member_path);
    paths_ = {begin, std::find_if_not(begin, fields.end(), is_member_path)};
  }

  [[nodiscard]] bool empty() const { return paths_.empty(); }
  /// Whether only some members of the value are read.
  [[nodiscard]] bool is_partial() const { return !empty() && paths_.front().size() > prefix_; }
  [[nodiscard]] MemberPaths below(std::string_view name) const {
    const std::size_t end = prefix_ + name.size();
    const auto matches = [&](std::string_view path) {
      return end < path.size() && path[end] == member_path_mark && path.substr(prefix_, name.size()) == name;
    };
    const auto begin = std::ranges::find_if(paths_, matches);
    MemberPaths inner;
    if (begin != paths_.end()) inner.paths_ = {begin, std::ranges::find_if_not(begin + 1, paths_.end(), matches)};
    inner.prefix_ = end + 1;
    return inner;
  }

 private:
  std::span<const std::string> paths_;
  std::size_t prefix_ = 1;  // bytes that all paths share
};

}  // namespace varpulis::data
