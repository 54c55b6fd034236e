#pragma once
#include <memory>

#include "codec/json_scanner.h"
#include "data/member_paths.h"
#include "formats/json/json_layout.h"
#include "formats/json/shared_maps.h"

namespace varpulis::codec {

/// Builds the nested objects of lines with one layout from their values, without the members that no stream reads.
class KnownObjects {
 public:
  /// `layout` outlives the use of this plan. `paths`: of its type; empty where fields are read whole.
  void plan(const JsonLayout& layout, const data::MemberPaths& paths);
  /// The field that begins with this member. The scanner reads unusual values, which are known to be valid.
  [[nodiscard]] data::Value field(std::size_t member, const LineValues& values, JsonScanner& scanner,
                                  std::size_t text_bytes_max, SharedMaps& maps) const;

 private:
  struct Node {
    std::string_view name;
    std::size_t member = JsonLayout::no_member;  // of a value; none: it is an object
    std::vector<Node> members = {};
  };
  struct Line;

  /// The object at `depth` in the paths of `members`, the first of which has the number `first`.
  [[nodiscard]] static std::vector<Node> plan_object(std::span<const JsonLayout::Member> members, std::size_t first,
                                                     std::size_t depth, const data::MemberPaths& paths);
  [[nodiscard]] static data::Value build(const Node& node, std::size_t depth, const Line& line);

  std::vector<Node> fields_;  // by first member
};

}  // namespace varpulis::codec
