#include "formats/parquet/schema.h"

#include <span>

#include "formats/shared/table/random_access_file.h"

namespace varpulis::formats::parquet {
namespace {

/// A group annotated as a list or map holds one repeated field. Together they are one list.
void collapse_container(SchemaNode& group) {
  SchemaNode entry = std::move(group.children[0].children[0]);
  const bool is_plain_group = entry.kind == SchemaNode::Kind::structure;
  const bool is_map = group.element.annotation == Annotation::map && is_plain_group && entry.children.size() == 2;
  const bool is_wrapper =
      is_plain_group && entry.children.size() == 1 && entry.children[0].element.repetition != Repetition::repeated &&
      entry.element.name != "array" && entry.element.name != fmt::format("{}_tuple", group.element.name);
  group.kind = is_map ? SchemaNode::Kind::map : SchemaNode::Kind::list;
  group.children[0] = std::move(is_wrapper ? entry.children[0] : entry);
}

class SchemaWalk {
 public:
  explicit SchemaWalk(std::span<const SchemaElement> elements) : rest_(elements) {}

  Result<std::vector<SchemaNode>> nodes(std::uint64_t count, Levels parent, std::size_t depth) {
    VARPULIS_CHECK(codec::check_schema_depth(depth));
    std::vector<SchemaNode> result;
    for (; count > 0; --count) {
      if (rest_.empty()) return codec::corrupt_file("the schema ends inside a group");
      VARPULIS_TRY(result.emplace_back(), node(std::exchange(rest_, rest_.subspan(1)).front(), parent, depth));
    }
    return result;
  }
  [[nodiscard]] std::size_t leaves() const { return leaves_; }

 private:
  Result<SchemaNode> node(const SchemaElement& element, Levels parent, std::size_t depth) {
    SchemaNode result{.element = element, .levels = parent, .first_leaf = leaves_};
    if (element.repetition != Repetition::required) ++result.levels.definition;
    if (element.repetition == Repetition::repeated) {
      ++result.levels.repetition;
      result.levels.existence = result.levels.definition;
    }
    VARPULIS_CHECK(element.children == 0 ? add_leaf(element) : add_children(result, depth));
    if (element.repetition != Repetition::repeated) return result;
    SchemaNode list{
        .kind = SchemaNode::Kind::list, .element = element, .levels = parent, .first_leaf = result.first_leaf};
    list.children.push_back(std::move(result));
    return list;
  }

  Result<void> add_leaf(const SchemaElement& element) {
    const bool has_length = element.type_length > 0 && element.type_length <= INT32_MAX;
    if (!element.type || element.type > PhysicalType::fixed_bytes ||
        (element.type == PhysicalType::fixed_bytes && !has_length))
      return codec::corrupt_file(fmt::format("column {} has no valid type", leaves_ + 1));
    ++leaves_;
    return {};
  }

  Result<void> add_children(SchemaNode& group, std::size_t depth) {
    group.kind = SchemaNode::Kind::structure;
    VARPULIS_TRY(group.children, nodes(group.element.children, group.levels, depth + 1));
    const bool is_container =
        group.element.annotation == Annotation::list || group.element.annotation == Annotation::map;
    if (is_container && group.children.size() == 1 && group.children[0].element.repetition == Repetition::repeated)
      collapse_container(group);
    return {};
  }

  std::span<const SchemaElement> rest_;
  std::size_t leaves_ = 0;
};

std::string integer_format(const SchemaElement& element, bool is_wide) {
  const Annotation kind = element.annotation;
  if (kind == Annotation::decimal)
    return fmt::format("d:{},{},{}", element.precision, element.scale, is_wide ? 64 : 32);
  if (kind == Annotation::date && !is_wide) return "tdD";
  if (kind == Annotation::time && is_wide == (element.unit != 'm')) return fmt::format("tt{}", element.unit);
  if (kind == Annotation::timestamp && is_wide)
    return fmt::format("ts{}:{}", element.unit, element.is_utc ? "UTC" : "");
  if (kind == Annotation::unsigned_integer) return is_wide ? "L" : "I";
  return is_wide ? "l" : "i";
}

std::string bytes_format(const SchemaElement& element) {
  const Annotation kind = element.annotation;
  if (kind == Annotation::decimal)
    return fmt::format("d:{},{},{}", element.precision, element.scale, element.precision > 38 ? 256 : 128);
  if (element.type == PhysicalType::byte_array) return kind == Annotation::string ? "vu" : "vz";
  if (kind == Annotation::float16 && element.type_length == 2) return "e";
  if (kind == Annotation::interval && element.type_length == 12) return "tin";
  return fmt::format("w:{}", element.type_length);
}

std::string arrow_format(const SchemaNode& node) {
  if (node.element.annotation == Annotation::variant) return "Parquet VARIANT";
  if (node.kind == SchemaNode::Kind::structure) return "+s";
  if (node.kind != SchemaNode::Kind::leaf) return node.kind == SchemaNode::Kind::map ? "+m" : "+l";
  switch (*node.element.type) {
    case PhysicalType::boolean: return "b";
    case PhysicalType::int32: return integer_format(node.element, false);
    case PhysicalType::int64: return integer_format(node.element, true);
    case PhysicalType::int96: return "tsn:UTC";
    case PhysicalType::float32: return "f";
    case PhysicalType::float64: return "g";
    default: return bytes_format(node.element);
  }
}

}  // namespace

Result<std::vector<SchemaNode>> schema_columns(const FileMetadata& file) {
  if (file.schema.empty()) return codec::corrupt_file("it has no schema");
  SchemaWalk walk(std::span(file.schema).subspan(1));
  VARPULIS_TRY(std::vector<SchemaNode> columns, walk.nodes(file.schema[0].children, {}, 1));
  for (const RowGroup& group : file.groups) {
    if (group.chunks.size() != walk.leaves())
      return codec::corrupt_file(
          fmt::format("a row group has {} columns, but the schema has {}", group.chunks.size(), walk.leaves()));
    if (group.rows > (group.chunks.empty() ? 0 : group.chunks[0].values))
      return codec::corrupt_file(fmt::format("a row group has fewer values than its {} rows", group.rows));
  }
  return columns;
}

codec::ArrowField arrow_field(const SchemaNode& node) {
  std::vector<codec::ArrowField> children;
  children.reserve(node.children.size());
  for (const SchemaNode& child : node.children) children.push_back(arrow_field(child));
  codec::ArrowField field =
      codec::ArrowField::of(std::string(node.element.name), arrow_format(node), std::move(children));
  field.is_uuid = node.element.annotation == Annotation::uuid && field.format == "w:16";
  return field;
}

}  // namespace varpulis::formats::parquet
