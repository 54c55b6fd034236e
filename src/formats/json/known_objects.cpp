#include "formats/json/known_objects.h"

namespace varpulis::codec {

struct KnownObjects::Line {
  const LineValues& values;
  JsonScanner& scanner;
  std::size_t text_bytes_max;
  SharedMaps& maps;
};

void KnownObjects::plan(const JsonLayout& layout, const data::MemberPaths& paths) {
  const std::span<const JsonLayout::Member> members = layout.members;
  fields_.assign(members.size(), {});
  for (std::size_t begin = 0, end = 0; begin < members.size(); begin = end) {
    for (end = begin + 1; end < members.size() && members[end].continues;) ++end;
    if (members[begin].path.empty()) continue;
    fields_[begin].members =
        plan_object(members.subspan(begin, end - begin), begin, 0, paths.below(members[begin].name));
  }
}

std::vector<KnownObjects::Node> KnownObjects::plan_object(std::span<const JsonLayout::Member> members,
                                                          std::size_t first, std::size_t depth,
                                                          const data::MemberPaths& paths) {
  std::vector<Node> nodes;
  for (std::size_t begin = 0, end = 0; begin < members.size(); begin = end) {
    const std::string& name = members[begin].path[depth];
    for (end = begin + 1; end < members.size() && members[end].path[depth] == name;) ++end;
    const data::MemberPaths inner = paths.is_partial() ? paths.below(name) : data::MemberPaths();
    if (paths.is_partial() && inner.empty()) continue;
    Node& node = nodes.emplace_back(Node{.name = name});
    if (members[begin].path.size() == depth + 1) node.member = first + begin;
    else node.members = plan_object(members.subspan(begin, end - begin), first + begin, depth + 1, inner);
  }
  return nodes;
}

data::Value KnownObjects::field(std::size_t member, const LineValues& values, JsonScanner& scanner,
                                std::size_t text_bytes_max, SharedMaps& maps) const {
  return build(fields_[member], 1,
               {.values = values, .scanner = scanner, .text_bytes_max = text_bytes_max, .maps = maps});
}

data::Value KnownObjects::build(const Node& node, std::size_t depth, const Line& line) {
  if (node.member == JsonLayout::no_member) {
    if (node.members.size() == 1)
      return line.maps.map_of(node.members.front().name, build(node.members.front(), depth + 1, line));
    data::Map map;
    map.reserve(node.members.size());
    for (const Node& each : node.members) map.set(each.name, build(each, depth + 1, line));
    return data::Value::map(std::move(map));
  }
  const ValueSpan& span = line.values.spans[node.member];
  if (span.shape == ValueSpan::Shape::integer) return data::Value::integer(number_of(span).as_integer());
  if (span.shape == ValueSpan::Shape::decimal) return data::Value::real(number_of(span).as_real());
  if (span.shape == ValueSpan::Shape::text && span.size - 2 <= line.text_bytes_max)
    return data::Value::text(span.view().substr(1, span.size - 2));
  data::Value value;
  line.scanner.at = span.begin;
  static_cast<void>(line.scanner.value(value, depth));
  return value;
}

}  // namespace varpulis::codec
